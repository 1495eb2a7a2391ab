import QuloudCore

/// Gives members the time to reconnect before a recovery concludes anything from their absence.
///
/// They follow a restarted broker some seconds later, and a command that has just started cannot tell that it was
/// restarted. Each member is waited for once, and only if the recovery has fallen short without it.
package struct ReconnectWait: Sendable {
    private let context: OwnerContext
    private let observer: Observer
    private var waitedFor: Set<NodeID> = []
    private static let pause: Duration = .seconds(1)

    package init(_ context: OwnerContext, observer: @escaping Observer) {
        self.context = context
        self.observer = observer
    }

    /// Whether another attempt is worth it after one that failed.
    package mutating func helps(after error: RecoverError, among members: Set<NodeID>) async throws -> Bool {
        switch error {
        case .noHead, .unreadable: try await anyConnects(of: members)
        // Holders that are connected and silent have had their time.
        case .unanswered(let silence): try await silence.present.isEmpty ? anyConnects(of: members) : false
        case .storesUnread, .foreign, .replaced: false
        }
    }

    /// The same after one that lacks chunks, replicas or a member's answer.
    package mutating func helps(after result: RecoverResult) async throws -> Bool {
        let absent = result.offline.union(result.late)
        guard let record = try await context.catalog.recovery(),
            record.entries.contains(where: { $0.source.kind == .member })
        else { return try await anyConnects(of: absent) }
        // The history names its holders, so no other member can have anything.
        let holders = record.entries.filter { $0.state != .givenUp }.map(\.source.id)
        return try await anyConnects(of: absent.intersection(holders))
    }

    private mutating func anyConnects(of members: Set<NodeID>) async throws -> Bool {
        let wanted = members.subtracting(waitedFor)
        guard !wanted.isEmpty, context.settings.hasBroker else { return false }
        waitedFor.formUnion(wanted)
        let end = context.time.uptime + RecoveryWait.reconnectTime
        var absent = await unconnected(of: wanted)
        if !absent.isEmpty {
            let text =
                "waiting up to \(RecoveryWait.reconnectTime.components.seconds) seconds for "
                + "\(Wording.count(absent.count, "member")) that may be reconnecting"
            observer(.note(Note(.workWaits, text)))
        }
        while !absent.isEmpty, context.time.uptime < end {
            try await context.time.sleep(for: Self.pause)
            absent = await unconnected(of: absent)
        }
        return absent != wanted
    }

    private func unconnected(of nodes: Set<NodeID>) async -> Set<NodeID> {
        nodes.subtracting(await Greeting(context).ask(nodes.sorted()).keys)
    }
}
