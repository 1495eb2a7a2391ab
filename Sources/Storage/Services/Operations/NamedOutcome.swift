/// The report of an operation, or an error that keeps its name on the way from the daemon to the command.
package enum NamedOutcome<Report, Named>: Codable, Sendable, Equatable
where Report: Codable & Sendable & Equatable, Named: Error & Codable & Equatable {
    case done(Report)
    case failed(Named)

    package init(_ work: () async throws -> Report) async throws {
        do {
            self = .done(try await work())
        } catch let error as Named {
            self = .failed(error)
        }
    }

    package func get() throws(Named) -> Report {
        switch self {
        case .done(let report): return report
        case .failed(let error): throw error
        }
    }
}
