import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

/// A member who hears every ticket, and may publish tickets: has the same chunks kept under keys of its own, with the receipts
/// sent to the owner's mailbox, in the place of the owner's order or beside it; and forwards the owner's orders to other queues.
final class Thief: Sendable {
    private enum Deed: String, CaseIterable {
        case swap = "ticket swapped for a stranger's"
        case order = "chunk ordered by a stranger"
        case forward = "ticket forwarded"
    }

    static let deeds = Deed.allCases.map(\.rawValue)

    private let world: World
    private let keys: OwnerKeys
    private let connection: SimulatedConnection
    /// Its own tickets, which it hears as well.
    private let own = Mutex<Set<[UInt8]>>([])

    init(in world: World) throws {
        self.world = world
        keys = try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 201, count: 32)))
        connection = world.fabric.owner()
        world.overhear { [weak self] in self?.hears($0) }
    }

    private func hears(_ crossing: Crossing) {
        guard crossing.kind == .ticket, !world.isQuiet, let address = crossing.address,
            !own.withLock({ $0.contains(crossing.bytes) }), let request = try? StoreRequest.verified(crossing.bytes),
            let plan = world.plot({ draw in
                draw.chance(0.3) ? (draw.one(of: Deed.allCases), draw.milliseconds(0...400)) : nil
            }),
            let deed = plan.0
        else { return }
        _ = world.spawn { [self] in
            try? await world.scheduler.sleep(for: plan.1)
            await commit(deed, request, crossing.bytes, at: address)
        }
    }

    private func commit(_ deed: Deed, _ request: StoreRequest, _ ticket: [UInt8], at address: TicketAddress) async {
        let place =
            deed == .swap
            ? address
            : world.plot { draw in draw.one(of: world.holders.map { TicketAddress.node($0.id) } + [.lane(request.slot)])
            }
        guard let place, let bytes = deed == .forward ? ticket : stolen(request, at: place) else { return }
        own.withLock { _ = $0.insert(bytes) }
        world.tally.fault(deed.rawValue)
        try? await connection.publish([Ticket(address: place, chunk: request.chunk, request: bytes)])
    }

    /// The same order, as this member's own.
    private func stolen(_ request: StoreRequest, at place: TicketAddress) -> [UInt8]? {
        guard let claim = try? keys.ownership.keys(of: request.chunk),
            let retrieval = try? keys.own.retrievalKeys(of: request.chunk)
        else { return nil }
        world.oracle.isTakenByStranger(request.chunk, under: claim.publicPoint, by: world.holders.map(\.keys))
        let node: NodeID? = if case .node(let node) = place { node } else { nil }
        let order = StoreRequest(
            chunk: request.chunk, node: node, size: request.size, slot: request.slot,
            lease: request.lease, guardFor: request.guardFor, retrievalKey: retrieval.publicPoint,
            ownershipKey: claim.publicPoint, mailbox: request.mailbox, excluded: request.excluded,
            issued: request.issued, expires: request.expires)
        return try? order.signed(with: claim, entropy: world.freshEntropy())
    }
}
