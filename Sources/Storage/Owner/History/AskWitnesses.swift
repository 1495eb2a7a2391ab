import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// What came of showing the log to the witnesses.
package struct WitnessRound: Sendable, Equatable {
    /// Those that cosigned the newest checkpoint.
    package var cosigned: Set<NodeID> = []
    /// Checkpoints that the log does not contain, met now for the first time.
    package var evidence: [ForkEvidence] = []
    /// They cosigned a shorter log than before, with the same key: their word is worth nothing.
    package var doubtful: Set<NodeID> = []
}

/// Shows the log's newest checkpoint to all nodes that may be witnesses, keeps their cosignatures, and compares what they saw last with the log.
/// A checkpoint that the owner's key signed, and that the log does not contain, is evidence: nobody else can make one. So one honest witness is
/// enough, whatever others say.
package struct AskWitnesses: Sendable {
    private let context: OwnerContext
    private let log: any OwnLog
    /// Once for what was seen last, once for the proof from there; once more if others write history meanwhile.
    private static let triesMax = 3
    /// Witnesses that are asked side by side.
    private static let width = 16

    package init(_ context: OwnerContext, log: any OwnLog) {
        self.context = context
        self.log = log
    }

    package func run() async throws -> WitnessRound {
        var round = WitnessRound()
        guard try await log.newestCheckpoint() != nil else { return round }
        let words = Dictionary(
            try await context.catalog.witnessWords().map { ($0.witness, $0) }, uniquingKeysWith: { $1 })
        let nodes = try await context.witnesses()
        try await withThrowingTaskGroup(of: WitnessRound.self) { group in
            // Ids cost nothing at some brokers, and there may be thousands.
            var rest = nodes[...]
            for node in rest.prefix(Self.width) { group.addTask { try await show(to: node, last: words[node]) } }
            rest = rest.dropFirst(Self.width)
            for try await part in group {
                if let node = rest.popFirst() { group.addTask { try await show(to: node, last: words[node]) } }
                round += part
            }
        }
        try await settle()
        return round
    }

    /// Looks at old evidence again: a recovery may have joined both histories.
    private func settle() async throws {
        for evidence in try await context.catalog.forkEvidence() where evidence.settledAt == nil {
            guard let other = verified(evidence.other) else { continue }
            switch try await log.place(of: other) {
            case .within, .foreign: try await context.catalog.settle(evidence.other, at: context.time.now)
            case .ahead, .forked: break
            }
        }
    }

    private func show(to node: NodeID, last: WitnessWord?) async throws -> WitnessRound {
        var round = WitnessRound()
        // What was said of the log of other keys tells nothing of this one.
        let said = last.flatMap { verified($0.note) }
        var from = said?.size ?? 0
        for _ in 0..<Self.triesMax {
            guard let note = try await log.newestCheckpoint() else { break }
            let newest = try Checkpoint(text: note.text)
            var proof: [Bytes32] = []
            if let plan = MerklePlan.consistency(from: from, to: newest.size) { proof = try await log.hashes(plan) }
            guard let answer = await ask(node, note, from: from, proof: proof), let key = answer.key else { break }
            if let refused = verified(answer.refused) { try await examine(refused, answer.refused, by: node, &round) }
            guard let latest = verified(answer.latest), let seen = try? SignedNote(parsing: answer.latest),
                let at = try? Cosignature.time(
                    of: seen, by: NoteKey(name: Cosignature.name(of: node), kind: .cosignature, publicKey: key))
            else { break }
            guard try await examine(latest, answer.latest, by: node, &round) else { break }
            if let said, last?.key == key, latest.size < said.size {
                // It may catch up.
                round.doubtful.insert(node)
                from = latest.size
                continue
            }
            // Who speaks of a time to come must not date snapshots with it.
            let isAhead = at.since(context.clock.now) > Limits.clockSkew
            try await context.catalog.keep(
                WitnessWord(
                    witness: node, key: key, note: answer.latest, at: isAhead ? last?.at ?? context.clock.now : at))
            if latest == newest {
                round.cosigned.insert(node)
                break
            }
            from = latest.size
        }
        return round
    }

    /// Whether the log contains the checkpoint. If not, both are kept.
    @discardableResult
    private func examine(
        _ checkpoint: Checkpoint, _ bytes: [UInt8], by node: NodeID, _ round: inout WitnessRound
    ) async throws -> Bool {
        switch try await log.place(of: checkpoint) {
        case .within: return true
        case .foreign: return false
        case .ahead, .forked:
            // Without the witness's signature, which is another one each time.
            let other = try SignedNote(parsing: bytes).verified(by: Checkpoint.key(of: context.keys.headKey))
            let evidence = ForkEvidence(
                witness: node, own: try await log.newestCheckpoint()?.encoded ?? [], other: other.encoded,
                foundAt: context.time.now)
            if try await context.catalog.keep(evidence) { round.evidence.append(evidence) }
            return false
        }
    }

    /// A checkpoint that this owner signed; `nil` for anything else.
    private func verified(_ bytes: [UInt8]) -> Checkpoint? {
        guard !bytes.isEmpty, let note = try? SignedNote(parsing: bytes) else { return nil }
        return try? Checkpoint.verified(note, by: context.keys.headKey)
    }

    /// `nil` when nothing came that is an answer.
    private func ask(_ node: NodeID, _ note: SignedNote, from size: UInt64, proof: [Bytes32]) async -> WitnessResponse?
    {
        try? await context.peers.ask(node, .witness, timeout: context.settings.placement.headPatience) {
            WitnessRequest(context: $0, owner: context.keys.headKey, note: note.encoded, from: size, proof: proof)
                .signed(by: context.keys.head)
        } accept: {
            try? WitnessResponse.verified(Array($0), from: node, request: $1)
        }
    }
}

extension WitnessRound {
    static func += (sum: inout WitnessRound, more: WitnessRound) {
        sum.cosigned.formUnion(more.cosigned)
        sum.evidence += more.evidence
        sum.doubtful.formUnion(more.doubtful)
    }
}
