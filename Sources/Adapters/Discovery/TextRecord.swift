import CAvahi

/// Reads a DNS-SD TXT record (RFC 6763) that any machine on the network may have written.
enum TextRecord {
    /// Texts that are read of a record, and the longest that there can be.
    static let textsMax = 32
    private static let textMax = 255

    static func texts(_ list: UnsafeMutablePointer<AvahiStringList>?) -> [[UInt8]] {
        var texts: [[UInt8]] = []
        var next = list
        while let text = next, texts.count < textsMax {
            let size = min(avahi_string_list_get_size(text), textMax + 1)
            texts.append(Array(UnsafeBufferPointer(start: avahi_string_list_get_text(text), count: size)))
            next = avahi_string_list_get_next(text)
        }
        return texts
    }

    /// Of a key that comes several times, the first counts; its case does not.
    static func value(of key: String, in texts: [[UInt8]]) -> [UInt8]? {
        let key = Array(key.utf8)
        for text in texts.prefix(textsMax) where text.count <= textMax {
            let name = text.prefix { $0 != UInt8(ascii: "=") }
            // Only letters differ by this bit from another character of a key.
            guard name.count == key.count, zip(name, key).allSatisfy({ $0 | 0x20 == $1 }) else { continue }
            return Array(text.dropFirst(name.count + 1))
        }
        return nil
    }
}
