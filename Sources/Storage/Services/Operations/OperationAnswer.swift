import QuloudCore

/// One line of what comes back: any number of events, then one of the others.
package enum OperationAnswer<Report: Codable & Sendable & Equatable>: Codable, Sendable, Equatable {
    case event(OperationEvent)
    case done(Report)
    case failed(Failure)
}
