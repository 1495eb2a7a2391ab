import QuloudCrypto

// Hashes as people see and note them.

extension CustodyLeaf {
    package var name: String { hash.hex }
}

extension CustodyLog {
    package var rootName: String { root.hex }
}

extension Pointer {
    /// Of the plain bytes.
    package var sha256: String { digest.hex }
    package var contentName: String { content.hex }
    /// The entry that moved it before; nil for the first.
    package var previousName: String? { version > 1 ? previous.hex : nil }
}

extension CustodyRun {
    /// Hashes that somebody typed: whole, or as the prefixes that tables show.
    package static func hashes(_ texts: [String], in chain: [CustodyLink]) throws(Failure) -> [Bytes32] {
        try texts.map { text throws(Failure) in
            if let hash = Bytes32(hex: text.lowercased()) { return hash }
            guard (8..<64).contains(text.count), text.allSatisfy(\.isHexDigit) else {
                throw Failure(.usage, "\"\(text)\" is not a valid hash", hint: "give 8 to 64 hexadecimal digits")
            }
            let found = Set(chain.flatMap { $0.hashes(beginning: text.lowercased()) })
            guard let hash = found.first, found.count == 1 else {
                throw found.isEmpty
                    ? Failure(
                        .loss, "\(text) is not in the sequence", hint: "run `quloud custody log` to see the entries")
                    : Failure(.usage, "\(text) matches \(found.count) hashes", hint: "give more digits")
            }
            return hash
        }
    }
}
