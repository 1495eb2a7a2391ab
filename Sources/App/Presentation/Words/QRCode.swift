import CQREncode
import Glibc

/// A square of dark and light modules (ISO/IEC 18004).
package struct QRCode: Sendable {
    /// Modules in a row.
    package let width: Int
    private let dark: [Bool]
    /// Light modules around it, which readers need.
    private static let margin = 4

    /// Of a text that may be read back in capital letters. It is read even when a seventh of it is damaged.
    /// - Returns: `nil` when it is too long.
    package init?(_ text: String) {
        guard let code = QRcode_encodeString(text, 0, QR_ECLEVEL_M, QR_MODE_8, 0) else { return nil }
        defer { QRcode_free(code) }
        let size = Int(code.pointee.width)
        let modules = UnsafeBufferPointer(start: code.pointee.data, count: size * size)
        width = size
        dark = modules.map { $0 & 1 == 1 }
    }

    package func isDark(_ row: Int, _ column: Int) -> Bool {
        (0..<width).contains(row) && (0..<width).contains(column) && dark[row * width + column]
    }

    /// For a terminal, two rows in a line, in colours of its own: readers want dark on light.
    package var terminalText: String {
        let range = -Self.margin..<width + Self.margin
        return stride(from: range.lowerBound, to: range.upperBound, by: 2).map { row in
            let line = range.map { column in
                switch (isDark(row, column), isDark(row + 1, column)) {
                case (true, true): "█"
                case (true, false): "▀"
                case (false, true): "▄"
                case (false, false): " "
                }
            }
            return "\u{1B}[30;107m\(line.joined())\u{1B}[0m\n"
        }.joined()
    }

    /// Each row as "1" for a dark module and "0" for a light one, without the margin.
    package var rows: [String] { (0..<width).map { row in String((0..<width).map { isDark(row, $0) ? "1" : "0" }) } }

    /// One path, a unit for a module.
    package var svg: String {
        var path = ""
        for row in 0..<width {
            for column in 0..<width where isDark(row, column) { path += "M\(column) \(row)h1v1h-1z" }
        }
        let side = width + 2 * Self.margin
        return """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="-\(Self.margin) -\(Self.margin) \(side) \(side)" \
            shape-rendering="crispEdges"><path d="\(path)"/></svg>
            """
    }
}
