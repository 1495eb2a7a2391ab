import QuloudCore

/// A holder's request for several chunks that it has tickets for, all from the owner itself.
package struct StreamRequest: Sendable, Equatable {
    package static let chunksMax = Instalment.requestsMax

    package let mailbox: MailboxID
    package let chunks: [ChunkID]

    /// - Parameter chunks: one to `chunksMax` different ones.
    package init(mailbox: MailboxID, chunks: [ChunkID]) { (self.mailbox, self.chunks) = (mailbox, chunks) }

    /// Each chunk, with the id of its response if the request has this id.
    package func responses(to id: UInt32) -> [(chunk: ChunkID, id: UInt32)] {
        chunks.enumerated().map { ($1, id &+ 1 &+ UInt32($0)) }
    }

    func write(to writer: inout WireWriter) {
        writer.put(mailbox)
        writer.put(chunks.count, as: UInt8.self, atMost: Self.chunksMax)
        for chunk in chunks { writer.put(chunk) }
    }

    init(from reader: inout WireReader) throws(WireError) {
        let mailbox = try reader.id(MailboxID.self)
        let count = Int(try reader.integer(UInt8.self))
        guard (1...Self.chunksMax).contains(count) else { throw .outOfRange("stream of \(count) chunks") }
        var chunks: [ChunkID] = []
        for _ in 0..<count { chunks.append(try reader.id()) }
        guard Set(chunks).count == count else { throw .outOfRange("chunk that a stream repeats") }
        self.init(mailbox: mailbox, chunks: chunks)
    }
}

/// Something that a process does on a link only once it has said so, because older ones would stay silent.
package enum LinkFeature: String, Sendable {
    /// It responds to a `StreamRequest`.
    case stream
}
