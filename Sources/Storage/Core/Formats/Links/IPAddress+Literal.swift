extension IPAddress {
    /// Reads what `inet_pton` reads, and IPv6 in brackets. nil for a name, a port or a zone.
    package init?(literal: some StringProtocol) {
        let text = Substring(String(literal))
        let isBracketed = text.hasPrefix("[") && text.hasSuffix("]")
        let bytes = isBracketed ? Self.ipv6(text.dropFirst().dropLast()) : Self.ipv4(text) ?? Self.ipv6(text)
        guard let bytes else { return nil }
        self.init(bytes: bytes)
    }

    private static func ipv4(_ text: Substring) -> [UInt8]? {
        var bytes: [UInt8] = []
        for part in text.split(separator: ".", omittingEmptySubsequences: false) {
            // Other programs read a leading zero as octal.
            guard let byte = UInt8(part), String(byte) == String(part) else { return nil }
            bytes.append(byte)
        }
        return bytes.count == 4 ? bytes : nil
    }

    private static func ipv6(_ text: Substring) -> [UInt8]? {
        guard let gap = text.firstRange(of: "::") else {
            let bytes = groups(text, mayEndInIPv4: true)
            return bytes?.count == 16 ? bytes : nil
        }
        guard let head = groups(text[..<gap.lowerBound], mayEndInIPv4: false),
            let tail = groups(text[gap.upperBound...], mayEndInIPv4: true), head.count + tail.count < 16
        else { return nil }
        let zeros = [UInt8](repeating: 0, count: 16 - head.count - tail.count)
        return head + zeros + tail
    }

    private static func groups(_ text: Substring, mayEndInIPv4: Bool) -> [UInt8]? {
        guard !text.isEmpty else { return [] }
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        var bytes: [UInt8] = []
        for (index, part) in parts.enumerated() {
            if mayEndInIPv4, index == parts.count - 1, let last = ipv4(part) { return bytes + last }
            guard part.count <= 4, part.allSatisfy(\.isHexDigit), let group = UInt16(part, radix: 16) else {
                return nil
            }
            bytes += [UInt8(group >> 8), UInt8(group & 0xFF)]
        }
        return bytes
    }
}
