import QuloudCore
import QuloudHolder
import QuloudOwner
import QuloudRuntime
import QuloudServices
import Synchronization

package struct SharingExtension: NodeExtension, TrustWatcher {
    package static let component = ComponentName.sharing
    package static let operations: [any Operation.Type] = [
        ShareRequest.self, SharesRequest.self, EndShareRequest.self, OpenShareRequest.self, ContactRequest.self,
        TrustVaultRequest.self, EntitleRequest.self, EndEntitlementRequest.self, KeyRequestsRequest.self,
        VetoRequest.self, KeyReleasesRequest.self, AskForVaultRequest.self, OpenVaultRequest.self,
        SilentTrusteesRequest.self,
    ]

    let trusts = TrustWatch()
    package let trustee: Trustee?
    /// The age from which status recommends new keys for a vault; zero for never.
    package var rotateAfter = Duration.zero

    /// - Parameter trustee: `nil` for a node that keeps no parts of other owners' keys.
    package init(trustee: Trustee? = nil) { self.trustee = trustee }

    /// Starts from the confirmations of an earlier process, by vault, and passes every change to `save`.
    package func resume(
        _ confirmations: [String: TrusteeConfirmation],
        saving save: @escaping @Sendable ([String: TrusteeConfirmation]) -> Void
    ) {
        trusts.resume(confirmations, saving: save)
    }

    package var requestHandlers: [QuestionKind: RequestHandler] {
        let handler: RequestHandler = { [trustee] question, _, holder in
            guard let holder else { return nil }
            return try await ActAsTrustee(holder, trustee).answer(question)
        }
        return [.trust: handler]
    }

    /// Whenever the history went on, so that readers see what is new; and often enough to say no in time.
    package func periodicTasks(of owner: OwnerService) -> [PeriodicTask] {
        let context = owner.context
        let lastRound = Mutex<(head: UInt64, at: Duration)?>(nil)
        let tending = PeriodicTask(
            "looking after trustees", title: "the update of trustees", after: .seconds(45), every: .seconds(15)
        ) { _ in
            guard try await !context.catalog.trustedVaults().isEmpty else { return }
            let delays = try await context.catalog.entitlements().map(\.entitlement.delay).filter { $0 > .zero }
            let pause = min(.seconds(600), (delays.min() ?? .seconds(600)) / 4)
            let head = try await context.catalog.head()?.sequence ?? 0
            if let last = lastRound.withLock({ $0 }), last.head == head, context.time.uptime - last.at < pause {
                return
            }
            try await TrustService(owner).tendTrusts()
            let newest = try await context.catalog.head()?.sequence ?? 0
            lastRound.withLock { $0 = (newest, context.time.uptime) }
        }
        return [tending]
    }

    package func add(to status: inout OwnerStatus, of owner: OwnerService) async throws {
        status.keyRequests = trusts.requests.map { KeyRequestReport($0) }
        status.keyDisclosures = try await TrustService(owner).keyDisclosures()
        guard rotateAfter > .zero, !owner.context.settings.readsOnly else { return }
        let ring = try await owner.context.vaults.all()
        let old = ring.names.compactMap(ring.current).filter {
            !$0.begunAt.isWithin(rotateAfter, before: owner.context.time.now)
        }
        status.oldKeys = old.isEmpty ? nil : old.map { OldKey(vault: $0.name, since: $0.begunAt.milliseconds) }
    }

    package func add(to facts: inout ExtensionFacts, of owner: OwnerService) async throws {
        facts.keys = try await TrustService(owner).keyAccess(without: facts.lost)
    }

    package func handle(_ event: OwnerEvent, of owner: OwnerService) async throws {
        switch event {
        case .headPublished:
            for share in try await owner.context.catalog.shares() {
                try await ShareHeads(owner.context).spread(share.record)
            }
        case .rootChanged: try await TrustService(owner).forgetTrustees()
        case .backedUpWithoutDaemon: try await TrustService(owner).tendTrusts()
        case .setsDrilled, .filesRemoved: break
        }
    }
}
