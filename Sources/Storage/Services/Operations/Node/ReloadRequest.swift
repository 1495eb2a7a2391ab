import QuloudCore
import QuloudRuntime

/// `quloud reload`: the running node applies the configuration as it is now. It returns once that is done.
package struct ReloadRequest: Operation {
    package static let name = "reload"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ReloadReport {
        guard let reload = node.reload else {
            throw Failure(
                .notFound, "cannot reload: the daemon is not running",
                hint: "start it with `quloud node`; it reads the configuration when it starts")
        }
        return try await reload()
    }
}

/// A list is nil where it would be empty.
package struct ReloadReport: Codable, Sendable, Equatable {
    /// The keys whose values have changed, such as "limits.up".
    package var changed: [String]?
    /// The components that were restarted for them.
    package var restarted: [ComponentName]?
    /// The keys that take effect only when the daemon is restarted.
    package var needsRestart: [String]?
    /// The backup sets that the configuration no longer has.
    package var removedSets: [String]?

    package init(
        changed: [String] = [], restarted: [ComponentName] = [], needsRestart: [String] = [], removedSets: [String] = []
    ) {
        self.removedSets = removedSets.isEmpty ? nil : removedSets
        self.changed = changed.isEmpty ? nil : changed
        self.restarted = restarted.isEmpty ? nil : restarted
        self.needsRestart = needsRestart.isEmpty ? nil : needsRestart
    }
}
