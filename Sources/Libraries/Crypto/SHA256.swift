import CCrypto
import CKernels

/// SHA-256 by libcrypto, which uses the processor's SHA instructions.
package enum SHA256 {
    /// The digest of a buffer.
    package static func hash(_ bytes: UnsafeRawBufferPointer) -> Bytes32 {
        Bytes32 { digest in
            let done = EVP_Digest(bytes.bytes, bytes.count, digest.bytes, nil, SHA256Algorithm.digest, nil)
            precondition(done == 1, "sha-256: libcrypto failed")
        }
    }

    /// The digest of an array.
    package static func hash(_ bytes: [UInt8]) -> Bytes32 {
        bytes.withRawBytes { hash($0) }
    }

    /// SHA-256 of the hashes of sixteen parts, 64 · ⌊count / 1024⌋ bytes each, and of the bytes behind them: for what is long, because a
    /// processor works out several hashes in the time of one.
    package static func tree(_ bytes: UnsafeRawBufferPointer) -> Bytes32 { tree(bytes, by: ways) }

    /// The same, of an array.
    package static func tree(_ bytes: [UInt8]) -> Bytes32 { bytes.withRawBytes { tree($0) } }

    static let ways = 0..<Int32(quloud_sha256_ways)

    /// By the first of these ways that the processor has the instructions for; else by libcrypto, one part after the other.
    static func tree(_ bytes: UnsafeRawBufferPointer, by ways: Range<Int32>) -> Bytes32 {
        let parts = Int(quloud_parts)
        let size = bytes.count / (64 * parts) * 64
        var digests = [UInt8](repeating: 0, count: 32 * parts)
        if !ways.contains(where: { quloud_sha256_parts($0, bytes.bytes, size, &digests) == 1 }) {
            digests = (0..<parts).flatMap {
                hash(UnsafeRawBufferPointer(rebasing: bytes[$0 * size..<($0 + 1) * size])).bytes
            }
        }
        var root = SHA256Hasher()
        root.update(digests)
        root.update(UnsafeRawBufferPointer(rebasing: bytes[(parts * size)...]))
        return root.finalize()
    }

    /// The digest of all parts, one after the other, with nothing in between.
    package static func hash(parts: [any ByteView]) -> Bytes32 {
        var hasher = SHA256Hasher()
        for part in parts { hasher.update(part) }
        return hasher.finalize()
    }

    /// The digest of all parts, one after the other, with nothing in between.
    package static func hash(parts: any ByteView...) -> Bytes32 { hash(parts: parts) }
}

/// SHA-256 over data that comes piece by piece.
package struct SHA256Hasher: ~Copyable {
    private let context: OpaquePointer

    /// An empty hash. Traps only if the system has no memory left.
    package init() {
        guard let context = EVP_MD_CTX_new(), EVP_DigestInit_ex2(context, SHA256Algorithm.digest, nil) == 1 else {
            preconditionFailure("sha-256: libcrypto failed")
        }
        self.context = context
    }

    deinit { EVP_MD_CTX_free(context) }

    /// Adds bytes.
    package mutating func update(_ bytes: some ByteView) {
        bytes.withRawBytes { raw in
            precondition(EVP_DigestUpdate(context, raw.bytes, raw.count) == 1, "sha-256: libcrypto failed")
        }
    }

    /// The digest of everything added.
    package consuming func finalize() -> Bytes32 {
        Bytes32 { digest in
            precondition(EVP_DigestFinal_ex(context, digest.bytes, nil) == 1, "sha-256: libcrypto failed")
        }
    }
}

private enum SHA256Algorithm {
    // SAFETY: fetched once (looking it up by name is slow), never freed, and only read; libcrypto permits sharing.
    nonisolated(unsafe) static let digest = EVP_MD_fetch(nil, "SHA256", nil)
}
