import QuloudCore
import QuloudSystem
import Synchronization

/// Where a store's `RemoteSettings` are kept.
package struct RemoteSource: Sendable {
    let load: @Sendable () async throws(BlobStoreError) -> RemoteSettings
    let renew: @Sendable (_ old: RemoteSettings, _ new: RemoteSettings) async -> Void

    /// - Parameter renew: saves tokens that rclone has replaced, unless the settings are no longer `old`.
    package init(
        load: @escaping @Sendable () async throws(BlobStoreError) -> RemoteSettings,
        renew: @escaping @Sendable (_ old: RemoteSettings, _ new: RemoteSettings) async -> Void
    ) { (self.load, self.renew) = (load, renew) }
}

/// Sends requests to the rclone of one store. It starts rclone when it is needed, also after it has ended or hung, and
/// ends it when it is idle.
final class RcloneLine: Sendable {
    private typealias Start = Task<Result<RcloneProcess, BlobStoreError>, Never>

    private struct State {
        /// As the source last had them, and with the tokens that rclone has now.
        var settings: (loaded: RemoteSettings, current: RemoteSettings)?
        var start: Start?
        var process: RcloneProcess?
        var isClosed = false
        /// The attempts that are under way.
        var users = 0
        /// All that have begun.
        var attempts = 0
        var idleTimer: Task<Void, Never>?

        mutating func stop() {
            start?.cancel()
            idleTimer?.cancel()
            process?.end()
            (start, process, idleTimer) = (nil, nil, nil)
        }
    }

    /// Bridges the pauses within a backup. An idle rclone holds some 50 MB, and starts again within a second.
    private static let idleFor: Duration = .seconds(30)
    /// rclone closes a file after it has responded.
    private static let closing: Duration = .milliseconds(200)
    private static let allTurns = 1 << 20

    let address: RemoteAddress
    let time: any TimeSource
    let responsiveness: Responsiveness
    private let program: RcloneProgram
    private let source: RemoteSource
    private let patience: Duration
    private let state = Mutex(State())
    /// An attempt takes one, or all of them to run alone.
    private let turns = ByteGate(capacity: allTurns)
    /// Each request may take a connection of its own, and SFTP servers commonly allow ten.
    private let asking = BlockingPool(label: "quloud.rclone", width: 6)
    private let uploading = BlockingPool(label: "quloud.rclone.upload", width: 3)

    init(
        _ address: RemoteAddress, _ source: RemoteSource, program: RcloneProgram, patience: Duration,
        time: any TimeSource
    ) {
        (self.address, self.source, self.program, self.patience, self.time) = (address, source, program, patience, time)
        responsiveness = Responsiveness(of: address.description, time: time)
    }

    /// Reads the settings again, so that new ones need no restart.
    func reload() async throws(BlobStoreError) {
        let fresh = try await source.load()
        state.withLock { state in
            guard fresh != state.settings?.loaded else { return }
            if fresh != state.settings?.current { state.stop() }
            state.settings = (fresh, fresh)
        }
    }

    /// Ends rclone, and fails all later requests.
    func close() {
        state.withLock { state in
            state.isClosed = true
            state.stop()
        }
    }

    /// Runs `work`, and repeats all of it after a fault that may pass.
    func attempt<Value>(
        _ work: (RcloneProcess) async throws(RcloneFault) -> Value
    ) async throws(BlobStoreError) -> Result<Value, RcloneFault> {
        let (number, hadCompany) = beginUse()
        defer { endUse() }
        let start = time.uptime
        var (attempt, repeats) = (0, 0)
        var isAlone = false
        while true {
            attempt += 1
            let rclone = try await running()
            let fault: RcloneFault
            do {
                let value = try await takeTurn(isAlone: isAlone) { () throws(RcloneFault) in try await work(rclone) }
                responsiveness.noteAnswer()
                await saveTokens(of: rclone)
                return .success(value)
            } catch { fault = error }
            // A connection that has died in silence would keep every later request waiting too.
            if fault == .silent || fault == .ended { retire(rclone) } else { await saveTokens(of: rclone) }
            if fault.cause == .unresponsive {
                let pause = responsiveness.pause(
                    within: fault == .silent ? .zero : patience, attempt: attempt, start: start, retryAfter: nil,
                    fault.explanation)
                guard let pause, (try? await time.sleep(for: pause)) != nil else { return .failure(fault) }
                continue
            }
            if fault != .cancelled { responsiveness.noteAnswer() }
            repeats += 1
            if fault.isWorthRepeating, repeats < 2 { continue }
            // Some servers allow few open files, and refuse another one as they would a forbidden file.
            guard fault.mayBeOfFile, !isAlone, hadCompany || state.withLock({ $0.attempts != number }) else {
                return .failure(fault)
            }
            isAlone = true
        }
    }

    private func takeTurn<Value>(isAlone: Bool, _ work: () async throws(RcloneFault) -> Value)
        async throws(RcloneFault) -> Value
    {
        let count = isAlone ? Self.allTurns : 1
        do { try await turns.enter(count) } catch { throw .cancelled }
        defer { turns.leave(count) }
        if isAlone { try? await time.sleep(for: Self.closing) }
        return try await work()
    }

    /// - Parameter accept: nil for a response that is not a success.
    func send<Value>(
        _ request: RcloneRequest, to rclone: RcloneProcess, accept: (RcloneRequest.Response) -> Value?
    ) async throws(RcloneFault) -> Value {
        let cancelled = Flag()
        let result = await withTaskCancellationHandler {
            await (request.sending > S3Client.objectMax ? uploading : asking).run { [self] in
                let start = time.uptime
                return request.send(to: rclone, patience: patience) {
                    self.responsiveness.noteWaiting(since: start)
                    return cancelled.isRaised || self.state.withLock { $0.isClosed }
                }
            }
        } onCancel: {
            cancelled.raise()
        }
        let response = try result.get()
        if let value = accept(response) { return value }
        throw response.fault(hiding: state.withLock { $0.settings?.current.secrets } ?? [])
    }

    private func beginUse() -> (number: Int, hasCompany: Bool) {
        state.withLock { state in
            state.users += 1
            state.attempts += 1
            state.idleTimer?.cancel()
            return (state.attempts, state.users > 1)
        }
    }

    private func endUse() {
        state.withLock { state in
            state.users -= 1
            guard state.users == 0, state.start != nil else { return }
            state.idleTimer = Task { [weak self, time] in
                try? await time.sleep(for: Self.idleFor)
                // A new attempt cancels this under the same lock.
                self?.state.withLock { if !Task.isCancelled { $0.stop() } }
            }
        }
    }

    private func running() async throws(BlobStoreError) -> RcloneProcess {
        if state.withLock({ $0.settings == nil }) { try await reload() }
        let start = state.withLock { state -> Start? in
            if state.process?.isRunning == false { state.stop() }
            guard !state.isClosed, let settings = state.settings?.current else { return nil }
            state.start = state.start ?? Task { [program, address] in await Self.start(program, address, settings) }
            return state.start
        }
        guard let start else { throw BlobStoreError(.absent, "cannot use \(address): the store was closed") }
        let result = await start.value
        state.withLock { state in
            guard state.start == start else { return }
            state.process = try? result.get()
            if state.process == nil { state.start = nil }
        }
        return try result.get()
    }

    private static func start(_ program: RcloneProgram, _ address: RemoteAddress, _ settings: RemoteSettings) async
        -> Result<RcloneProcess, BlobStoreError>
    {
        do { return .success(try await RcloneProcess(program, for: address, settings)) } catch {
            let text = (error as? Failure).map { ([$0.message] + [$0.hint].compactMap(\.self)).joined(separator: "; ") }
            return .failure(
                BlobStoreError(.absent, "cannot use \(address): \(text ?? "\(error)")", cause: .unreachable))
        }
    }

    private func retire(_ rclone: RcloneProcess) {
        rclone.end()
        state.withLock { if $0.process === rclone { $0.stop() } }
    }

    /// After every request, because the old token may be void already, and the node may stop at any time.
    private func saveTokens(of rclone: RcloneProcess) async {
        guard let old = state.withLock({ $0.settings?.current }), old.hasRenewedOptions else { return }
        let size = S3Client.objectMax
        let request = RcloneRequest(
            reading: RcloneSandbox.configuration, in: RcloneSandbox.writable, at: 0, count: size)
        guard let file = try? await send(request, to: rclone, accept: { $0.part(at: 0, count: size) }) else { return }
        let new = old.renewed(from: file.bytes)
        let isNews = state.withLock { state in
            guard new != old, state.process === rclone, state.settings?.current == old else { return false }
            state.settings?.current = new
            return true
        }
        if isNews { await source.renew(old, new) }
    }
}
