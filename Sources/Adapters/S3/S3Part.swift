/// A range of an object (RFC 9110, section 14).
package struct S3Part: Sendable, Equatable {
    package let bytes: [UInt8]
    /// No more than the range's offset if the object ends before it.
    package let objectSize: Int64

    init(bytes: [UInt8], objectSize: Int64) { (self.bytes, self.objectSize) = (bytes, objectSize) }

    /// Nil unless the response is exactly what was asked for: other bytes would pass for damage.
    init?(_ response: S3Response, at offset: Int64, count: Int) {
        if response.status == 416 {
            (bytes, objectSize) = ([], offset)
            return
        }
        guard response.hasETag, response.isDelimited else { return nil }
        // A service may send the whole object instead.
        if response.status == 200, response.contentRange == nil {
            (bytes, objectSize) = (
                Array(response.body.dropFirst(Int(offset)).prefix(count)), Int64(response.body.count)
            )
            return
        }
        // rclone sends a range with the status of a whole object.
        guard [200, 206].contains(response.status), let range = response.contentRange.flatMap(Self.range),
            range.first == offset,
            range.last == min(offset + Int64(max(count, 1)), range.size) - 1,
            response.body.count == range.last - range.first + 1
        else { return nil }
        (bytes, objectSize) = (Array(response.body.prefix(count)), range.size)
    }

    /// Parses a header such as "bytes 0-99/1000".
    package static func range(_ header: String) -> (first: Int64, last: Int64, size: Int64)? {
        guard header.hasPrefix("bytes ") else { return nil }
        let numbers = header.dropFirst(6).split(omittingEmptySubsequences: false) { $0 == "-" || $0 == "/" }
            .map { Int64($0) }
        guard numbers.count == 3, let first = numbers[0], let last = numbers[1], let size = numbers[2],
            first <= last, last < size
        else { return nil }
        return (first, last, size)
    }
}
