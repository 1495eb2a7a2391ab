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
    /// Hashes that somebody typed.
    package static func hashes(_ texts: [String]) throws(Failure) -> [Bytes32] {
        var hashes: [Bytes32] = []
        for text in texts {
            guard let hash = Bytes32(hex: text.lowercased()) else {
                throw Failure(.usage, "\"\(text)\" is not a valid hash", hint: "give all 64 hexadecimal digits")
            }
            hashes.append(hash)
        }
        return hashes
    }
}
