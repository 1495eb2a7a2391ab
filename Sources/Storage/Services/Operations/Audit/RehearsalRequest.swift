import QuloudCore
import QuloudOwner

/// `quloud drill --recovery`: whether a new machine could recover from each destination. It changes nothing there.
package struct RehearsalRequest: Operation {
    package static let name = "rehearse"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    /// Names of own stores, or "@holders"; empty for all.
    package var destinations: [String]
    /// nil chooses by size.
    package var form: RehearsalForm?

    package init(destinations: [String] = [], form: RehearsalForm? = nil) {
        (self.destinations, self.form) = (destinations, form)
    }

    package func check(in node: NodeServices) async throws { _ = try await chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [RehearsalReport] {
        let owner = try node.owner()
        let targets = try await chosen(owner)
        var reports: [RehearsalReport] = []
        for target in targets {
            let text = "rehearsing a recovery from \(RehearsalStatus.title(of: target.name))"
            emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
            reports.append(try await owner.rehearse(target, form: form, observer: OperationEvent.observer(emit)))
        }
        return reports
    }

    private func chosen(_ owner: OwnerService) async throws -> [RehearsalTarget] {
        try owner.requireRight()
        let all = try await owner.rehearsalTargets()
        guard !all.isEmpty else { throw SnapshotChoice.noSnapshots }
        if let unknown = destinations.first(where: { name in !all.contains { $0.name == name } }) {
            throw Failure(
                .notFound, "no backups go to \(RehearsalStatus.title(of: unknown))",
                hint: "choose from: \(all.map(\.name).joined(separator: ", "))")
        }
        return all.filter { destinations.isEmpty || destinations.contains($0.name) }
    }
}
