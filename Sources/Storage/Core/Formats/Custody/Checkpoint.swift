import QuloudCrypto

/// How long a log is and what its Merkle tree hashes to, in the format that logs and witnesses exchange: C2SP tlog-checkpoint.
package struct Checkpoint: Hashable, Sendable {
    /// Which log.
    package let origin: String
    package let size: UInt64
    package let root: Bytes32

    package init(origin: String, size: UInt64, root: Bytes32) {
        self.origin = origin
        self.size = size
        self.root = root
    }

    /// What is signed.
    package var text: [UInt8] { Array("\(origin)\n\(size)\n\(Base64.encode(root))\n".utf8) }

    /// Lines beyond the third mean nothing here; they stay in the note, and are signed with it.
    package init(text: [UInt8]) throws(NoteError) {
        guard text.last == UInt8(ascii: "\n") else { throw .malformed }
        let lines = text.dropLast().split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        guard lines.count >= 3, !lines.contains(""), let size = UInt64(lines[1]), String(size) == lines[1],
            let root = Base64.decode(lines[2]).flatMap({ Bytes32($0) })
        else { throw .malformed }
        self.init(origin: lines[0], size: size, root: root)
    }
}

extension Checkpoint {
    /// The log of an owner is named after the key that signs it, the one of its heads: nobody can sign in its name.
    package static func origin(of owner: HeadKey) -> String { "quloud/\(owner)" }

    /// The checkpoint of an owner's log.
    package init(of owner: HeadKey, size: UInt64, root: Bytes32) {
        self.init(origin: Self.origin(of: owner), size: size, root: root)
    }

    /// The note, signed by the owner.
    package func signed(by keys: Ed25519.KeyPair) -> SignedNote {
        var note = SignedNote(text)
        note.sign(as: origin, with: keys)
        return note
    }

    /// What this owner signs its checkpoints with.
    package static func key(of owner: HeadKey) -> NoteKey {
        NoteKey(name: origin(of: owner), kind: .ed25519, publicKey: owner.value)
    }

    /// The checkpoint in a note, once it is sure that this owner signed it.
    package static func verified(_ note: SignedNote, by owner: HeadKey) throws(NoteError) -> Checkpoint {
        let checkpoint = try Checkpoint(text: note.text)
        try note.verified(by: key(of: owner))
        guard checkpoint.origin == origin(of: owner) else { throw .unsigned }
        return checkpoint
    }
}
