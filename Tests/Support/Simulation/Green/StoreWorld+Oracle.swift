import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudPresentation
import QuloudRuntime
import QuloudServices
import QuloudTestKit

/// What status says of a store is compared with what a new machine gets out of it.
extension StoreWorld {
    func status() async throws -> StatusReport {
        await owner.service.context.stores.lookAgain.value()
        let status = try await owner.perform(StatusRequest()).examined(
            TimeText(now: stage.clock.now.milliseconds, isUTC: true))
        stage.log("status: \(status.isGreen ? "green" : status.alarms)")
        return status
    }

    func examine(thoroughly: Bool) async throws {
        let status = try await status()
        let newest = try await owner.snapshots().last?.id
        let complete = status.owner?.recoverability?.item(ofSet: set.name)?.stores ?? []
        for (number, said) in (status.owner?.stores ?? []).enumerated() {
            if said.isCurrent, complete.contains(said.name), let newest { stores[number].promise = (newest, words) }
            try checkSample(of: said)
            guard thoroughly, let promise = stores[number].promise else { continue }
            try await checkPromise(promise, of: stores[number], said)
        }
        guard thoroughly, status.isGreen, newest != nil else { return }
        try await checkRecovery(from: stores, withPeers: !holders.isEmpty, words: words, "status is green")
    }

    func checkHealthyIsGreen() async throws {
        for store in stores { store.place.setPlugged(true) }
        try await backUp()
        try await runSchedule()
        // As the hint asks: a store that has lost a pack is an alarm until it passes an audit.
        for finding in try await status().findings where finding.name == .ownStoreDamaged {
            _ = try await owner.perform(AuditRequest(node: finding.about))
        }
        let status = try await status()
        // A version that only a lost pack had is gone for good.
        if status.owner?.chunksWithoutReplica ?? 0 > 0 { return }
        guard status.isGreen, status.owner?.stores?.allSatisfy({ $0.isCurrent && $0.lackingChunks == 0 }) == true else {
            throw violation("with all stores attached, status says: \(status.findings.map(\.text))")
        }
        try await examine(thoroughly: true)
        reach(.storeGreen)
    }

    /// Whatever happened since, the store alone gives back what it had then, or something newer.
    private func checkPromise(_ promise: (snapshot: SnapshotID, words: UInt8), of store: Store, _ said: StoreStatus)
        async throws
    {
        let file = store.place.content.files[StoreKeyFile.name].flatMap(StoreKeyFile.init)
        let seen = try (promise.words...words).first { try GreenMachine.keys($0).headKey == file?.owner }
        guard let seen else { throw violation("no phrase since its last catch-up opens \(said.name)") }
        guard seen == words || said.needsOldPhrase else {
            throw violation("\(said.name) needs an old phrase, and status does not say so")
        }
        let claim = "status called \(said.name) complete"
        try await checkRecovery(from: [store], withPeers: false, words: seen, atLeast: promise.snapshot, claim)
        reach(seen != words ? .storeOldPhrase : said.isCurrent ? .storeAlone : .storeBehind)
    }

    private func checkSample(of store: StoreStatus) throws {
        guard let bucket = store.bucket, bucket.sampledChunks > 0 else { return }
        let place = stores.first { $0.own.name == store.name }?.place
        guard bucket.sampledBytes * 100 <= (place?.blobs.usedBytes ?? 0) * Int64(bucket.samplePercent) else {
            throw violation("checks have downloaded \(bucket.sampledBytes) bytes of \(store.sealedBytes)")
        }
        reach(.storeSampled)
    }

    /// - Parameter oldest: nil for the owner's newest snapshot.
    func checkRecovery(
        from sources: [Store], withPeers: Bool, words: UInt8, atLeast oldest: SnapshotID? = nil, _ claim: String
    ) async throws {
        let copies = sources.map { Store(own: $0.own, place: $0.place.readOnlyCopy()) }
        let before = copies.map(\.place.blobs.usedBytes)
        let machine = try await GreenMachine(
            "new machine", words: words, disk: .init(on: stage), tree: InMemoryTree(), sets: [], on: stage,
            isAlone: !withPeers)
        let keeper = try await attach(copies, to: machine, mayWrite: false)
        let problem = await problem(on: machine, atLeast: oldest)
        await keeper.close()
        machine.end()
        if let problem { throw violation("\(claim), but \(problem)") }
        guard copies.map(\.place.blobs.usedBytes) == before else { throw violation("a recovery wrote to a store") }
    }

    private func problem(on machine: GreenMachine, atLeast oldest: SnapshotID?) async -> String? {
        do {
            _ = try await machine.service.recover(observer: { _ in })
            let found = try await machine.snapshots()
            let wanted = if let oldest { oldest } else { try await owner.snapshots().last?.id }
            guard let newest = found.last, let wanted else { return "there is no snapshot" }
            guard let number = order.firstIndex(of: newest.id), number >= order.firstIndex(of: wanted) ?? 0 else {
                return "its newest snapshot is \(newest.id.short), which is older than \(wanted.short)"
            }
            return await machine.difference(of: newest.id, from: ledger.contents[newest.id] ?? [:])
        } catch {
            return "recovery fails: \(Failure(explaining: error).message)"
        }
    }

    private func violation(_ text: String) -> Violation {
        Violation(invariant: Invariant.greenIsTrue.rawValue, text: text)
    }
}
