import QuloudCore
import QuloudServices
import QuloudSharing

/// Episodes about retention and keys.
extension GreenWorld {
    func prune() async {
        if let report = try? await owner.perform(PruneRequest()), report.released > 0 { reach(.released) }
    }

    /// Backs up until the set's rule has forgotten a snapshot, unless one was forgotten before.
    func forgetSomething(of set: BackupSet) async throws {
        guard try await owner.disk.catalog.forgotten().isEmpty else { return }
        for _ in 0..<set.keep.last { try await editAndBackUp(set) }
    }

    /// The backup needs again what the prune has just given up.
    func pruneBesideBackup() async throws {
        let set = someSet()
        try await forgetSomething(of: set)
        sources.revert(set.paths)
        stage.setReleasesSlow(true)
        defer { stage.setReleasesSlow(false) }
        let machine = owner
        let pruning = Task { try await machine.perform(PruneRequest()) }
        try await stage.clock.sleep(for: draw { $0.milliseconds(0...500) })
        try await backUp(set) { _ in _ = await pruning.result }
        if let report = try? await pruning.value, report.chunks > 0 { reach(.prunedBesideBackup) }
        try await letHoldersSweep()
    }

    /// Released chunks can be fetched until the holder's next sweep.
    func letHoldersSweep() async throws {
        stage.scheduler.pass(.seconds(3600))
        try await stage.clock.sleep(for: .seconds(1))
    }

    func togglePin() async throws {
        guard let snapshot = try await someSnapshot() else { return }
        let pins = !ledger.pinned.contains(snapshot.id)
        // An unpin that reports a failure may have taken effect.
        ledger.pinned.remove(snapshot.id)
        guard (try? await owner.perform(PinRequest(snapshots: ["\(snapshot.id)"], isPinned: pins))) != nil, pins else {
            return
        }
        ledger.pinned.insert(snapshot.id)
        reach(.pinned)
    }

    func undelete() async throws {
        let set = someSet()
        try await forgetSomething(of: set)
        let forgotten = try await owner.disk.catalog.forgotten().map(\.snapshot.id)
        guard let snapshot = draw({ $0.one(of: forgotten) }),
            let report = try? await owner.perform(UndeleteRequest(snapshot: "\(snapshot)"))
        else { return }
        stage.log("  \(snapshot.short) is back, without \(report.missingChunks) chunks")
        if report.missingChunks == 0 {
            ledger.pinned.insert(snapshot)
            reach(.undeleted)
            try await editAndBackUp(set)
        } else {
            // It was pruned on purpose, and the owner has been told.
            _ = try? await owner.perform(PinRequest(snapshots: ["\(snapshot)"], isPinned: false))
            _ = try? await owner.perform(ForgetRequest(snapshots: ["\(snapshot)"]))
            await prune()
        }
    }

    /// Often with a pin while it runs, and then with enough backups for retention to reach the pinned snapshot.
    func reseal() async throws {
        guard let snapshot = try await someSnapshot(),
            let set = plan.sets.first(where: { $0.name == snapshot.notes.set })
        else { return }
        let machine = owner
        let resealing = Task { try await machine.perform(RotateRequest(vault: set.vault, reseals: true)) }
        var isPinned = false
        if draw({ $0.chance(0.6) }) {
            try await stage.clock.sleep(for: draw { $0.milliseconds(0...2500) })
            isPinned = (try? await machine.perform(PinRequest(snapshots: ["\(snapshot.id)"], isPinned: true))) != nil
        }
        if isPinned { ledger.pinned.insert(snapshot.id) }
        guard (try? await resealing.value) != nil else { return }
        reach(.resealed)
        guard isPinned else { return }
        reach(.pinnedDuringReseal)
        for _ in 0..<set.keep.last { try await editAndBackUp(set) }
    }

    func rotateRoot() async throws {
        do {
            _ = try await owner.service.changeRoot(to: GreenMachine.keys(words + 1)) { _ in }
            words += 1
            reach(.rootRotated)
        } catch {
            stage.log("  the words stay: \(Failure(explaining: error).message)")
        }
        try await restart(on: owner.disk)
    }

    /// Names any members, including some that are switched off or refuse to be trustees.
    func chooseTrustees() async throws {
        let named = holders.filter { _ in draw { $0.chance(0.6) } }
        try await entrust(to: named.isEmpty ? Array(holders.prefix(1)) : named)
    }

    func entrust(to trustees: [GreenHolder]) async throws {
        guard !trustees.isEmpty else { return }
        stage.log("  trustees: \(trustees.map(\.name))")
        _ = try? await owner.perform(TrustVaultRequest(GreenPlan.vault, trustees: trustees.map(\.name)))
        guard !hasHeir else { return }
        let card = try GreenMachine.keys(Self.heirWords).contact.card(of: "heir").text
        hasHeir = (try? await owner.perform(EntitleRequest(card, to: GreenPlan.vault))) != nil
    }

    private func someSnapshot() async throws -> Snapshot? {
        let snapshots = try await owner.snapshots()
        return draw { $0.one(of: snapshots) }
    }
}
