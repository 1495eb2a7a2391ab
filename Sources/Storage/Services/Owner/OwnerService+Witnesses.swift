import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

extension OwnerService {
    /// Shows the log to the witnesses if it grew, or was not compared with what they saw for an hour.
    package func askWitnesses() async throws {
        let log = CatalogLog(context.catalog)
        guard let newest = try await log.newestCheckpoint(),
            witnesses.isDue(newest, at: context.time.uptime, isQuietTime: context.isQuietTime),
            // What no holder keeps yet may be lost with this machine: witnesses would take that for a fork.
            try await !context.catalog.headKeepers().isEmpty
        else { return }
        let round = try await AskWitnesses(context, log: log).run()
        witnesses.note(newest, at: context.time.uptime)
        for evidence in round.evidence {
            let name = await peerNaming()(evidence.witness)
            logger.tell(
                .historyForked,
                "witness \(name) has a checkpoint that was signed with this owner's key, but is not in its history",
                [
                    .nodeID: .string(evidence.witness.description), .friend: .string(name),
                    .text: .string(String(decoding: evidence.other, as: UTF8.self)),
                ])
        }
        for node in round.doubtful {
            let name = await peerNaming()(node)
            logger.tell(
                .witnessDoubtful, "witness \(name) cosigned an older checkpoint than before; ignoring its signature",
                [.nodeID: .string(node.description), .friend: .string(name)])
        }
    }

    /// What witnesses say, as far as is known here.
    package func witnessing() async throws -> OwnerStatus.Witnessing {
        let now = context.time.now
        var status = OwnerStatus.Witnessing()
        var cosigned: [Int] = []
        for word in try await context.catalog.witnessWords() where word.at.isWithin(Self.freshWord, before: now) {
            guard let note = try? SignedNote(parsing: word.note),
                let checkpoint = try? Checkpoint.verified(note, by: context.keys.headKey)
            else { continue }
            cosigned.append(Int(clamping: checkpoint.size))
        }
        status.entries = cosigned.max() ?? 0
        status.witnesses = cosigned.count { $0 == status.entries }
        status.forks = try await context.catalog.forkEvidence().filter { $0.settledAt == nil }.compactMap { evidence in
            guard now.since(evidence.foundAt) < Self.forkIsShown else { return nil }
            return OwnerStatus.Fork(
                node: evidence.witness.description, foundAt: evidence.foundAt.milliseconds,
                own: String(decoding: evidence.own, as: UTF8.self),
                other: String(decoding: evidence.other, as: UTF8.self))
        }
        return status
    }

    /// How long a cosignature says that a witness is there.
    private static let freshWord = DailyHour.overdue + DailyHour.length
    /// Whoever did not act on it by then knows what it was. It stays in the catalog.
    private static let forkIsShown: Duration = .seconds(30 * 86_400)
}
