import QuloudCrypto
import Testing

@testable import QuloudCore

/// Notes, checkpoints and cosignatures against what other programs write.
@Suite struct NoteTests {
    // The key and the note in the documentation of Go's golang.org/x/mod/sumdb/note.
    private static let key = "PeterNeumann+c74f20a3+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW"
    private static let seed = "AYEKFALVFGyNhPJEMzD1QIDr+Y7hfZx09iUvxdXHKDFz"
    private static let note = """
        If you think cryptography is the answer to your problem,
        then you don't know what your problem is.

        — PeterNeumann x08go/ZJkuBS9UG/SffcvIAQxVBtiFupLLr8pAcElZInNIuGUgYN1FFYC2pZSNXgKvqfqdngotpRZb6KE6RyyBwJnAM=

        """
    // The example of C2SP tlog-cosignature.
    private static let checkpoint = """
        example.com/behind-the-sofa
        20852163
        CsUYapGGPo4dkMgIAUqom/Xajj7h2fB2MPA3j2jxq2I=

        """

    private func peter() throws -> Ed25519.KeyPair {
        let bytes = try #require(Base64.decode(Self.seed)).dropFirst()
        return try Ed25519.KeyPair(seed: SecretBytes(copying: Array(bytes)))
    }

    @Test func aNoteIsThatOfOtherPrograms() throws {
        let key = try #require(NoteKey(text: Self.key))
        #expect(key.id == 0xc74f_20a3)
        #expect(key.text == Self.key)
        let parsed = try SignedNote(parsing: Array(Self.note.utf8))
        #expect(throws: Never.self) { try parsed.verified(by: key) }
        var own = SignedNote(parsed.text)
        own.sign(as: "PeterNeumann", with: try peter())
        #expect(String(decoding: own.encoded, as: UTF8.self) == Self.note)
    }

    @Test func aChangedNoteIsRefused() throws {
        let key = try #require(NoteKey(text: Self.key))
        let bytes = Array(Self.note.utf8)
        for index in bytes.indices {
            var changed = bytes
            changed[index] ^= 1
            #expect(throws: NoteError.self, "byte \(index)") { try SignedNote(parsing: changed).verified(by: key) }
        }
        for end in bytes.indices {
            #expect(throws: NoteError.self) { try SignedNote(parsing: Array(bytes[..<end])).verified(by: key) }
        }
    }

    @Test func aKeyTextHasOneForm() {
        let text = Self.key
        for end in text.indices { #expect(NoteKey(text: String(text[..<end])) == nil) }
        #expect(NoteKey(text: text.replacing("c74f20a3", with: "C74F20A3")) == nil)
        #expect(NoteKey(text: text + "=") == nil)
    }

    /// Ed25519 has one signature for a text, so this line is the same wherever it is made.
    @Test func aCosignatureIsThatOfOtherPrograms() throws {
        let keys = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 0, count: 32)))
        var note = SignedNote(Array(Self.checkpoint.utf8))
        let time = Timestamp(seconds: 1_679_315_147)
        note.add(Cosignature.sign(note, at: time, as: "witness.example/ed25519", with: keys))
        let line =
            "— witness.example/ed25519 Y9ztVQAAAABkGFDLN7VCWowLNFrAx5kFlOq5Gblf9cDN74bbmX0TAuxTFK/0CM4NgMiBvbpFFyRcIVXoHLQV9IBeLzGW/URa5SA/DQ==\n"
        #expect(String(decoding: note.encoded, as: UTF8.self) == Self.checkpoint + "\n" + line)

        let witness = NoteKey(name: "witness.example/ed25519", kind: .cosignature, publicKey: keys.publicKey)
        let parsed = try SignedNote(parsing: note.encoded)
        #expect(try Cosignature.time(of: parsed, by: witness) == time)
        let stranger = NoteKey(name: "witness.example/w2", kind: .cosignature, publicKey: keys.publicKey)
        #expect(try Cosignature.time(of: parsed, by: stranger) == nil)
        let moved = SignedNote(parsed.text + Array("extension\n".utf8), parsed.signatures)
        #expect(throws: NoteError.badSignature) { try Cosignature.time(of: moved, by: witness) }
    }

    @Test func aCheckpointIsReadAsItIsWritten() throws {
        let checkpoint = try Checkpoint(text: Array(Self.checkpoint.utf8))
        #expect(checkpoint.origin == "example.com/behind-the-sofa")
        #expect(checkpoint.size == 20_852_163)
        #expect(checkpoint.text == Array(Self.checkpoint.utf8))
        #expect(try Checkpoint(text: Array((Self.checkpoint + "extension\n").utf8)) == checkpoint)
        let bad = [
            "", "\n", "a\n1\n", Self.checkpoint.replacing("20852163", with: "020852163"), Self.checkpoint + "\n",
            Self.checkpoint.replacing("20852163", with: "-1"), Self.checkpoint.replacing("20852163", with: "+1"),
            Self.checkpoint.replacing("CsUY", with: ""), String(Self.checkpoint.dropLast()),
            Self.checkpoint.replacing("q2I=", with: "q2J="),
            Self.checkpoint.replacing("20852163", with: "18446744073709551616"),
        ]
        for text in bad { #expect(throws: NoteError.self, "\(text)") { try Checkpoint(text: Array(text.utf8)) } }
    }

    @Test func anOwnersCheckpointIsItsOwn() throws {
        let (keys, others) = (try peter(), try Ed25519.KeyPair.generate())
        let owner = HeadKey(keys.publicKey)
        let checkpoint = Checkpoint(of: owner, size: 8, root: MerkleHash.empty)
        let note = try SignedNote(parsing: checkpoint.signed(by: keys).encoded)
        #expect(try Checkpoint.verified(note, by: owner) == checkpoint)
        #expect(throws: NoteError.unsigned) { try Checkpoint.verified(note, by: HeadKey(others.publicKey)) }
        #expect(throws: NoteError.unsigned) {
            try Checkpoint.verified(checkpoint.signed(by: others), by: owner)
        }
    }
}
