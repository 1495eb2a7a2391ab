import QuloudCore
import QuloudOwner

/// A backup commits its catalog head here first, and hands it out a moment later. In between, nothing could be recovered
/// from any destination by the catalog's account, so status waits for that moment to pass instead of raising an alarm.
extension OwnerService {
    private static let headPatience: Duration = .seconds(15)

    /// - Parameter unreachable: see `recoverability(without:)`.
    package func status(without unreachable: Set<NodeID> = []) async throws -> OwnerStatus {
        let end = context.time.uptime + Self.headPatience
        while true {
            let head = try await context.catalog.head()
            let isPatient = context.time.uptime < end
            if isPatient, let head, try await isBeingHandedOut(head) {
                try await context.time.sleep(for: .milliseconds(200))
                continue
            }
            let status = try await gatherStatus(without: unreachable)
            guard isPatient, try await context.catalog.head()?.sequence != head?.sequence else { return status }
        }
    }

    private func isBeingHandedOut(_ head: HeadRecord) async throws -> Bool {
        guard board.work.contains(where: { $0.kind == .backup }) || sets.all.contains(where: sets.isRunning),
            let issued = try? CatalogHead.verified(head.bytes).issued,
            issued.isWithin(Self.headPatience, before: context.time.now)
        else { return false }
        // Peers get it after the stores, and are noted together.
        guard try await context.holdingNodes().isEmpty else { return try await context.catalog.headKeepers().isEmpty }
        return try await context.storesWithNewestHead().isEmpty
    }
}
