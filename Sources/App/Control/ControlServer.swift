import Dispatch
import FoundationEssentials
import Glibc
import QuloudCore
import QuloudRuntime
import QuloudServices
import QuloudSystem
import Synchronization

/// Serves commands of the same user on the control socket: one JSON line asks, JSON lines answer until the last.
/// A command that goes away cancels its operation.
package final class ControlServer: Sendable {
    private let socket: Int32
    private let path: String
    private let service: any OperationRunner
    private let operations: [any Operation.Type]
    private let accepting = DispatchQueue(label: "quloud.control")
    // SAFETY: a constant; a Dispatch source may be cancelled from any thread.
    private nonisolated(unsafe) let source: any DispatchSourceRead
    private let running = Mutex<[Int: Task<Void, Never>]>([:])
    private let nextID = Atomic(0)
    private static let clientsMax = 64

    /// Takes the place of a socket that a crash left behind: the caller holds the lock on the directory.
    package init(path: String, service: any OperationRunner, operations: [any Operation.Type]) throws {
        self.path = path
        self.service = service
        self.operations = operations
        let socket: Int32
        do { socket = try ControlSocket.listen(at: path, waitingMax: Self.clientsMax) } catch {
            throw Failure(
                .failed, "cannot listen on \(path): \(error.message)",
                hint: "check the permissions of the data directory")
        }
        self.socket = socket
        source = DispatchSource.makeReadSource(fileDescriptor: socket, queue: accepting)
        source.setEventHandler { @Sendable [weak self] in self?.acceptOne() }
        source.setCancelHandler { @Sendable in _ = Glibc.close(socket) }
        source.resume()
    }

    /// No more commands; the socket is gone.
    func close() {
        source.cancel()
        unlink(path)
        for task in running.withLock({ $0.values }) { task.cancel() }
    }

    /// Waits until the operations under way have ended.
    package func drain() async {
        close()
        for task in running.withLock({ Array($0.values) }) { await task.value }
    }

    private func acceptOne() {
        let client = accept(socket, nil, nil)
        guard client >= 0 else { return }
        _ = fcntl(client, F_SETFD, FD_CLOEXEC)
        let id = nextID.add(1, ordering: .relaxed).newValue
        // Made under the lock: a task that ended before it was noted would be counted for ever.
        running.withLock { running in
            let isAdmitted = running.count < Self.clientsMax
            let task = Task { [self] in
                await serve(client, isAdmitted: isAdmitted)
                self.running.withLock { _ = $0.removeValue(forKey: id) }
            }
            running[id] = task
        }
    }

    private func serve(_ client: Int32, isAdmitted: Bool) async {
        let connection = ControlConnection(client)
        defer { connection.close() }
        guard let line = await connection.readRequest() else { return }
        guard isAdmitted else {
            return await connection.refuse(
                Failure(
                    .locked, "the daemon is already running \(Self.clientsMax) commands, which is its limit",
                    hint: "try again when some of them have finished"))
        }
        guard let envelope = try? OperationEnvelope(line, among: operations) else {
            return await connection.refuse(
                Failure(
                    .failed, "the running daemon does not understand this command",
                    hint: "restart the daemon, so that it runs the same version as this command"))
        }
        await withTaskCancellationHandler {
            await perform(envelope.operation, for: connection)
            await connection.flush()
        } onCancel: {
            connection.abandonSlowReader()
        }
    }

    private func perform<Wanted: Operation>(_ operation: Wanted, for connection: ControlConnection) async {
        typealias Answer = OperationAnswer<Wanted.Report>
        let work = Task { [service] in
            try await Backpressure.wait.withValue({ await connection.waitForReader() }) {
                try await service.perform(operation) { event in
                    // A slow reader is not told all of it.
                    if case .progress = event, connection.isBehind { return }
                    connection.send(Answer.event(event))
                }
            }
        }
        connection.onDisconnect { work.cancel() }
        await withTaskCancellationHandler {
            do {
                let report = try await work.value
                if let block = report as? ByteBlock { return connection.send(block: block.bytes) }
                if let long = report as? any LongReport, long.needsBatches, let outline = long.outline as? Wanted.Report
                {
                    connection.send(line: try JSONEncoder().encode(Answer.outline(outline)))
                    return try await long.batches { await connection.send(batch: $0) }
                }
                connection.send(line: try JSONEncoder().encode(Answer.done(report)))
            } catch {
                // Cancelled work fails with the error of whatever it was waiting for. Work that was turned away never began.
                let failure = Failure(explaining: error)
                let isInterrupted = Task.isCancelled && failure != Failure.starting
                connection.send(Answer.failed(isInterrupted ? Failure.interrupted : failure))
            }
        } onCancel: {
            work.cancel()
        }
    }
}

/// One command's connection. Answers are written in order.
private final class ControlConnection: Sendable {
    private let socket: Int32
    private let writing = DispatchQueue(label: "quloud.control.write")
    private let reading = DispatchQueue(label: "quloud.control.read")
    private let waiting = Atomic(0)
    private let broken = Atomic(false)
    /// Writes wait for the reader without a timeout.
    private let isPatient = Atomic(false)

    init(_ socket: Int32) {
        self.socket = socket
        ControlSocket.setTimeout(socket, SO_RCVTIMEO, seconds: 10)
        ControlSocket.setTimeout(socket, SO_SNDTIMEO, seconds: 10)
    }

    func readRequest() async -> [UInt8]? {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                reading.async { [socket] in
                    var reader = LineReader(socket, sizeMax: ControlSocket.requestSizeMax)
                    continuation.resume(returning: reader.next())
                }
            }
        } onCancel: {
            // A client that says nothing must not hold up the end.
            shutdown(socket, Int32(SHUT_RD))
        }
    }

    /// Calls `action` once when the other side hangs up.
    func onDisconnect(_ action: @escaping @Sendable () -> Void) {
        reading.async { [socket] in
            ControlSocket.setTimeout(socket, SO_RCVTIMEO, seconds: 0)
            var byte: UInt8 = 0
            while true {
                let count = recv(socket, &byte, 1, 0)
                if count > 0 || (count < 0 && errno == EINTR) { continue }
                return action()
            }
        }
    }

    /// More is under way than somebody reads.
    var isBehind: Bool { waiting.load(ordering: .relaxed) > 8 }

    /// Returns when the reader is no longer behind. An operation that calls this sends no more than is read, so its reader
    /// may pause for any time, as a pager does.
    func waitForReader() async {
        if !Task.isCancelled, !isPatient.exchange(true, ordering: .sequentiallyConsistent) {
            ControlSocket.setTimeout(socket, SO_SNDTIMEO, seconds: 0)
        }
        if Task.isCancelled { abandonSlowReader() }
        if isBehind { await flush() }
    }

    /// A reader that has paused must not keep the node from stopping.
    func abandonSlowReader() {
        if isPatient.load(ordering: .sequentiallyConsistent) { shutdown(socket, Int32(SHUT_RDWR)) }
    }

    func send(_ answer: some Encodable) {
        guard let data = try? JSONEncoder().encode(answer) else { return }
        send(line: data)
    }

    func send(line: Data) { write([Array(line) + [UInt8(ascii: "\n")]]) }

    /// Keeps pace with the reader, and returns false once that is gone.
    func send(batch: Data) async -> Bool {
        await waitForReader()
        send(line: batch)
        return !broken.load(ordering: .relaxed)
    }

    private struct Nothing: Codable, Sendable, Equatable {}

    func refuse(_ failure: Failure) async {
        send(OperationAnswer<Nothing>.failed(failure))
        await flush()
    }

    func send(block: [UInt8]) { write([ControlSocket.header(ofBlock: block.count), block]) }

    private func write(_ pieces: [[UInt8]]) {
        waiting.add(1, ordering: .relaxed)
        writing.async { [self] in
            defer { waiting.subtract(1, ordering: .relaxed) }
            guard !broken.load(ordering: .relaxed) else { return }
            if !pieces.allSatisfy({ ControlSocket.write($0, to: socket) }) {
                broken.store(true, ordering: .relaxed)
                shutdown(socket, Int32(SHUT_RDWR))
            }
        }
    }

    func flush() async {
        await withCheckedContinuation { continuation in writing.async { continuation.resume() } }
    }

    /// Ends the reader too, and closes when both queues are done with the socket.
    func close() {
        shutdown(socket, Int32(SHUT_RDWR))
        reading.async { [self] in writing.async { [self] in _ = Glibc.close(socket) } }
    }
}
