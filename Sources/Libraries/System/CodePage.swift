import Glibc

/// A character encoding that the C library's iconv knows.
package struct CodePage: Sendable, Equatable {
    package let name: String

    /// nil for an unknown name.
    package init?(_ name: String) {
        // An empty name means the locale's encoding, and a slash begins options that drop characters.
        guard !name.isEmpty, !name.contains("/"), let converter = Self.open(name) else { return nil }
        iconv_close(converter)
        self.name = name
    }

    /// nil if the bytes are not text in this encoding.
    package func utf8(_ bytes: [UInt8]) -> [UInt8]? {
        guard let converter = Self.open(name) else { return nil }
        defer { iconv_close(converter) }
        var source = bytes.map { CChar(truncatingIfNeeded: $0) }
        var text: [UInt8] = []
        let isValid = source.withUnsafeMutableBufferPointer { source in
            var next = source.baseAddress
            var left = source.count
            while left > 0 {
                guard Self.step(into: &text, { iconv(converter, &next, &left, $0, $1) }) else { return false }
            }
            // Some converters hold back a letter that an accent might follow.
            return Self.step(into: &text) { iconv(converter, nil, nil, $0, $1) }
        }
        return isValid ? text : nil
    }

    private static func step(
        into text: inout [UInt8],
        _ convert: (UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>, UnsafeMutablePointer<Int>) -> Int
    ) -> Bool {
        withUnsafeTemporaryAllocation(of: CChar.self, capacity: 64 << 10) { buffer in
            var next = buffer.baseAddress
            var space = buffer.count
            let isValid = convert(&next, &space) != -1 || errno == E2BIG
            text += UnsafeRawBufferPointer(buffer).dropLast(space)
            return isValid
        }
    }

    private static func open(_ name: String) -> iconv_t? {
        let converter = iconv_open("UTF-8", name)
        return Int(bitPattern: converter) == -1 ? nil : converter
    }
}
