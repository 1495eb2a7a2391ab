import QuloudCrypto

/// A nonce that gives the hash of a host's challenge and a node's id a number of leading zero bits.
package struct ProofOfWork: Sendable, Equatable {
    package let challenge: Bytes32
    package let nonce: UInt64

    package static let bitsMax = 28
    /// For the first request, which only asks for a challenge.
    package static let none = ProofOfWork(challenge: Bytes32(), nonce: 0)

    package init(challenge: Bytes32, nonce: UInt64) {
        self.challenge = challenge
        self.nonce = nonce
    }

    package func bits(for node: NodeID) -> Int { Self.bits(of: nonce, after: Self.seed(challenge, node)) }

    package static func solve(_ challenge: Bytes32, bits wanted: Int, for node: NodeID) async throws -> ProofOfWork {
        let seed = seed(challenge, node)
        var nonce: UInt64 = 0
        while bits(of: nonce, after: seed) < wanted {
            nonce += 1
            guard nonce.isMultiple(of: 1 << 14) else { continue }
            try Task.checkCancellation()
            await Task.yield()
        }
        return ProofOfWork(challenge: challenge, nonce: nonce)
    }

    private static func seed(_ challenge: Bytes32, _ node: NodeID) -> Bytes32 {
        SHA256.hash(Array("quloud/v1/work".utf8) + challenge.bytes + node.value.bytes)
    }

    private static func bits(of nonce: UInt64, after seed: Bytes32) -> Int {
        var writer = WireWriter(capacity: 40)
        writer.put(seed)
        writer.put(nonce)
        let first = SHA256.hash(writer.bytes).withRawBytes { $0.loadUnaligned(as: UInt32.self) }
        return UInt32(bigEndian: first).leadingZeroBitCount
    }
}
