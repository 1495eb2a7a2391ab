import QuloudCore
import QuloudOwner

/// A disk that was away during a change of the recovery phrase recovers a machine with the old one.
extension OwnerContext {
    /// A source has shown that a later phrase has taken the place of this machine's.
    func noteReplacedPhrase() async throws(CatalogError) {
        try await catalog.keep([1], as: .replacedPhrase, of: keys.headKey.description)
        try await catalog.keep(nil, as: .rehearsal, of: RehearsalRecord.phraseSubject)
    }

    /// Refuses unless this machine's phrase is known to be the newest.
    func requireCurrentPhrase() async throws {
        guard try await !catalog.isReplaced(keys.headKey) else {
            throw Failure(
                .wrongKey, "this node uses this recovery phrase, but it has been replaced by a new one",
                hint: "stop the node and run `quloud recover` with the new phrase; if that is lost, run "
                    + "`quloud key rotate --root` once no source is awaited")
        }
        let awaited = try await catalog.awaitedSources()
        guard awaited.isEmpty else {
            throw Failure(
                .history,
                "this phrase opens the recovered backups, but \(Wording.enumeration(awaited.map(\.title))) may have "
                    + "later ones under a new phrase",
                hint: "`quloud status` says how to finish the recovery; then check the phrase again")
        }
    }
}
