import QuloudCrypto

/// A witness's signature under a checkpoint: as of that time, this was the longest state of the log that it saw, and it extends all that it
/// saw before. C2SP tlog-cosignature, version 1.
package enum Cosignature {
    /// What a node is called as a witness.
    package static func name(of node: NodeID) -> String { "quloud/witness/\(node)" }

    /// What a witness signs.
    static func message(_ text: [UInt8], seconds: UInt64) -> [UInt8] {
        Array("cosignature/v1\ntime \(seconds)\n".utf8) + text
    }

    /// The line that the witness adds to a note.
    package static func sign(
        _ note: SignedNote, at moment: Timestamp, as name: String, with keys: Ed25519.KeyPair
    ) -> SignedNote.Signature {
        let seconds = UInt64(clamping: moment.milliseconds / 1000)
        var writer = WireWriter(capacity: 72)
        writer.put(seconds)
        writer.put(raw: keys.sign(message(note.text, seconds: seconds)))
        return .init(by: NoteKey(name: name, kind: .cosignature, publicKey: keys.publicKey), writer.bytes)
    }

    /// When the witness signed the note; `nil` if it did not.
    /// - Throws: `badSignature` if there is a signature in its name that is of something else.
    package static func time(of note: SignedNote, by key: NoteKey) throws(NoteError) -> Timestamp? {
        let own = try note.signature(by: key) { holds($0.bytes, under: note.text, by: key.publicKey) }
        return own.map { Timestamp(milliseconds: Int64(seconds($0.bytes)) * 1000) }
    }

    private static let secondsMax = UInt64(Int64.max / 1000)

    private static func seconds(_ signature: [UInt8]) -> UInt64 {
        signature.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    private static func holds(_ signature: [UInt8], under text: [UInt8], by key: Bytes32) -> Bool {
        let seconds = seconds(signature)
        return signature.count == 72 && seconds <= secondsMax
            && Ed25519.verify(
                signature: signature[8...], message: message(text, seconds: seconds), publicKey: key)
    }
}
