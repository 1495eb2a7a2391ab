import CISAL

/// Reed and Solomon's code over GF(2⁸): any `needed` of `total` pieces bring the others back. The first `needed` are the data itself. The
/// coefficients of the others are a Cauchy matrix, each square part of which can be inverted (Intel ISA-L, `gf_gen_cauchy1_matrix`).
package struct ErasureCode: Sendable {
    package let needed: Int
    package let total: Int
    /// A row of `needed` coefficients for each piece.
    private let matrix: [UInt8]

    /// - Precondition: `1 <= needed <= total <= 255`.
    package init(needed: Int, total: Int) {
        precondition(needed >= 1 && needed <= total && total <= 255, "erasure code: \(needed) of \(total)")
        (self.needed, self.total) = (needed, total)
        matrix = [UInt8](unsafeUninitializedCapacity: total * needed) { rows, count in
            gf_gen_cauchy1_matrix(rows.baseAddress, Int32(total), Int32(needed))
            count = total * needed
        }
    }

    /// A piece by its number, where it lies or is to lie.
    package typealias Known = (number: Int, bytes: UnsafeRawBufferPointer)
    package typealias Wanted = (number: Int, bytes: UnsafeMutableRawBufferPointer)

    /// Works pieces out.
    /// - Parameters:
    ///   - known: `needed` different ones, of one length.
    ///   - wanted: others, each with room for as many bytes.
    package func fill(_ wanted: [Wanted], from known: [Known]) {
        guard let length = known.first?.bytes.count, length > 0, !wanted.isEmpty else { return }
        precondition(known.count == needed && Set(known.map(\.number)).count == needed, "erasure code: wrong pieces")
        precondition(known.allSatisfy { $0.bytes.count == length } && wanted.allSatisfy { $0.bytes.count == length })
        var rows = coefficients(of: wanted.map(\.number), from: known.map(\.number))
        var tables = [UInt8](repeating: 0, count: 32 * needed * wanted.count)
        ec_init_tables(Int32(needed), Int32(wanted.count), &rows, &tables)
        // The library only reads them.
        var sources = known.map { UnsafeMutableRawBufferPointer(mutating: $0.bytes).start }
        var targets = wanted.map(\.bytes.start)
        ec_encode_data(Int32(length), Int32(needed), Int32(wanted.count), &tables, &sources, &targets)
    }

    /// By which each known piece counts for each wanted one.
    private func coefficients(of wanted: [Int], from known: [Int]) -> [UInt8] {
        var square = known.flatMap(row)
        var inverse = [UInt8](repeating: 0, count: square.count)
        precondition(gf_invert_matrix(&square, &inverse, Int32(needed)) == 0, "erasure code: no inverse")
        return wanted.flatMap { number in
            (0..<needed).map { column in
                row(number).enumerated().reduce(UInt8(0)) { sum, factor in
                    sum ^ gf_mul(factor.element, inverse[factor.offset * needed + column])
                }
            }
        }
    }

    private func row(_ number: Int) -> ArraySlice<UInt8> { matrix[number * needed..<(number + 1) * needed] }
}

extension UnsafeMutableRawBufferPointer {
    fileprivate var start: UnsafeMutablePointer<UInt8>? { baseAddress?.assumingMemoryBound(to: UInt8.self) }
}
