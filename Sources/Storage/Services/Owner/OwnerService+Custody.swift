import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSystem

/// What this node has the custody log say.
extension OwnerService {
    /// Comes into the log with the next head. A machine that only reads has no log.
    package func propose(_ facts: [CustodyFact]) async throws {
        guard !context.settings.readsOnly, !facts.isEmpty else { return }
        let now = context.time.now
        try await context.catalog.propose(facts.map { CustodyEntry($0, at: now) })
    }

    /// The same for what is done, and no worse for being missing from the log.
    package func note(_ fact: CustodyFact) async {
        do { try await propose([fact]) } catch {
            logger.tell(
                .workFailed, "could not add an entry to the custody log",
                [.work: .string("custody log"), .error: .string(Failure(explaining: error).message)])
        }
    }

    /// Has the log say who is in the fabric of this node, as far as it does not yet. One call after the other.
    /// - Returns: whether it had anything to add.
    package func note(_ list: MemberList) async throws -> Bool {
        let told = try await context.catalog.toldMembers()
        let here = Dictionary(list.members.map { ($0.node, MemberRecord($0)) }, uniquingKeysWith: { $1 })
        let came = here.values.filter { told[$0.node] != $0 }.sorted { $0.node < $1.node }.map { member in
            told[member.node] == nil ? CustodyFact.memberAdmitted(member) : .memberChanged(member)
        }
        let gone = told.values.filter { list.hasLost($0.node, at: context.time.now) }.sorted { $0.node < $1.node }
        try await propose(gone.map { .memberExpelled($0) } + came)
        return !gone.isEmpty || !came.isEmpty
    }

    /// Writes a head for entries that no backup has taken along for some time. Before the first backup there is nobody to keep it, unless what
    /// they name was placed.
    package func writeCustody(olderThan age: Duration = .zero) async throws {
        let waiting = try await context.catalog.proposals(limit: .max).map(\.entry)
        guard waiting.contains(where: { !$0.at.isWithin(age, before: context.time.now) }) else { return }
        let hasHead = try await context.catalog.head() != nil
        guard hasHead || waiting.contains(where: { !$0.chunks.isEmpty }) else { return }
        try await writeHistory(.keep, observer: { _ in })
    }
}
