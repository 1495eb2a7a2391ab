import QuloudCrypto

/// What others need to know of an owner to share something with it: public keys, in one line of text. It is signed, so nobody changes a part of it unseen;
/// whether it is that of the right person, people find out by comparing its words.
package struct ContactCard: Sendable, Hashable {
    package let name: String
    /// Ed25519.
    package let signingKey: Bytes32
    /// X25519.
    package let sealingKey: Bytes32

    private static let beginning = "quloud-contact:"
    private static let domain = "quloud/v1/contact"
    private static let version: UInt8 = 1
    private static let nameMax = 64
    private static let wordCount = 6
    /// Characters of its text at most.
    package static let textMax = 512

    fileprivate init(name: String, signingKey: Bytes32, sealingKey: Bytes32) {
        (self.name, self.signingKey, self.sealingKey) = (name.plain(sizeMax: Self.nameMax), signingKey, sealingKey)
    }

    private var unsigned: [UInt8] {
        var writer = WireWriter(capacity: 192)
        writer.put(Self.version)
        write(to: &writer)
        return writer.bytes
    }

    /// For messages that its signing key signs.
    package func write(to writer: inout WireWriter) {
        writer.put(short: name.utf8)
        writer.put(signingKey)
        writer.put(sealingKey)
    }

    package init(from reader: inout WireReader) throws(WireError) {
        self.init(name: try reader.text(), signingKey: try reader.bytes32(), sealingKey: try reader.bytes32())
    }

    /// Whether this person signed a message of that kind.
    package func signed(_ message: some Collection<UInt8>, _ signature: [UInt8], for domain: String) -> Bool {
        Ed25519.verify(signature: signature, message: Self.transcript(message, domain), publicKey: signingKey)
    }

    fileprivate static func transcript(_ bytes: some Collection<UInt8>, _ domain: String = domain) -> [UInt8] {
        var writer = WireWriter(capacity: 64 + bytes.count)
        writer.put(short: domain.utf8)
        writer.put(raw: bytes)
        return writer.bytes
    }

    fileprivate func text(signedBy keys: Ed25519.KeyPair) -> String {
        Self.beginning + Base64.encode(unsigned + keys.sign(Self.transcript(unsigned)))
    }

    /// - Parameter text: what stands around it does no harm, nor do line ends and marks of quotation in it.
    package init(text: String) throws(ContactError) {
        guard let start = text.firstRange(of: Self.beginning)?.lowerBound else { throw .malformed }
        let words = text[start...].split { $0.isWhitespace || $0 == ">" }
        do throws(ContactError) {
            try self.init(line: String(words.first ?? ""))
        } catch {
            guard error == .malformed, words.count > 1 else { throw error }
            try self.init(line: words.joined())
        }
    }

    private init(line: String) throws(ContactError) {
        guard line.utf8.count <= Self.textMax, line.hasPrefix(Self.beginning),
            let bytes = Base64.decode(line.dropFirst(Self.beginning.count))
        else { throw .malformed }
        do throws(WireError) {
            var reader = WireReader(bytes)
            guard try reader.integer(UInt8.self) == Self.version else { throw .unknownFormat }
            try self.init(from: &reader)
            let signature = try reader.raw(Ed25519.signatureCount)
            try reader.finish()
            guard signed(bytes.dropLast(Ed25519.signatureCount), signature, for: Self.domain) else {
                throw .outOfRange("signature")
            }
        } catch {
            throw error == .outOfRange("signature") ? .forged : .malformed
        }
    }

    /// Two people who read the same words to each other have the same card.
    package var words: [String] {
        let hash = SHA256.hash(parts: Self.domain, signingKey, sealingKey)
        return hash.withUnsafeBytes { RecoveryWords.naming($0, count: Self.wordCount) }
    }
}

package enum ContactError: Error, Sendable, Equatable {
    case malformed
    /// Whoever made it does not have its key, or somebody changed it.
    case forged
}

extension ContactError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .malformed:
            Failure(
                .usage, "this is not a valid contact card", hint: "copy the whole line that `quloud contact` prints")
        case .forged:
            Failure(
                .usage, "the contact card has an invalid signature: it was altered in transit",
                hint: "ask for the card again, and compare its six verification words by phone")
        }
    }
}

/// The keys behind an owner's card.
package struct ContactKeys: Sendable {
    private let signing: Ed25519.KeyPair
    private let sealing: X25519.KeyPair

    /// - Parameters: seeds of 32 bytes.
    init(signing: SecretBytes, sealing: SecretBytes) throws(CryptoError) {
        self.signing = try Ed25519.KeyPair(seed: signing)
        self.sealing = try X25519.KeyPair(secret: sealing)
    }

    package func card(of name: String) -> (card: ContactCard, text: String) {
        let card = ContactCard(name: name, signingKey: signing.publicKey, sealingKey: sealing.publicKey)
        return (card, card.text(signedBy: signing))
    }

    /// - Parameter domain: says what kind of message it is.
    package func sign(_ message: some Collection<UInt8>, for domain: String) -> [UInt8] {
        signing.sign(ContactCard.transcript(message, domain))
    }

    package func open(_ sealed: [UInt8], info: (_ recipient: Bytes32) -> [UInt8]) throws(CryptoError) -> SecretBytes {
        try HPKE.open(sealed, with: sealing, info: info(signing.publicKey))
    }
}
