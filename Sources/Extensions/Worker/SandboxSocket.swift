import FoundationEssentials
import Glibc
import QuloudCore
import QuloudJobs
import QuloudSystem

/// Both ends of a connection to `quloud-sandbox.socket`. The node's unit forbids namespaces, so systemd starts another
/// unit for each program, which runs bubblewrap.
///
/// The node sends one packet with an `Order` and the program's files. The reply has an `Ending`, and the program's output
/// and errors as files in memory. Hanging up ends the program.
package enum SandboxSocket {
    struct Order: Codable, Sendable {
        let command: [String]
        let runtime: String?
        let limits: Bubblewrap.Limits
    }

    private enum Ending: Codable {
        case exited(Int32), killed(Int32), failed(JobError)
    }

    private static let path = "/run/quloud-sandbox/socket"
    private static let pool = BlockingPool(label: "quloud.sandbox", width: 4)

    /// Workers and other users' nodes start bubblewrap themselves.
    static var isForThisUser: Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_gid == getegid()
    }

    static func run(_ order: Order, files: [FileDescriptor]) async throws(JobError) -> Bubblewrap.Outcome {
        do {
            let socket = try await pool.run {
                try PacketSocket.connect(to: path, patience: order.limits.timeout + .seconds(120))
            }
            return try await withTaskCancellationHandler {
                try await pool.run {
                    try socket.send([encoded(order)], files: files)
                    return try outcome(in: socket.receive(), outputMax: order.limits.outputMax)
                }
            } onCancel: {
                socket.hangUp()
            }
        } catch {
            throw error as? JobError
                ?? JobError(
                    .sandboxUnavailable,
                    "the sandbox service does not answer (\(error)); see `journalctl --unit 'quloud-sandbox*'`")
        }
    }

    /// The unit's side.
    package static func serve(_ socket: PacketSocket) async throws {
        let packet = try await pool.run { try socket.receive() }
        let order: Order = try decoded(packet)
        let running = Task {
            try await Bubblewrap.required().runHere(
                order.command, runtime: order.runtime, files: packet.files, order.limits)
        }
        try SystemThread.start {
            _ = try? socket.receive()
            running.cancel()
        }
        let result = await running.result
        guard !running.isCancelled else { return }
        do {
            let outcome = try result.get()
            let ending: Ending =
                switch outcome.exit {
                case .code(let code): .exited(code)
                case .signal(let number): .killed(number)
                }
            try socket.send([encoded(ending)], files: [.sealed(outcome.output), .sealed(Array(outcome.errors.utf8))])
        } catch let error as JobError {
            try socket.send([encoded(Ending.failed(error))])
        }
    }

    private static func outcome(in packet: PacketSocket.Packet, outputMax: Int) throws -> Bubblewrap.Outcome {
        let exit: ChildProcess.Exit
        switch try decoded(packet) as Ending {
        case .exited(let code): exit = .code(code)
        case .killed(let number): exit = .signal(number)
        case .failed(let error): throw error
        }
        guard packet.files.count == 2 else { throw Errno(EPROTO, "receive") }
        let output = try packet.files[0].content(countMax: outputMax)
        let errors = try packet.files[1].content(countMax: 64 << 10)
        return Bubblewrap.Outcome(exit: exit, output: output, errors: String(decoding: errors, as: UTF8.self))
    }

    private static func encoded(_ value: some Encodable) throws -> String {
        String(decoding: try JSONEncoder().encode(value), as: UTF8.self)
    }

    private static func decoded<Value: Decodable>(_ packet: PacketSocket.Packet) throws -> Value {
        try JSONDecoder().decode(Value.self, from: Data(packet.words.joined().utf8))
    }
}
