import QuloudCore

/// A holder's request for a chunk that it has a ticket for.
package struct ChunkRequest: Sendable, Equatable {
    package enum Source: UInt8, Sendable {
        case any
        /// The other holders that the owner named cannot be reached.
        case ownerOrRelay
        case owner
        /// As `any`, from a holder whose line is busy with another backup: it would rather not pass the chunk on.
        case anyAfterOthers

        var allowsHolders: Bool { self == .any || self == .anyAfterOthers }
    }
    /// The relay's pace to this holder, compared with the owner's.
    package enum RelayPace: UInt8, Sendable { case unknown, faster, slower }

    package let chunk: ChunkID
    package let mailbox: MailboxID
    package let source: Source
    package let relay: RelayPace

    package init(chunk: ChunkID, mailbox: MailboxID, source: Source, relay: RelayPace) {
        (self.chunk, self.mailbox, self.source, self.relay) = (chunk, mailbox, source, relay)
    }

    func write(to writer: inout WireWriter) {
        writer.put(chunk)
        writer.put(mailbox)
        writer.put(source.rawValue)
        writer.put(relay.rawValue)
    }

    init(from reader: inout WireReader) throws(WireError) {
        let (chunk, mailbox) = (try reader.id(ChunkID.self), try reader.id(MailboxID.self))
        guard let source = Source(rawValue: try reader.integer()), let relay = RelayPace(rawValue: try reader.integer())
        else { throw .outOfRange("source of a chunk") }
        self.init(chunk: chunk, mailbox: mailbox, source: source, relay: relay)
    }
}

/// An owner's response to a `ChunkRequest`, other than the chunk itself.
package enum ChunkDirections: Sendable, Equatable {
    /// This process does not offer the chunk to that holder.
    case unknown
    case relay
    /// They have it, or are fetching it; the best first.
    case holders([NodeID])

    package static let holdersMax = 8

    func write(to writer: inout WireWriter) {
        switch self {
        case .unknown: writer.put(UInt8(0))
        case .relay: writer.put(UInt8(1))
        case .holders(let nodes):
            writer.put(UInt8(2))
            writer.put(UInt8(min(nodes.count, Self.holdersMax)))
            for node in nodes.prefix(Self.holdersMax) { writer.put(node) }
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        switch try reader.integer(UInt8.self) {
        case 0: self = .unknown
        case 1: self = .relay
        case 2:
            let count = Int(try reader.integer(UInt8.self))
            guard count <= Self.holdersMax else { throw .outOfRange("\(count) holders") }
            var nodes: [NodeID] = []
            for _ in 0..<count { nodes.append(try reader.id()) }
            self = .holders(nodes)
        default: throw .outOfRange("directions")
        }
    }
}
