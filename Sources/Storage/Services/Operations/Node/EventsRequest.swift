/// `quloud events`: what happened at this node.
package struct EventsRequest: Operation {
    package static let name = "events"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    /// How many at most.
    package var limit: Int
    /// Only what came after the event with this number.
    package var after: Int64

    package init(limit: Int = 100, after: Int64 = 0) { (self.limit, self.after) = (limit, after) }

    /// The newest first.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [JournalEvent] {
        node.journal.newest(limit, after: after)
    }
}
