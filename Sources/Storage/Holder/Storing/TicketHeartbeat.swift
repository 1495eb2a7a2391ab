import QuloudCore

/// Says now and then that a node is still at work on its tickets: however slow its link or its disk is, nobody else is to get them
/// meanwhile. Those of a node that is gone come to others soon.
struct TicketHeartbeat: Sendable {
    private static let pause: Duration = .seconds(5)
    private let beating: Task<Void, Never>

    init(for deliveries: [Delivery], in context: HolderContext) {
        beating = Task {
            while (try? await context.time.sleep(for: Self.pause)) != nil {
                try? await context.fabric.settle(deliveries, .working)
            }
        }
    }

    /// Returns when nothing more is said: it would put off what is handed back.
    func end() async {
        beating.cancel()
        await beating.value
    }
}
