import Dispatch
import FoundationEssentials
import Glibc
import QuloudCore
import QuloudServices
import QuloudSystem

/// Asks the running daemon.
package struct ControlClient: OperationRunner {
    private let socket: Int32

    /// `nil` when no daemon listens.
    package init?(path: String) {
        guard let socket = try? ControlSocket.make() else { return nil }
        let connected = try? ControlSocket.withAddress(path) { connect(socket, $0, $1) }
        guard connected == 0 else {
            Glibc.close(socket)
            return nil
        }
        self.socket = socket
    }

    /// Instead of `perform`, which closes it, too.
    func close() { Glibc.close(socket) }

    package func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        let line = Array(try JSONEncoder().encode(OperationEnvelope(operation))) + [UInt8(ascii: "\n")]
        let socket = socket
        guard line.count <= ControlSocket.requestSizeMax else {
            close()
            throw Failure(
                .usage, "the paths and patterns of this command exceed \(Wording.bytes(ControlSocket.requestSizeMax))",
                hint: "name folders instead of their files, or split the list")
        }
        let reading = DispatchQueue(label: "quloud.control.client")
        return try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                reading.async {
                    defer { Glibc.close(socket) }
                    continuation.resume(with: Result { try Self.converse(line, over: socket, emit: emit) })
                }
            }
        } onCancel: {
            // The daemon cancels the operation, and our reader ends.
            shutdown(socket, Int32(SHUT_RDWR))
        }
    }

    package static let lost = Failure(
        .failed, "the daemon stopped before it responded",
        hint: "check the daemon log, start the daemon if it is not running, then run the command again")

    /// The daemon has not read the request, so it is safe to send again.
    package static let unheard = Failure(.failed, "the daemon did not accept the command", hint: lost.hint)

    private static let unexpected = Failure(
        .failed, "the daemon sent an unexpected response",
        hint: "restart the daemon, so that it runs the same version as this command")

    private static func converse<Report: Codable & Sendable & Equatable>(
        _ request: [UInt8], over socket: Int32, emit: Emit
    ) throws -> Report {
        guard ControlSocket.write(request, to: socket) else { throw unheard }
        // The daemon has done the work by the time it answers, so no answer is too long.
        var reader = LineReader(socket, sizeMax: .max)
        while let line = reader.next() {
            if let count = ControlSocket.blockSize(in: line) {
                guard let bytes = reader.next(count: count) else { throw lost }
                if let report = ByteBlock(bytes) as? Report { return report }
            }
            guard let answer = try? JSONDecoder().decode(OperationAnswer<Report>.self, from: Data(line)) else {
                throw unexpected
            }
            switch answer {
            case .event(let event): emit(event)
            case .done(let report): return report
            case .outline(let outline): return try join(outline, from: &reader)
            case .failed(let failure): throw failure
            }
        }
        throw reader.wasReset ? unheard : lost
    }

    private static func join<Report>(_ outline: Report, from reader: inout LineReader) throws -> Report {
        guard let long = outline as? any LongReport else { throw unexpected }
        do {
            let whole = try long.joined {
                guard let line = reader.next() else { throw lost }
                return Data(line)
            }
            guard let report = whole as? Report else { throw unexpected }
            return report
        } catch is DecodingError {
            throw unexpected
        }
    }
}
