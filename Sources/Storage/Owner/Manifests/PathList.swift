import QuloudCore

/// The paths that a part of a manifest tells of, in their order, each without what it shares with the one before. It lies in the catalog
/// beside the part, so that whoever looks for a name reads only parts that have it.
package enum PathList {
    package static func encode(_ paths: some Sequence<TreePath>) -> [UInt8] {
        var bytes: [UInt8] = []
        var last: [UInt8] = []
        for path in paths {
            let shared = zip(last, path.bytes).prefix { $0 == $1 }.count
            put(shared, into: &bytes)
            put(path.bytes.count - shared, into: &bytes)
            bytes += path.bytes[shared...]
            last = path.bytes
        }
        return bytes
    }

    /// Whether `isWanted` holds for a path of the list; `nil` for bytes that are no list.
    package static func contains(_ list: [UInt8], where isWanted: (ArraySlice<UInt8>) -> Bool) -> Bool? {
        var rest = list[...]
        var path: [UInt8] = []
        while !rest.isEmpty {
            guard let shared = take(&rest), let count = take(&rest), shared <= path.count, count <= rest.count else {
                return nil
            }
            path.removeLast(path.count - shared)
            path += rest.prefix(count)
            rest = rest.dropFirst(count)
            if isWanted(path[...]) { return true }
        }
        return false
    }

    /// Seven bits in each byte, the lowest first; the highest bit says that more follow.
    private static func put(_ number: Int, into bytes: inout [UInt8]) {
        var number = number
        while number > 127 {
            bytes.append(UInt8(number & 127) | 128)
            number >>= 7
        }
        bytes.append(UInt8(number))
    }

    /// `nil` for what is longer than any path.
    private static func take(_ bytes: inout ArraySlice<UInt8>) -> Int? {
        var (number, shift) = (0, 0)
        while let byte = bytes.popFirst(), shift < 21 {
            number |= Int(byte & 127) << shift
            if byte < 128 { return number }
            shift += 7
        }
        return nil
    }
}
