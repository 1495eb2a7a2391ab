/// Gives names that look alike the same bytes, for matching only. macOS writes "ü" as "u" and a combining mark, and
/// keyboards type it as one character. Bytes that are not UTF-8 stay as they are.
package enum NameFolding {
    /// In Unicode normalisation form C.
    package static func composed(_ name: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        guard name.contains(where: { $0 >= 0x80 }), let text = String(validating: name, as: UTF8.self) else {
            return name
        }
        var bytes: [UInt8] = []
        // The standard library's normaliser has no other entry point outside Foundation.
        text._withNFCCodeUnits { bytes.append($0) }
        return bytes[...]
    }

    /// The same, in lower case.
    package static func caseless(_ name: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        guard name.contains(where: { $0 >= 0x80 }), let text = String(validating: name, as: UTF8.self) else {
            return name.map { (0x41...0x5A).contains($0) ? $0 + 0x20 : $0 }[...]
        }
        return composed(Array(text.lowercased().utf8)[...])
    }
}
