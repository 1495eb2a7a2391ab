import QuloudCore
import QuloudOwner

/// A new catalog head is committed here first, and handed out a moment later. In between, nothing could be recovered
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

    /// For the report of some work, which must not call a store behind because other work is just writing history.
    func storeStatusesAfterWork() async throws -> [StoreStatus]? {
        // A store that failed during the work is being opened again, and only that finds the cause.
        let isOpening = context.stores.all.contains { $0.status.reachability.value == .opening }
        if isOpening { await context.stores.lookAgain.value() }
        let end = context.time.uptime + Self.headPatience
        while true {
            let wasWriting = isWritingHistory
            let head = try await context.catalog.head()?.sequence
            guard let statuses = try await storeStatuses() else { return nil }
            let hasChanged = try await context.catalog.head()?.sequence != head
            let isBehind = statuses.contains { !$0.isCurrent && !$0.isAway && !$0.isReadOnly && $0.problem == nil }
            guard isBehind, wasWriting || isWritingHistory || hasChanged, context.time.uptime < end else {
                return statuses
            }
            try await context.time.sleep(for: .milliseconds(200))
        }
    }

    private var isWritingHistory: Bool { !turnstile.subjects(of: .history).isEmpty }

    private func isBeingHandedOut(_ head: HeadRecord) async throws -> Bool {
        let isBackingUp = board.work.contains { $0.kind == .backup } || sets.all.contains(where: sets.isRunning)
        guard isBackingUp || isWritingHistory,
            let issued = try? CatalogHead.verified(head.bytes).issued,
            issued.isWithin(Self.headPatience, before: context.time.now)
        else { return false }
        // Peers get it after the stores, and are noted together.
        guard try await context.holdingNodes().isEmpty else { return try await context.catalog.headKeepers().isEmpty }
        return try await context.storesWithNewestHead().isEmpty
    }
}
