import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudServices
import QuloudSystem

extension Session {
    /// Has the node of this machine carry `operation` out, and shows progress and notes meanwhile.
    ///
    /// - Parameter entries: Takes the parts of a listing as they come.
    /// - Throws: `Failure`, or what is wrong with the configuration.
    func perform<Wanted: Operation>(
        _ operation: Wanted, entries: @escaping @Sendable ([EntryReport]) -> Void = { _ in }
    ) async throws -> Wanted.Report {
        let configuration = try existingNode().configuration
        let file = try existingFile()
        return try await watching(entries: entries) { reporter in
            let logger = reporter.logger()
            let report = try await QuloudNode.perform(operation, configuration: configuration, logger: logger) {
                reporter.show($0)
            }
            await QuloudNode.copyConfiguration(configuration, from: file, logger: logger)
            return report
        }
    }

    /// The same in this process where root asks for it, who may write where the running node may not.
    func performWithRightsOfRoot<Wanted: Operation>(_ operation: Wanted) async throws -> Wanted.Report {
        try await ProcessUser.hasRightsOfRoot ? performBeside(operation) : perform(operation)
    }

    /// The same in this process, for any user.
    func performBeside<Wanted: Operation>(_ operation: Wanted) async throws -> Wanted.Report {
        let configuration = try existingNode().configuration
        return try await watching { reporter in
            await QuloudNode.awaitOwnBroker(configuration)
            let logger = reporter.logger()
            return try await QuloudNode.performBeside(operation, configuration: configuration, logger: logger) {
                reporter.show($0)
            }
        }
    }

    /// Lets `work` ask the node one thing after the other. Its second argument shows progress and notes.
    /// - Parameter withFabric: whether that takes the broker where no node runs.
    func asking<Value: Sendable>(
        withFabric: Bool = true,
        _ work: @escaping @Sendable (any OperationRunner, @escaping Emit) async throws -> Value
    ) async throws -> Value {
        let configuration = try existingNode().configuration
        return try await watching { reporter in
            try await QuloudNode.asking(configuration, withFabric: withFabric, logger: reporter.logger()) { node in
                try await work(node) { reporter.show($0) }
            }
        }
    }

    /// Shows what came of some work and ends the command. With `--quiet`, what went well is not worth a word.
    func conclude(_ report: some Encodable, text: @autoclosure () -> String, _ shortfall: Failure?) throws {
        if shortfall != nil || !options.quiet || options.json { output.result(report, text: text()) }
        try conclude(shortfall)
    }

    /// Ends a command whose result is shown already.
    func conclude(_ shortfall: Failure?) throws { if let shortfall { throw Shortfall(failure: shortfall) } }

    /// Runs `work` so that signals interrupt it.
    func watching<Value: Sendable>(
        entries: @escaping @Sendable ([EntryReport]) -> Void = { _ in },
        _ work: @escaping @Sendable (EventReporter) async throws -> Value
    ) async throws -> Value {
        let reporter = EventReporter(output, entries: entries)
        defer { reporter.finish() }
        let signals = await Signals.listen()
        // Releasing it would give the signals back to their default action.
        defer { withExtendedLifetime(signals) {} }
        return try await Interruption.running(stops: signals.stops) { try await work(reporter) }
    }
}
