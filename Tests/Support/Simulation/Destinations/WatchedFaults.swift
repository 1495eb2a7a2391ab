import QuloudCore

/// Keeps to the deadlines of `StoreMedium` while calls wait for `MediumFaults`, as the real adapters do.
final class WatchedFaults: Sendable {
    let delay = Latest<BlobStoreError?>(nil)
    let faults: MediumFaults

    init(_ faults: MediumFaults) { self.faults = faults }

    func pass(_ call: MediumFaults.Call) async throws(BlobStoreError) {
        if let error = delay.value, error.cause == .unresponsive { throw error }
        guard faults.holdsUp(call) else { return try await faults.pass(call) }
        let done = Promise<Void>()
        Task {
            try? await faults.pass(call)
            done.fulfil(.success(()))
            delay.set(nil)
        }
        let reason = faults.rule.waitReason
        try? await done.wait(atMost: MediumDeadline.busy, faults.time)
        guard done.current == nil else { return }
        delay.update { $0 = $0 ?? BlobStoreError(.absent, reason, cause: .busy) }
        try? await done.wait(atMost: MediumDeadline.unresponsive - MediumDeadline.busy, faults.time)
        guard done.current == nil else { return }
        let error = BlobStoreError(.absent, reason, cause: Task.isCancelled ? .busy : .unresponsive)
        delay.set(error)
        throw error
    }
}
