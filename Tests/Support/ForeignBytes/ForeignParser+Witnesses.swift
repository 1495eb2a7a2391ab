import QuloudCore
import QuloudCrypto

/// What owners and witnesses show each other.
extension ForeignParser {
    private static func note() throws -> SignedNote {
        let keys = try ForeignKeys.all()
        var note = Checkpoint(of: keys.owner.headKey, size: 5, root: ForeignKeys.requestHash).signed(
            by: keys.owner.head)
        let witness = try keys.node.witness(named: ForeignKeys.requestHash)
        note.add(Cosignature.sign(note, at: ForeignKeys.now, as: Cosignature.name(of: keys.node.id), with: witness))
        return note
    }

    /// The input is a question without its signature.
    static let witnessRequest = ForeignParser("witness-request") {
        let keys = try ForeignKeys.all()
        let request = WitnessRequest(
            context: ForeignKeys.context(for: keys.node.id), owner: keys.owner.headKey, note: try note().encoded,
            from: 3,
            proof: [ForeignKeys.requestHash, Bytes32()])
        return [request.unsigned]
    } parse: { bytes in
        let request = try WitnessRequest.verified(WitnessRequest.signed(bytes, by: ForeignKeys.all().owner.head))
        _ = MerkleProof.extends(
            size: .max, root: Bytes32(), from: request.from, root: ForeignKeys.requestHash, proof: request.proof)
        return .canonical(request.unsigned, bytes)
    }

    /// The input is an answer without its signature.
    static let witnessResponse = ForeignParser("witness-response") {
        let keys = try ForeignKeys.all()
        let answers = [
            WitnessResponse(node: keys.node.id, time: ForeignKeys.now, key: nil),
            WitnessResponse(
                node: keys.node.id, time: ForeignKeys.now, key: ForeignKeys.requestHash, latest: try note().encoded,
                refused: [1]),
        ]
        return answers.map {
            Array($0.signed(by: keys.node.identity, request: ForeignKeys.requestHash).dropLast(64))
        }
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: WitnessResponse.domain)
        let response = try WitnessResponse.verified(message, from: node.id, request: ForeignKeys.requestHash)
        return .canonical(response.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    static let signedNote = ForeignParser("signed-note") {
        [try note().encoded]
    } parse: { bytes in
        let keys = try ForeignKeys.all()
        let note = try SignedNote(parsing: bytes)
        _ = try? Checkpoint.verified(note, by: keys.owner.headKey)
        _ = try? Cosignature.time(
            of: note,
            by: NoteKey(
                name: Cosignature.name(of: keys.node.id), kind: .cosignature,
                publicKey: keys.node.witness(named: ForeignKeys.requestHash).publicKey))
        _ = NoteKey(text: String(decoding: bytes, as: UTF8.self))
        return .canonical(note.encoded, bytes)
    }

    /// The input is the text, which gets its owner's signature.
    static let checkpoint = ForeignParser("checkpoint") {
        [try note().text]
    } parse: { bytes in
        let owner = try ForeignKeys.all().owner
        var note = SignedNote(bytes)
        note.sign(as: Checkpoint.origin(of: owner.headKey), with: owner.head)
        let checkpoint = try Checkpoint.verified(SignedNote(parsing: note.encoded), by: owner.headKey)
        return .promise(bytes.starts(with: checkpoint.text), "it says something else")
    }
}
