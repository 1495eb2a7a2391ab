import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// A recovery in the setup wizard, which goes on for as long as the owner supplies further sources or gives them up.
struct BrowserRecovery: Sendable {
    /// A `SourceRequest`, checked.
    enum Step: Sendable {
        /// Asks all sources again, and this store too.
        case ask(StoreChoice?)
        case join(JoinTicket)
        case host(port: UInt16)
        case giveUp(String)

        init(_ request: SourceRequest) throws {
            let steps: [Step?] = [
                try request.store.map { .ask(try StoreChoice($0)) },
                try request.invitation.map { .join(try SetupPlan.invitation($0)) },
                request.port.map { .host(port: $0) }, request.without.map { .giveUp($0) },
            ]
            let given = steps.compactMap(\.self)
            guard given.count <= 1 else {
                throw Failure(.usage, "the request names several sources", hint: "send one at a time")
            }
            guard request.port != 0 else { throw Failure(.usage, "0 is not a port", hint: "use the lost machine's") }
            self = given.first ?? .ask(nil)
        }
    }

    private let mode: SetupMode
    private let words: [String]
    private let logger: Logger
    private var latest: RecoverReport
    private var givenUp: [String] = []

    /// Recovers from the first source.
    init(_ words: [String], _ plan: SetupPlan, in mode: SetupMode, logger: Logger, emit: @escaping Emit) async throws {
        (self.mode, self.words, self.logger) = (mode, words, logger)
        latest = try await Self.recover(words, from: plan.store, plan.overrides, in: mode, logger: logger, emit: emit)
        try mode.setAwaitsRecovery(false)
    }

    /// The owner has something to decide before the node starts.
    var isOpen: Bool { latest.awaited?.isEmpty == false || latest.network?.isResumed == false }

    func describe(in report: inout SetupReport) {
        report.summary = latest.browserText(.current)
        report.problem = latest.shortfall.map(SetupReport.Problem.init)
        report.commands = latest.settings?.commands ?? []
        report.awaited = latest.awaited ?? []
        report.network = latest.network
        report.givenUp = givenUp
    }

    mutating func take(_ step: Step, emit: @escaping Emit) async throws {
        switch step {
        case .ask(let store): try await recoverAgain(from: store, emit: emit)
        case .host(let port):
            let listen = ConfigurationOverride(key: "broker.listen", value: "0.0.0.0:\(port)", flag: "port")
            try await recoverAgain([listen], emit: emit)
        case .join(let ticket):
            _ = try await QuloudNode.join(
                with: ticket, try mode.configuration([]), overriding: [], configurationFile: mode.file,
                recovering: words)
            // The invitation is used up, so a failure from here on must not ask for another.
            latest.noteJoining()
            try await recoverAgain(emit: emit)
        case .giveUp(let source):
            let result = try await QuloudNode.perform(
                GiveUpSourcesRequest([source]), configuration: try mode.configuration([]), logger: logger, emit: emit)
            let remaining = Set((result.awaited ?? []).map(\.id))
            givenUp += (latest.awaited ?? []).filter { !remaining.contains($0.id) }.map(\.name)
            latest.awaited?.removeAll { !remaining.contains($0.id) }
        }
    }

    private mutating func recoverAgain(
        from store: StoreChoice? = nil, _ overrides: [ConfigurationOverride] = [], emit: @escaping Emit
    ) async throws {
        let earlier = latest
        latest = try await Self.recover(words, from: store, overrides, in: mode, logger: logger, emit: emit)
        latest.settings = earlier.settings?.followed(by: latest.settings) ?? latest.settings
    }

    private static func recover(
        _ words: [String], from store: StoreChoice?, _ overrides: [ConfigurationOverride], in mode: SetupMode,
        logger: Logger, emit: @escaping Emit
    ) async throws -> RecoverReport {
        try await QuloudNode.recover(
            words: words, stores: store.map { [$0] } ?? [], configuration: try mode.configuration(overrides),
            overriding: overrides, configurationFile: mode.file, logger: logger, emit: emit)
    }
}

extension RestoredSettings {
    /// What two recoveries into one configuration have done together. Every command must still be shown.
    fileprivate func followed(by later: RestoredSettings?) -> RestoredSettings {
        var all = self
        let lists: [WritableKeyPath<RestoredSettings, [String]>] = [
            \.sets, \.notifications, \.keys, \.commands, \.missingFiles, \.heldSets, \.kept,
        ]
        for list in lists {
            all[keyPath: list] += later?[keyPath: list].filter { !self[keyPath: list].contains($0) } ?? []
        }
        if let added = later?.stores { all.stores = (stores ?? []).filter { !added.contains($0) } + added }
        all.missingFiles.removeAll { FileAccess.exists($0) }
        all.copy = later?.copy ?? copy
        all.problem = later?.problem ?? problem
        return all
    }
}
