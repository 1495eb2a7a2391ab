import QuloudCore

/// `quloud notify test`: whether messages get through, by the way that real ones take.
package struct NotifyTestRequest: Operation {
    package static let name = "notifyTest"
    package static let fabricNeed = FabricNeed.never

    /// Empty: every `[[notify]]`.
    package var names: [String]

    package init(names: [String] = []) { self.names = names }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [NotifyTestReport] {
        let known = node.notifying
        guard !known.isEmpty else {
            throw Failure(
                .notFound, "no notifications are configured",
                hint: "add one with `quloud notify add`; see `quloud help notify`")
        }
        let chosen =
            try names.isEmpty
            ? known
            : names.map { name in
                guard let hook = known.first(where: { $0.name == name }) else {
                    throw Failure(
                        .notFound, "there is no `[[notify]]` named \(name)",
                        hint: "use one of: \(known.map(\.name).joined(separator: ", ")); if you have edited the "
                            + "configuration, run `quloud reload`")
                }
                return hook
            }
        var reports: [NotifyTestReport] = []
        for hook in chosen { reports.append(await hook.test(at: node.now().milliseconds, on: node.host)) }
        return reports
    }
}

package struct NotifyTestReport: Codable, Sendable, Equatable {
    package var name: String
    /// Why the test message was not delivered; nil if it was.
    package var problem: String?
    package var hint: String?
}

extension Hook {
    fileprivate func test(at now: Int64, on host: String) async -> NotifyTestReport {
        do {
            let message = HookMessage.test(at: now, on: host)
            if heartbeat == nil {
                try await channel.deliver(message)
            } else {
                try await channel.beat(isWell: true, text: message.text)
            }
            return NotifyTestReport(name: name)
        } catch {
            let failure = Failure(explaining: error)
            return NotifyTestReport(name: name, problem: failure.message, hint: failure.hint)
        }
    }
}
