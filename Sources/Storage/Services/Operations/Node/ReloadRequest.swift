import QuloudCore

/// `quloud reload`: the running node goes on with the configuration as it is by now.
package struct ReloadRequest: Operation {
    package static let name = "reload"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ReloadReport {
        guard let reload = node.reload else {
            throw Failure(
                .notFound, "cannot reload: the daemon is not running",
                hint: "start it with `quloud node`; it reads the configuration when it starts")
        }
        try await reload()
        return ReloadReport()
    }
}

package struct ReloadReport: Codable, Sendable, Equatable {}
