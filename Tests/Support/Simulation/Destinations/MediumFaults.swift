import QuloudCore
import QuloudFiles

/// Stands between a destination's code and its disk or bucket, and delays, blocks or fails calls.
final class MediumFaults: Sendable {
    enum Call: Equatable, Sendable {
        case identify, identifyFileSystem, checkWriting, measure, openIndex, listFiles, listPacks, sizePack, readPack,
            remove
        case readFile(String)
        case write(bytes: Int)

        var changesStore: Bool {
            switch self {
            case .write, .remove: true
            default: false
            }
        }
    }

    enum Effect: Sendable {
        case delay(Duration)
        /// Until the rule is replaced.
        case hang
        case fail(BlobStoreError)
    }

    struct Rule: Sendable {
        var effect: @Sendable (Call) -> Effect? = { _ in nil }
        var writeObstacle: String?
        /// Overrides what the medium measures.
        var freeBytes: (@Sendable () -> Int64)?
    }

    /// The uptime at which the first pack was committed since this was last cleared.
    let firstCommit = Latest<Duration?>(nil)
    let time: any TimeSource
    private let state = Latest((rule: Rule(), number: 0))

    init(_ time: any TimeSource) { self.time = time }

    var rule: Rule { state.value.rule }

    func set(_ rule: Rule) { state.update { $0 = (rule, $0.number + 1) } }

    /// Waits in a task of its own, which cancellation does not reach, just as it does not reach a system call.
    func pass(_ call: Call, under watchdog: DiskWatchdog? = nil) async throws(BlobStoreError) {
        let (rule, number) = state.value
        let effect = rule.effect(call)
        if case .fail(let error) = effect { throw error }
        guard effect != nil || watchdog?.delay.value != nil else { return }
        guard let watchdog else { return await Task { await suffer(effect, of: number) }.value }
        try await watchdog.run { (running: DiskWatchdog.Call<Void>) in
            Task {
                await suffer(effect, of: number)
                running.end(.success(()))
            }
        }
    }

    private func suffer(_ effect: Effect?, of ruleNumber: Int) async {
        switch effect {
        case .delay(let delay): try? await time.sleep(for: delay)
        case .hang: try? await state.wait { $0.number != ruleNumber }
        case .fail, nil: break
        }
    }

    func room(_ measured: DiskRoom) -> DiskRoom {
        DiskRoom(freeBytes: rule.freeBytes?() ?? measured.freeBytes, totalBytes: measured.totalBytes)
    }
}
