import QuloudCore

/// The network of a node that has only own stores: nobody is there.
package struct EmptyNetwork: OwnerFabric {
    private let time: any TimeSource
    private static let nobody = FabricError(.nobody, "this node is not in a network")

    package init(time: any TimeSource) { self.time = time }

    package func open(_ mailbox: MailboxID) {}
    package func close(_ mailbox: MailboxID) {}
    package func has(_ chunk: ChunkID, in mailbox: MailboxID) -> Bool { false }
    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) {}
    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) {}
    package func brokerTime() -> Timestamp { time.now }

    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) throws(FabricError) {
        throw Self.nobody
    }

    package func publish(_ tickets: [Ticket]) throws(FabricError) { throw Self.nobody }

    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async -> [Delivery] {
        try? await time.sleep(for: wait)
        return []
    }

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) throws(FabricError) -> Answer { throw Self.nobody }

    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) -> [Answer] { [] }
}
