import QuloudCore
import QuloudServices

/// A command that has the node perform one operation, and prints its report.
struct OperationCommand<Wanted: Operation>: Command {
    private let operation: Wanted
    private let show: @Sendable (Wanted.Report, Session) throws -> Void

    /// For a report that is printed even with `--quiet`.
    init(_ operation: Wanted, result text: @escaping @Sendable (Wanted.Report) -> String) {
        self.operation = operation
        show = { report, session in session.output.result(report, text: text(report)) }
    }

    /// For work that `--quiet` mentions only if it fell short.
    init(
        _ operation: Wanted, outcome text: @escaping @Sendable (Wanted.Report) -> String,
        shortfall: @escaping @Sendable (Wanted.Report) -> Failure? = { _ in nil }
    ) {
        self.operation = operation
        show = { report, session in try session.conclude(report, text: text(report), shortfall(report)) }
    }

    /// - Parameter note: takes the place of an empty list.
    init<Item: Encodable & Sendable>(
        _ operation: Wanted, list text: @escaping @Sendable ([Item]) -> String, orNote note: String? = nil
    ) where Wanted.Report == [Item] {
        self.operation = operation
        show = { items, session in
            if items.isEmpty, let note { return session.output.note(note) }
            session.output.list(items, text: text(items))
        }
    }

    static func == (left: Self, right: Self) -> Bool { left.operation == right.operation }

    func run(_ session: Session) async throws {
        let report = try await session.perform(operation)
        try show(report, session)
    }
}
