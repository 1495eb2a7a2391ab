import QuloudCore

/// One line of what comes back: any number of events, then one of the others.
package enum OperationAnswer<Report: Codable & Sendable & Equatable>: Codable, Sendable, Equatable {
    case event(OperationEvent)
    case done(Report)
    /// A report without the entries of its long lists, which follow in batches.
    case outline(Report)
    case failed(Failure)
}
