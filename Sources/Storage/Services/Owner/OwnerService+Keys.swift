import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// Changes of keys.
extension OwnerService {
    /// From now on new data of a vault is sealed with new keys.
    /// - Parameter takingEarlier: see `Vaults.rotate`.
    package func rotate(_ vault: String, takingEarlier: Bool = false, observer: @escaping Observer) async throws {
        try await changingHistory(observer) { try await context.vaults.rotate(vault, takingEarlier: takingEarlier) }
        try await writeHistory(.keep, observer: observer)
    }

    /// Gives the owner other keys. This service has the old ones still, and is to do nothing more.
    package func changeRoot(to keys: OwnerKeys, observer: @escaping Observer) async throws -> HeadCopies {
        try requireRight()
        return try await makingSpace(observer) {
            try await taking(.alone, observer) { _ in
                let copies = try await RootChange(context, to: keys).run()
                try await announce(.rootChanged)
                return copies
            }
        }
    }

    /// Moves what is there into the newest epoch of a vault.
    package func reseal(_ vault: String, observer: @escaping Observer) async throws -> ResealResult {
        let result = try await makingSpace(for: RetriedWork(in: context), observer) {
            try await resealOnce(vault, observer)
        }
        let (snapshots, chunks) = (Wording.count(result.snapshots, "snapshot"), Wording.count(result.chunks, "chunk"))
        logger.tell(
            .snapshotsResealed, "re-encrypted \(snapshots) (\(chunks)) in vault \(vault)",
            [.snapshots: .integer(result.snapshots), .chunks: .integer(result.chunks), .vault: .string(vault)])
        return result
    }

    private func resealOnce(_ vault: String, _ observer: @escaping Observer) async throws -> ResealResult {
        try await taking(.resealing, observer) { _ in
            try await history.watching {
                let isAnnounced = try await context.vaults.all().current(vault)?.takesEarlier == true
                let result = try await Reseal(context, tree: tree) { settings(of: $0) }.run(vault) {
                    var moved = ResealResult()
                    for one in extensions.all { moved.add(try await one.reseal(vault, of: self)) }
                    return moved
                }
                // A recovered machine would take the move for unfinished, and its next rotation would make no new keys.
                if isAnnounced { try await HeadKeeper(context).spread(HistoryWriter(context).write(.keep).head) }
                return result
            }
        }
    }
}
