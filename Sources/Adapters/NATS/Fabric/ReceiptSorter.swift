import QuloudCore
import QuloudSystem
import Synchronization

/// Receipts for all mailboxes of an owner come by one consumer: whoever waits for some takes what there is, and puts what is for others
/// where they find it. Nobody waits for what comes to mailboxes that are not open: it is let go.
final class ReceiptSorter: Sendable {
    private struct State {
        var boxes: [MailboxID: NATSMailbox] = [:]
        var isReading = false
    }
    private let state = Mutex(State())
    private let link: FabricLink
    private let consumer: FabricConsumer
    /// How soon somebody else reads on when the one who does has what it wants.
    private static let turn: Duration = .milliseconds(50)
    private static let batch = 128

    init(_ member: NodeID, _ link: FabricLink) {
        self.link = link
        consumer = FabricConsumers.receipts(member, wait: link.settings.receiptWait)
    }

    func open(_ mailbox: MailboxID) async throws(FabricError) {
        try await link.repairing(consumer) { () throws(NATSError) in }
        let box = NATSMailbox(countMax: 4096, bytesMax: 256 << 20, sweeper: link.connection.core.sweeper)
        state.withLock { if $0.boxes[mailbox] == nil { $0.boxes[mailbox] = box } }
    }

    /// - Parameter isPurged: the broker has forgotten what came to it.
    func close(_ mailbox: MailboxID, isPurged: Bool) async {
        state.withLock { $0.boxes.removeValue(forKey: mailbox) }?.finish(nil)
        while !isPurged, let taken = try? await link.take(consumer, limit: Self.batch, wait: .zero), !taken.isEmpty {
            await sort(taken)
        }
    }

    func take(
        from mailbox: MailboxID, limit: Int, wait: Duration
    ) async throws(FabricError) -> [NATSMessage] {
        let deadline = ContinuousClock.now + wait
        guard limit > 0 else { return [] }
        while true {
            guard let box = state.withLock({ $0.boxes[mailbox] }) else { return [] }
            let there = try await gather(box, limit)
            guard there.isEmpty else { return there }
            let rest = max(.zero, deadline - .now)
            if state.withLock({ begin(&$0) }) {
                defer { state.withLock { $0.isReading = false } }
                let taken = try await link.take(consumer, limit: Self.batch, wait: rest)
                await sort(taken)
                let mine = try await gather(box, limit)
                if !mine.isEmpty { return mine }
            } else if let first = try await next(in: box, until: min(deadline, .now + Self.turn)) {
                return [first] + (try await gather(box, limit - 1))
            }
            guard deadline > .now else { return [] }
        }
    }

    private func begin(_ state: inout State) -> Bool {
        guard !state.isReading else { return false }
        state.isReading = true
        return true
    }

    /// What is there already.
    private func gather(_ box: NATSMailbox, _ limit: Int) async throws(FabricError) -> [NATSMessage] {
        var messages: [NATSMessage] = []
        while messages.count < limit, let message = try await next(in: box, until: .now) { messages.append(message) }
        return messages
    }

    private func next(
        in box: NATSMailbox, until deadline: ContinuousClock.Instant
    ) async throws(FabricError) -> NATSMessage? {
        do throws(NATSError) { return try await box.next(until: deadline) } catch { throw FabricError(error) }
    }

    private func sort(_ messages: [NATSMessage]) async {
        var strays: [String] = []
        for message in messages {
            let box = FabricSubjects.mailbox(of: message.subject).flatMap { name in state.withLock { $0.boxes[name] } }
            if let box { _ = box.push(message) } else if let token = message.reply { strays.append(token) }
        }
        try? await forAll(strays) { [link] token async throws(FabricError) in try await link.confirm(token) }
    }
}
