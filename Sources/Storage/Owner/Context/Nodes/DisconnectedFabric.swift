import QuloudCore

/// Stands in where a command needs no broker: everything that would need one says so.
package struct DisconnectedFabric: OwnerFabric {
    package init() {}

    private func refuse() -> FabricError { FabricError(.unsuitable, "not connected to a broker") }

    package func open(_ mailbox: MailboxID) async throws(FabricError) { throw refuse() }
    package func close(_ mailbox: MailboxID) async {}
    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        throw refuse()
    }
    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool { throw refuse() }
    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async {}
    package func publish(_ tickets: [Ticket]) async throws(FabricError) { throw refuse() }
    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        throw refuse()
    }
    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) { throw refuse() }
    package func brokerTime() async throws(FabricError) -> Timestamp { throw refuse() }
    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer { throw refuse() }
    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] { throw refuse() }
}
