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

/// What came of the rehearsal of a recovery from one own store, or from all holders together.
package struct RehearsalReport: Codable, Sendable, Equatable {
    package enum Outcome: String, Codable, Sendable, CaseIterable { case passed, failed, unfinished, skipped }

    /// The name of an own store, or "@holders".
    package var destination: String
    /// "passed"; "failed"; "unfinished" if this machine could not run it; "skipped" if the destination is absent or behind.
    package var outcome = Outcome.passed
    /// "full", or "light" if only the newest snapshots and samples were read.
    package var form: RehearsalForm
    /// Why it did not pass.
    package var problem: String?
    /// The catalog head that the recovery ended with. This and the other counts are 0 unless it passed.
    package var headSequence = 0
    package var snapshots = 0
    /// Chunks that were looked for.
    package var chunks = 0
    /// Files of which ranges were restored.
    package var files = 0
    package var bytes: Int64 = 0
    package var seconds: Double

    package init(destination: String, form: RehearsalForm, seconds: Double) {
        (self.destination, self.form, self.seconds) = (destination, form, seconds)
    }

    /// "the full rehearsal of a recovery from store usb passed"
    var title: String {
        let end = outcome == .unfinished ? "could not run" : outcome.rawValue
        return "the \(form.rawValue) rehearsal of a recovery from \(RehearsalStatus.title(of: destination)) \(end)"
    }

    mutating func add(_ result: TrialRecovery.Result) {
        headSequence = Int(clamping: result.head)
        (snapshots, chunks) = (result.snapshots, result.chunks)
        (files, bytes) = (result.files, result.bytes)
    }
}
