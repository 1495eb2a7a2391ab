import CKernels

/// Sums over blocks of bytes modulo p = 2^61 − 1, seven bytes at a time: the arithmetic of proofs of storage for which the owner needs no data
/// (Shacham and Waters, "Compact Proofs of Retrievability", eprint.iacr.org/2008/073).
package enum BlockSums {
    /// Numbers in a block.
    package static let width = 1170
    package static let blockSize = 7 * width
    /// p.
    package static let modulus: UInt64 = 1 << 61 - 1

    /// The blocks of `bytes`; the last may be shorter.
    package static func blocks(of bytes: UnsafeRawBufferPointer) -> some Sequence<UnsafeRawBufferPointer> {
        stride(from: 0, to: bytes.count, by: blockSize).lazy.map {
            UnsafeRawBufferPointer(rebasing: bytes[$0..<min($0 + blockSize, bytes.count)])
        }
    }

    /// The sum of factor · number.
    /// - Parameter factors: `width` of them, each below p, as they lie in memory.
    package static func weigh(_ block: UnsafeRawBufferPointer, _ factors: SecretBytes) -> UInt64 {
        precondition(factors.count == 8 * width)
        return factors.withUnsafeBytes {
            quloud_weigh(
                UnsafeRawPointer($0.bytes).assumingMemoryBound(to: UInt64.self), block.bytes,
                min(block.count, blockSize))
        }
    }

    /// The sum of factor · sum over all places, and `more`.
    package static func weigh(_ sums: [UInt64], _ factors: SecretBytes, plus more: UInt64) -> UInt64 {
        factors.withUnsafeBytes { factors in
            sums.enumerated().reduce(more) { total, sum in
                multiply(
                    factors.loadUnaligned(fromByteOffset: 8 * sum.offset, as: UInt64.self), sum.element, plus: total)
            }
        }
    }

    /// Adds weight · number to each of `width` sums.
    /// - Parameter weights: one for each block of `bytes`.
    package static func gather(_ bytes: UnsafeRawBufferPointer, times weights: [UInt64], into sums: inout [UInt64]) {
        precondition(sums.count == width && weights.count * blockSize >= bytes.count)
        sums.withUnsafeMutableBufferPointer { sums in
            guard let start = sums.baseAddress else { return }
            quloud_gather(start, weights, bytes.bytes, bytes.count)
        }
    }

    /// `one · other + more`, all below p.
    package static func multiply(_ one: UInt64, _ other: UInt64, plus more: UInt64 = 0) -> UInt64 {
        quloud_multiply_add(one, other, more)
    }

    /// Numbers below p out of eight random bytes each: the upper 61 bits.
    package static func numbers(from random: UnsafeRawBufferPointer) -> [UInt64] {
        words(random).map { multiply($0 >> 3, 1) }
    }

    /// Big-endian.
    package static func words(_ bytes: UnsafeRawBufferPointer) -> [UInt64] {
        (0..<bytes.count / 8).map {
            UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self))
        }
    }
}
