import QuloudCore
import QuloudMembership
import QuloudOwner

/// Waits for holders that are started one after the other.
struct HolderWait: Sendable {
    private let context: OwnerContext
    private let friends: FriendBook
    private let end: Duration
    private let emit: Emit
    private static let pause: Duration = .seconds(3)
    /// When the last attempt began.
    private var here: Set<NodeID> = []
    private var retryAfter: Duration = .seconds(10)

    init(_ context: OwnerContext, _ friends: FriendBook, for seconds: Double, emit: @escaping Emit) {
        self.context = context
        self.friends = friends
        self.emit = emit
        end = context.time.uptime + .seconds(min(max(seconds, 0), 86_400))
    }

    mutating func lookAround() async throws {
        guard context.time.uptime < end else { return }
        here = Set(try await Discovery(context).holders().map(\.node))
    }

    /// After an attempt that failed. A holder that is here may only have been slow, so it is asked again at growing intervals.
    mutating func untilWorthRetrying() async throws -> Bool {
        guard !here.isEmpty else { return try await untilAnotherCame() }
        defer { retryAfter *= 2 }
        return try await untilAnotherCame(orUntil: context.time.uptime + retryAfter)
    }

    /// False when the time is over and nobody came since the last look around.
    func untilAnotherCame(orUntil retry: Duration? = nil) async throws -> Bool {
        guard context.time.uptime < end else { return false }
        switch here.count {
        case 0: tell("no holder is online yet; waiting")
        case 1: tell("1 holder is online; waiting for more")
        default: tell("\(here.count) holders are online; waiting for more")
        }
        while context.time.uptime < end {
            if let retry, context.time.uptime >= retry { return true }
            let new = try await Discovery(context).holders().filter { !here.contains($0.node) }
            guard new.isEmpty else {
                for holder in new {
                    let label = holder.label.isEmpty ? holder.node.short : holder.label
                    tell("\(friends.name(of: holder.node) ?? "holder \(label)") is now online")
                }
                return true
            }
            try await context.time.sleep(for: Self.pause)
        }
        return false
    }

    private func tell(_ text: String) { emit(.note(NoteReport(isWarning: false, isNews: true, text: text))) }
}
