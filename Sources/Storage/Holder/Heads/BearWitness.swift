import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Cosigns checkpoints of owners' logs, each only if it extends the last one that this witness saw: whoever signs two histories
/// with one key gets this witness's signature under one of them.
///
/// What was seen is durable before anything is signed, and only what is read back is signed. So a crash between the two costs an answer, and
/// never makes the witness contradict itself.
struct BearWitness: Sendable {
    let context: HolderContext

    init(_ context: HolderContext) { self.context = context }

    func answer(_ question: Question) async throws -> [UInt8]? {
        let request = try WitnessRequest.verified(question.request)
        try context.router.admit(request.context, in: question, from: request.owner.value)
        guard let store = context.witnessing, let member = question.sender.map(context.keys.memberTag) else {
            return respond(to: question, key: nil)
        }
        let shown = try Self.verified(request.note, by: request.owner)
        // One at a time: who answers last must not have looked first, and sign less than another did meanwhile.
        return try await context.changes.changing([HoldingKey(request.owner.value)]) {
            try await note(shown, request, for: member, in: store)
            guard let seen = try await store.witnessed(request.owner) else {
                // Its member has as many logs here as it may.
                return respond(to: question, key: nil)
            }
            return try await cosigned(seen, of: request.owner, in: store, question)
        }
    }

    private typealias Shown = (note: [UInt8], checkpoint: Checkpoint)

    private func note(
        _ shown: Shown, _ request: WitnessRequest, for member: [UInt8], in store: any WitnessStore
    ) async throws {
        let seen = try await store.witnessed(request.owner)
        let last = try seen.map { try Self.verified($0.latest, by: request.owner).checkpoint }
        var next = seen ?? WitnessedLog(latest: shown.note)
        switch WitnessRule.step(for: shown.checkpoint, from: request.from, proof: request.proof, seen: last) {
        case .known: break
        case .extends:
            next.latest = shown.note
            // Refused before, for want of a proof.
            if next.refused == shown.note { next.refused = [] }
        case .refused: next.refused = shown.note
        }
        if next != seen { _ = try await store.keep(next, of: request.owner, for: member, replacing: seen) }
    }

    /// What was seen last, signed as of now.
    private func cosigned(
        _ seen: WitnessedLog, of owner: HeadKey, in store: any WitnessStore, _ question: Question
    ) async throws -> [UInt8] {
        let keys = try context.keys.witness(
            named: try await store.witnessName(drawing: context.entropy.bytes32()))
        var note = try SignedNote(parsing: seen.latest)
        note.add(Cosignature.sign(note, at: context.time.now, as: Cosignature.name(of: context.keys.id), with: keys))
        return respond(to: question, key: keys.publicKey, latest: note.encoded, refused: seen.refused)
    }

    private func respond(
        to question: Question, key: Bytes32?, latest: [UInt8] = [], refused: [UInt8] = []
    ) -> [UInt8] {
        WitnessResponse(node: context.keys.id, time: context.time.now, key: key, latest: latest, refused: refused)
            .signed(by: context.keys.identity, request: SHA256.hash(question.request))
    }

    /// With nothing but three lines and the owner's signature: others could fill it.
    private static func verified(_ bytes: [UInt8], by owner: HeadKey) throws(MessageError) -> Shown {
        do {
            let note = try SignedNote(parsing: bytes).verified(by: Checkpoint.key(of: owner))
            let checkpoint = try Checkpoint.verified(note, by: owner)
            guard note.text == checkpoint.text else { throw NoteError.malformed }
            return (note.encoded, checkpoint)
        } catch { throw MessageError(error) }
    }
}

extension HolderContext {
    /// The key that this node cosigns with; nil if it is no witness.
    package func witnessKey() async throws -> NoteKey? {
        guard let name = try await witnessing?.witnessName(drawing: entropy.bytes32()) else { return nil }
        return NoteKey(
            name: Cosignature.name(of: keys.id), kind: .cosignature, publicKey: try keys.witness(named: name).publicKey)
    }
}
