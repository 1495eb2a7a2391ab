import QuloudCrypto

/// Why a note was refused.
package enum NoteError: Error, Sendable, Equatable {
    case malformed
    case oversized
    /// Signed with a known key, and the signature is of another text.
    case badSignature
    /// By nobody that is known.
    case unsigned
}

/// Text with signatures below it, in the format that logs exchange: C2SP signed-note.
package struct SignedNote: Hashable, Sendable {
    /// One line: a name, four bytes that tell the key, and what that key signed.
    package struct Signature: Hashable, Sendable {
        package let name: String
        package let keyID: UInt32
        package let bytes: [UInt8]

        package init(by key: NoteKey, _ bytes: [UInt8]) {
            self.init(name: key.name, keyID: key.id, bytes: bytes)
        }

        fileprivate init(name: String, keyID: UInt32, bytes: [UInt8]) {
            self.name = name
            self.keyID = keyID
            self.bytes = bytes
        }

        fileprivate var line: String {
            var writer = WireWriter(capacity: 4 + bytes.count)
            writer.put(keyID)
            writer.put(raw: bytes)
            return "\(SignedNote.dash)\(name) \(Base64.encode(writer.bytes))\n"
        }
    }

    package static let sizeMax = 8 << 10
    package static let signaturesMax = 32
    private static let dash = "\u{2014} "

    /// UTF-8, with the newline that ends it.
    package let text: [UInt8]
    package private(set) var signatures: [Signature]

    /// - Parameter text: lines without other control characters, each with its newline.
    package init(_ text: [UInt8], _ signatures: [Signature] = []) {
        self.text = text
        self.signatures = signatures
    }

    package mutating func add(_ signature: Signature) { signatures.append(signature) }

    package var encoded: [UInt8] {
        text + [newline] + signatures.flatMap { Array($0.line.utf8) }
    }

    package init(parsing bytes: [UInt8]) throws(NoteError) {
        guard bytes.count <= Self.sizeMax else { throw .oversized }
        guard bytes.last == newline, bytes.allSatisfy({ $0 >= 0x20 || $0 == newline }),
            String(validating: bytes, as: UTF8.self) != nil,
            let gap = bytes.indices.dropFirst().last(where: { bytes[$0] == newline && bytes[$0 - 1] == newline })
        else { throw .malformed }
        let lines = bytes[(gap + 1)...].split(separator: newline)
        guard !lines.isEmpty else { throw .malformed }
        guard lines.count <= Self.signaturesMax else { throw .oversized }
        var signatures: [Signature] = []
        for line in lines { signatures.append(try Signature(line: line)) }
        self.init(Array(bytes[..<gap]), signatures)
    }

    /// What the key signed; `nil` if it is not among the signers.
    /// - Throws: `badSignature` if that is of another text.
    func signature(
        by key: NoteKey, where holds: (Signature) -> Bool
    ) throws(NoteError) -> Signature? {
        let own = signatures.filter { $0.keyID == key.id && $0.name == key.name }
        guard own.allSatisfy(holds) else { throw .badSignature }
        return own.first
    }

    /// Signs the text with an Ed25519 key.
    package mutating func sign(as name: String, with keys: Ed25519.KeyPair) {
        let key = NoteKey(name: name, kind: .ed25519, publicKey: keys.publicKey)
        add(Signature(by: key, keys.sign(text)))
    }

    /// The note with the signature of this key alone: whoever else signed it means nothing.
    /// - Throws: `unsigned` or `badSignature` unless the key signed the text.
    @discardableResult
    package func verified(by key: NoteKey) throws(NoteError) -> SignedNote {
        let own = try signature(by: key) {
            Ed25519.verify(signature: $0.bytes, message: text, publicKey: key.publicKey)
        }
        guard let own else { throw .unsigned }
        return SignedNote(text, [own])
    }
}

private let newline = UInt8(ascii: "\n")

extension SignedNote.Signature {
    private static let dash = Array("\u{2014} ".utf8)

    fileprivate init(line: ArraySlice<UInt8>) throws(NoteError) {
        let fields = line.dropFirst(Self.dash.count).split(
            separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
        guard line.starts(with: Self.dash), fields.count == 2 else { throw .malformed }
        let name = String(decoding: fields[0], as: UTF8.self)
        guard NoteKey.isName(name), let content = Base64.decode(String(decoding: fields[1], as: UTF8.self)),
            content.count > 4
        else { throw .malformed }
        let keyID = content.prefix(4).reduce(0) { $0 << 8 | UInt32($1) }
        self.init(name: name, keyID: keyID, bytes: Array(content.dropFirst(4)))
    }
}
