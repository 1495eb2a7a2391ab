import QuloudCore
import QuloudPresentation
import QuloudServices
import QuloudSharing

/// `quloud requests`: who asks trustees for keys to this owner's vaults.
struct RequestsCommand: Command {
    static let definition = CommandDefinition(
        name: "requests", summary: "list or veto requests for your vault keys",
        options: [],
        help: """
            Usage: quloud requests
                   quloud requests veto ID

            Lists the readers who have asked your trustees for a vault key, and when each will get it. Until
            then, `quloud requests veto` makes the trustees discard the request. The reader can ask again, which
            restarts the delay; to end the access for good, run `quloud vault entitle VAULT --end PERSON`.
            Exits with status 3 if a trustee did not respond, or if the key was disclosed before the veto.

            Examples:
              quloud requests
              quloud requests veto 4f3a
            """
    ) { arguments throws(UsageError) in
        guard let action = try arguments.nextIfAny("ACTION") else { return RequestsCommand() }
        guard action == "veto" else { throw arguments.unknown(action: action) }
        let request = VetoRequest(try arguments.next("ID"))
        return OperationCommand(request, outcome: { $0.vetoText(.current) }, shortfall: { $0.vetoShortfall })
    }

    func run(_ session: Session) async throws {
        let requests = try await session.perform(KeyRequestsRequest())
        let gap = Failure(silentTrustees: try await session.perform(SilentTrusteesRequest(asks: false)))
        if requests.isEmpty, !session.options.json {
            session.output.note(gap == nil ? "no key requests" : "no known key requests")
        } else {
            session.output.list(requests, text: requests.text(.current))
        }
        try session.conclude(gap)
    }
}

/// `quloud releases`: who got which key.
struct ReleasesCommand: Command {
    static let definition = CommandDefinition(
        name: "releases", summary: "list disclosures of your vault keys", options: [],
        help: """
            Usage: quloud releases

            Queries your trustees, then lists from the custody log each time a trustee disclosed its part of a
            vault key to a reader, and then each time it did so to a worker for a job. A dishonest trustee can
            omit disclosures. Exits with status 3 if a trustee could not be reached, because the list may then
            be incomplete.

            Examples:
              quloud releases
              quloud releases --json
            """
    ) { _ throws(UsageError) in ReleasesCommand() }

    func run(_ session: Session) async throws {
        var gap = try await askTrustees(session)
        let releases = try await session.perform(KeyReleasesRequest())
        var hasAny = !releases.isEmpty
        if hasAny { session.output.list(releases, text: releases.text(.current)) }
        for one in CommandExtensions.all {
            let shown = try await one.showReleases(afterOthers: hasAny, session)
            hasAny = hasAny || shown.hasAny
            gap = gap ?? shown.gap
        }
        if !hasAny { session.output.note(gap == nil ? "no keys have been disclosed" : "no known key disclosures") }
        try session.conclude(gap)
    }

    /// Returns why the custody log may lack releases. What it has is listed even without a broker.
    private func askTrustees(_ session: Session) async throws -> Failure? {
        do {
            return Failure(silentTrustees: try await session.perform(SilentTrusteesRequest(asks: true)))
        } catch let failure as Failure where failure.kind != .interrupted {
            return Failure(
                .partly, "the list may be incomplete because the trustees could not be queried: \(failure.message)",
                hint: failure.hint)
        }
    }
}
