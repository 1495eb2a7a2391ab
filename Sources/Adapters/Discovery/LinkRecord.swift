/// The TXT record with which a node announces its link port.
package struct LinkRecord: Sendable, Hashable {
    static let serviceType = "_quloud-link._tcp"
    private static let version = "1"
    private static let tagCount = 16

    /// Hexadecimal digits that stand for the node without revealing its id.
    package let tag: String

    package init(tag: String) { self.tag = tag }

    /// nil unless the texts have this version and a tag of 16 lower-case hexadecimal digits.
    package init?(texts: [[UInt8]]) {
        let digits = Array("0123456789abcdef".utf8)
        guard TextRecord.value(of: "v", in: texts) == Array(Self.version.utf8),
            let tag = TextRecord.value(of: "node", in: texts), tag.count == Self.tagCount,
            tag.allSatisfy({ digits.contains($0) })
        else { return nil }
        self.init(tag: String(decoding: tag, as: UTF8.self))
    }

    var texts: [String] { ["v=\(Self.version)", "node=\(tag)"] }
}

/// An announcement of a link port. Any machine on the network can make one up.
package struct LinkSighting: Sendable, Hashable {
    package let record: LinkRecord
    /// 4 or 16 bytes, in network order.
    package let address: [UInt8]
    package let port: UInt16

    package init(_ record: LinkRecord, address: [UInt8], port: UInt16) {
        (self.record, self.address, self.port) = (record, address, port)
    }
}
