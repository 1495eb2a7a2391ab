import QuloudCore
import QuloudCrypto

/// Signs the store requests of a run, and puts those for one holder into instalments.
struct TicketWriter: Sendable {
    /// One chunk that is asked of one address.
    struct Call: Sendable {
        let order: Placer.Order
        let claim: ClaimKeys
        let retrievalKey: Point
        let address: TicketAddress
        let slot: Int
        /// False once instalments have gone unanswered: the holder may have gone back to an older version.
        let mayShare: Bool
        /// As in `Offer.Chunk`.
        let isDoubtful: Bool
    }

    let context: OwnerContext
    let target: UploadTarget
    let mailbox: MailboxID

    func offers(for calls: [Call]) async throws -> [Offer] {
        let profiles = try await context.profiles()
        var offers: [Offer] = []
        var shared: [NodeID: [Call]] = [:]
        for call in calls {
            // An older holder drops what it cannot parse, and any holder may read a lane.
            if case .node(let node) = call.address, call.mayShare, profiles[node]?.has(.packs) == true {
                shared[node, default: []].append(call)
            } else {
                offers.append(try offer([call]))
            }
        }
        for (_, own) in shared.sorted(by: { $0.key < $1.key }) {
            offers += try Self.instalments(of: own, bytesMax: target.settings.placement.instalmentBytes).map(offer)
        }
        return offers
    }

    /// An instalment ends with the chunk that brings it to `bytesMax`.
    private static func instalments(of calls: [Call], bytesMax: Int) -> [[Call]] {
        var instalments: [[Call]] = [[]]
        var bytes = 0
        for call in calls {
            if bytes >= bytesMax || instalments[instalments.count - 1].count == Instalment.requestsMax {
                instalments.append([])
                bytes = 0
            }
            instalments[instalments.count - 1].append(call)
            bytes += call.order.sealed.count
        }
        return instalments
    }

    /// In order of id, so that the holder does not learn a file's sequence of sizes.
    private func offer(_ calls: [Call]) throws -> Offer {
        let calls = calls.sorted { $0.order.chunk.id < $1.order.chunk.id }
        let requests = try calls.map { try request($0).signed(with: $0.claim, entropy: context.entropy) }
        let ids = calls.map(\.order.chunk.id)
        let name = calls.count > 1 ? ChunkID(SHA256.hash(ids.flatMap(\.value.bytes))) : ids[0]
        let message = calls.count > 1 ? Instalment(requests).encoded : requests[0]
        guard !message.isEmpty, !requests.contains(where: \.isEmpty) else { throw FabricError.oversizedRequest }
        return Offer(Ticket(address: calls[0].address, chunk: name, request: message), chunks: calls.map(chunk))
    }

    private func chunk(_ call: Call) -> Offer.Chunk {
        let order = call.order
        // The nodes that a piece must avoid hold other pieces.
        let earlier = order.group == StoreRequest.noGroup ? order.excluded.sorted().prefix(Limits.excludedMax) : []
        return Offer.Chunk(
            order.chunk.id, sealed: order.sealed, earlier: Array(earlier), isDoubtful: call.isDoubtful,
            isHashed: order.isHashed)
    }

    private func request(_ call: Call) -> StoreRequest {
        let now = context.time.now
        let order = call.order
        let node: NodeID? = if case .node(let node) = call.address { node } else { nil }
        // A stranger must not learn the ids of the other holders.
        let excluded = node.map(context.kind)?.isTrusted == false ? [] : order.excluded
        return StoreRequest(
            chunk: order.chunk.id, node: node, size: order.sealed.count, slot: call.slot,
            lease: target.settings.lease, guardFor: target.settings.guardFor, retrievalKey: call.retrievalKey,
            ownershipKey: call.claim.publicPoint, mailbox: mailbox, group: order.group,
            excluded: Array(excluded.sorted().prefix(Limits.excludedMax)), issued: now,
            expires: now.advanced(by: .seconds(900)))
    }
}
