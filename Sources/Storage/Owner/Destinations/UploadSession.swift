import QuloudCore
import QuloudRuntime
import Synchronization

extension DestinationClient {
    /// - Parameters:
    ///   - local: the way to an own store or an export's disk; nil for the network.
    ///   - limits: apply each time that a chunk crosses the internet line.
    package func upload(_ mailbox: MailboxID, over local: (any HolderChannel)?, limits: [RateLimit]) -> UploadSession {
        UploadSession(self, mailbox, local: local, limits: limits)
    }
}

/// The way that one upload takes: to a holder in this process, or to members and strangers. It waits for a broker that
/// is away.
package final class UploadSession: Sendable {
    private let client: DestinationClient
    private let mailbox: MailboxID
    private let limits: [RateLimit]
    private let isLocal: Bool
    /// nil on a node that is not in a network.
    private let channel: (any HolderChannel)?
    /// The strangers' account, once something was offered there.
    private let account = Latest<BrokerChannel?>(nil)
    private let offered = Mutex<Set<ChunkID>>([])
    private let offersUnderWay = Latest(0)

    fileprivate init(
        _ client: DestinationClient, _ mailbox: MailboxID, local: (any HolderChannel)?, limits: [RateLimit]
    ) {
        self.client = client
        self.mailbox = mailbox
        self.limits = limits
        isLocal = local != nil
        channel = local ?? (client.settings.isAlone ? nil : client.members)
    }

    /// A chunk is on its way over a link, so its holder cannot have confirmed it yet.
    package var isUploading: Bool { !isLocal && client.network.links?.isUploading == true }

    /// The same, or an offer crosses the internet line or waits for a rate limit. Not one that waits for the broker.
    package var isSending: Bool {
        isUploading || offersUnderWay.value > 0 && !limits.isEmpty && (isLocal || !client.network.watch.isInTrouble)
    }

    /// For how long an interruption of the way to peers is waited out.
    var patience: Duration { client.brokerPatience }

    /// Why nothing gets through to peers now, if that is not their fault.
    var obstacle: FabricError? {
        client.network.watch.isAway ? FabricError(.unreachable, "the broker is unreachable") : nil
    }

    /// Rises when tickets may have been lost: the broker was away, or a link broke before its holder had the chunks.
    package var disruptions: Int {
        isLocal ? 0 : client.network.watch.mended + (client.network.links?.interruptions ?? 0)
    }

    package func open() async throws(FabricError) {
        try client.refuseUpload()
        try await patiently { () throws(FabricError) in try await channel?.open(mailbox, limits: limits) }
    }

    /// As `HolderChannel.offer`. Offers in lanes reach no stranger.
    @discardableResult
    package func offer(_ offers: [Offer]) async throws(FabricError) -> Set<ChunkID> {
        try client.refuseUpload()
        guard let channel else { throw DestinationClient.noNetwork }
        offersUnderWay.update { $0 += 1 }
        defer { offersUnderWay.update { $0 -= 1 } }
        let chunks = offers.chunks.map(\.id)
        offered.withLock { $0.formUnion(chunks) }
        let strangers = isLocal || client.settings.strangers?.account == nil ? nil : client.settings.strangers
        let parts = Dictionary(grouping: offers) { offer in offer.holder.flatMap { strangers?.isListed($0) } == true }
        var lost: Set<ChunkID> = []
        if let own = parts[false] {
            @Sendable func send() async throws(FabricError) -> Set<ChunkID> {
                try await channel.offer(own, in: mailbox)
            }
            lost = try await isLocal ? send() : client.wait.uploading(probing: client.network.broker, send)
        }
        if let foreign = parts[true], let strangers { lost.formUnion(await offer(foreign, to: strangers)) }
        // An offer that was repeated has brought back what was withdrawn meanwhile.
        let stale = offered.withLock { offered in chunks.filter { !offered.contains($0) } }
        if !stale.isEmpty { await withdraw(stale) }
        return lost
    }

    package func receipts(limit: Int, wait: Duration) async throws(FabricError) -> [[UInt8]] {
        guard let channel else {
            try? await client.time.sleep(for: wait)
            return []
        }
        let account = account.value
        let wait = account == nil ? wait : wait / 2
        let own = try await patiently { () throws(FabricError) in
            try await channel.receipts(in: mailbox, limit: limit, wait: wait)
        }
        guard let account, own.count < limit else { return own }
        let foreign = await client.settings.strangers?.attempt { () throws(FabricError) in
            try await account.receipts(in: mailbox, limit: limit - own.count, wait: wait)
        }
        return own + (foreign ?? [])
    }

    package func withdraw(_ chunks: [ChunkID]) async {
        offered.withLock { $0.subtract(chunks) }
        await channel?.withdraw(chunks, in: mailbox)
        await account.value?.withdraw(chunks, in: mailbox)
    }

    package func close() async {
        await channel?.close(mailbox)
        await account.value?.close(mailbox)
    }

    private func offer(_ offers: [Offer], to strangers: Strangers) async -> Set<ChunkID> {
        guard let channel = strangers.account else { return [] }
        account.set(channel)
        let lost = await strangers.attempt { () throws(FabricError) in
            try await channel.open(mailbox, limits: limits)
            return try await channel.offer(offers, in: mailbox)
        }
        return lost ?? []
    }

    private func patiently<Value: Sendable>(_ work: @Sendable () async throws(FabricError) -> Value)
        async throws(FabricError) -> Value
    {
        try await isLocal || channel == nil ? work() : client.wait.retrying(work)
    }
}
