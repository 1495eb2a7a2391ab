/// A request to one node.
package protocol Asking: Sendable {
    /// `request` makes the message for the address that the answer is to come to. Others on the fabric may answer as
    /// well: whatever `accept` gives `nil` for is passed over, and the wait goes on until time is up. The memory that it
    /// is given is valid only during the call. Throws `.timeout` and `.nobody` for the node, and only when the broker was
    /// at work to the end.
    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer
}

/// What only a broker can do for an owner.
package protocol Broadcast: Sendable {
    /// Asks every node and returns what came within `patience` and was accepted, at most `limit` answers.
    func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer]
    /// The broker's time, from a message that it stored and gave back: whoever gets it knows that the broker works. Leaves
    /// nothing behind for long.
    func brokerTime() async throws(FabricError) -> Timestamp
}

/// A way from an owner to holders: over the broker, over links, or within the process.
///
/// Nothing on it is durable, and only signed receipts count. Every call is safe to cancel and to repeat. Every call ends
/// in time, which is longer for a line or a disk that is slow but advances.
package protocol HolderChannel: Asking {
    /// Begins an upload, whose receipts come to `mailbox`.
    /// - Parameter limits: apply each time that a chunk crosses the internet line.
    func open(_ mailbox: MailboxID, limits: [RateLimit]) async throws(FabricError)
    /// Puts the chunks where their holders can fetch them, and then sends the tickets.
    /// - Returns: the chunks of earlier offers that had been lost on the way.
    func offer(_ offers: [Offer], in mailbox: MailboxID) async throws(FabricError) -> Set<ChunkID>
    /// Waits up to `wait` for a message from a holder, and returns at most `limit`. One may come more than once.
    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [[UInt8]]
    /// Lets go of chunks that no holder needs any more. Unknown ones are ignored.
    func withdraw(_ chunks: [ChunkID], in mailbox: MailboxID) async
    /// Ends the upload. Late receipts are dropped.
    func close(_ mailbox: MailboxID) async
}

/// An instalment as it is offered: its ticket, and what a channel has to know of the requests in it.
package struct Offer: Sendable {
    package struct Chunk: Sendable {
        package let id: ChunkID
        package let sealed: [UInt8]
        /// Holders that had it before this upload, as far as the ticket tells.
        package let earlier: [NodeID]
        /// Nobody could use it, so what the broker has under its id may be something else.
        package let isDoubtful: Bool
        /// This process has just computed the id from these bytes, so a holder in it need not do so again.
        package let isHashed: Bool

        package init(
            _ id: ChunkID, sealed: [UInt8], earlier: [NodeID] = [], isDoubtful: Bool = false, isHashed: Bool = false
        ) {
            self.id = id
            self.sealed = sealed
            self.earlier = earlier
            self.isDoubtful = isDoubtful
            self.isHashed = isHashed
        }
    }

    package let ticket: Ticket
    package let chunks: [Chunk]

    package init(_ ticket: Ticket, chunks: [Chunk]) {
        self.ticket = ticket
        self.chunks = chunks
    }

    /// nil in a lane, where any holder may take it.
    package var holder: NodeID? { if case .node(let node) = ticket.address { node } else { nil } }
}

extension Sequence<Offer> {
    /// Each chunk once, in the order of the offers.
    package var chunks: [Offer.Chunk] {
        var seen: Set<ChunkID> = []
        return flatMap(\.chunks).filter { seen.insert($0.id).inserted }
    }
}
