/// The name of a zip archive's member, which any desktop extracts inside the chosen folder.
///
/// Bytes that would be misread are spelled as in a URL. Two names always stay different.
enum ZipName {
    private static let slash = UInt8(ascii: "/")
    private static let backslash = UInt8(ascii: "\\")
    private static let percent = UInt8(ascii: "%")

    static func path(_ path: [UInt8]) -> [UInt8] {
        let names = path.split(separator: slash).enumerated().map { index, name in
            spelling(of: Array(name), isFirst: index == 0)
        }
        return Array(names.joined(separator: [slash]))
    }

    private static func spelling(of name: [UInt8], isFirst: Bool) -> [UInt8] {
        let misread = misreadBytes(in: name, isFirst: isFirst)
        guard !misread.isEmpty || spellsAnother(name, isFirst: isFirst) else { return name }
        return name.flatMap { byte -> [UInt8] in
            guard byte == percent || misread.contains(byte) else { return [byte] }
            return [percent] + String(byte, radix: 16, uppercase: true).utf8
        }
    }

    private static func misreadBytes(in name: [UInt8], isFirst: Bool) -> Set<UInt8> {
        // Windows takes a backslash for a slash, "C:" for a drive, and ".. " for "..".
        var bytes: Set<UInt8> = name.contains(backslash) ? [backslash] : []
        if isFirst, name.dropFirst().first == UInt8(ascii: ":") { bytes.insert(UInt8(ascii: ":")) }
        if name.allSatisfy({ ". ".utf8.contains($0) }) { bytes.formUnion(name) }
        if String(validating: name, as: UTF8.self) == nil { bytes.formUnion(name.filter { $0 >= 0x80 }) }
        return bytes
    }

    private static func spellsAnother(_ name: [UInt8], isFirst: Bool) -> Bool {
        let parts = name.split(separator: percent, omittingEmptySubsequences: false)
        guard parts.count > 1 else { return false }
        var other = Array(parts[0])
        for part in parts.dropFirst() {
            guard let byte = UInt8(String(decoding: part.prefix(2), as: UTF8.self), radix: 16) else { return false }
            other += [byte] + part.dropFirst(2)
        }
        return spelling(of: other, isFirst: isFirst) == name
    }
}
