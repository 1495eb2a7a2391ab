/// The one reader for text files that users supply. It accepts UTF-8 with or without a byte order mark, UTF-16 as
/// Notepad and PowerShell write it, and any kind of line end. Other bytes pass unchanged, as file names may have them.
package enum TextFile {
    private static let (lineFeed, carriageReturn) = (UInt8(ascii: "\n"), UInt8(ascii: "\r"))

    /// The content without a byte order mark, converted from UTF-16 if it is that.
    package static func utf8(_ bytes: [UInt8]) -> [UInt8] {
        if bytes.starts(with: [0xef, 0xbb, 0xbf]) { return Array(bytes.dropFirst(3)) }
        guard bytes.count.isMultiple(of: 2), let (start, isLittleEndian) = utf16Layout(of: bytes) else { return bytes }
        let units = stride(from: start, to: bytes.count, by: 2).map { index in
            let (first, second) = (UInt16(bytes[index]), UInt16(bytes[index + 1]))
            return isLittleEndian ? second << 8 | first : first << 8 | second
        }
        return String(validating: units, as: UTF16.self).map { Array($0.utf8) } ?? bytes
    }

    /// Without a byte order mark, UTF-16 is recognised by its zero bytes: most characters have one, on the same side.
    private static func utf16Layout(of bytes: [UInt8]) -> (start: Int, isLittleEndian: Bool)? {
        if bytes.starts(with: [0xff, 0xfe]) { return (2, true) }
        if bytes.starts(with: [0xfe, 0xff]) { return (2, false) }
        guard bytes.contains(0) else { return nil }
        let zeros = [0, 1].map { side in stride(from: side, to: bytes.count, by: 2).count { bytes[$0] == 0 } }
        guard zeros.contains(0), (zeros[0] + zeros[1]) * 8 >= bytes.count * 3 else { return nil }
        return (0, zeros[0] == 0)
    }

    package static func text(_ bytes: [UInt8]) -> String { String(decoding: utf8(bytes), as: UTF8.self) }

    /// A password or token: the text without the white space around it.
    package static func secret(_ bytes: [UInt8]) -> String {
        let isSpace = { (byte: UInt8) in [lineFeed, carriageReturn, UInt8(ascii: " ")].contains(byte) }
        return String(
            decoding: utf8(bytes).drop(while: isSpace).reversed().drop(while: isSpace).reversed(), as: UTF8.self)
    }

    /// The lines that are not empty; nil if the content has NUL bytes, and so is no text.
    /// - Parameter arePaths: a carriage return belongs to the line unless every line has one. macOS makes files called
    ///   "Icon\r".
    package static func lines(_ bytes: [UInt8], arePaths: Bool = false) -> [[UInt8]]? {
        let text = utf8(bytes)
        guard !text.contains(0) else { return nil }
        let lines = text.split(separator: text.contains(lineFeed) ? lineFeed : carriageReturn)
        let ended = text.last == lineFeed ? lines[...] : lines.dropLast()
        let strips = !arePaths || ended.allSatisfy { $0.last == carriageReturn }
        return lines.map { Array(strips && $0.last == carriageReturn ? $0.dropLast() : $0) }.filter { !$0.isEmpty }
    }
}
