import QuloudCrypto

/// Makes an owner's root secret. That of a pseudonym ends in a mark, so that its phrase can be refused before any node
/// has seen a key of it.
package enum RootSecret {
    private static let markCount = 5
    private static let randomCount = OwnerKeys.rootCount - markCount

    package static func random(isPseudonym: Bool) -> SecretBytes {
        let root = SecretBytes(random: OwnerKeys.rootCount)
        return isPseudonym ? marked(root) : root
    }

    /// False for a pseudonym of release 0.4.
    package static func isPseudonym(_ root: SecretBytes) -> Bool {
        root.count == OwnerKeys.rootCount && marked(root).constantTimeEquals(root)
    }

    private static func marked(_ root: SecretBytes) -> SecretBytes {
        let random = SecretBytes(count: randomCount) { memory in
            root.withUnsafeBytes { memory.copyBytes(from: $0.prefix(randomCount)) }
        }
        let mark = KDF.derive(from: random, purpose: "pseudonym")
        return SecretBytes(count: OwnerKeys.rootCount) { memory in
            random.withUnsafeBytes { memory.copyMemory(from: $0) }
            mark.withUnsafeBytes { memory[randomCount...].copyBytes(from: $0.prefix(markCount)) }
        }
    }
}
