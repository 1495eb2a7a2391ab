import QuloudCore

/// A rehearsal runs code that would renew leases and spread heads. Its client lets only those requests through that
/// are known to change nothing.
extension DestinationClient {
    static let refusedChange = FabricError(.denied, "a rehearsal may not change anything")

    func refuseChange(_ kind: QuestionKind, _ request: (ReturnAddress) -> [UInt8]) throws(FabricError) {
        guard settings.refusesChanges else { return }
        switch kind {
        case .retrieve, .locate, .announce, .head, .hello: return
        case .keep:
            // This kind both asks one holder for its head, and gives it one.
            let message = request(ReturnAddress("rehearsal"))
            guard (try? WireReader(message, expecting: .headGet)) != nil else { throw Self.refusedChange }
        case .prove, .renew, .release, .commit, .witness, .trust, .presence, .link, .chain, .job, .room, .table,
            .repair:
            throw Self.refusedChange
        }
    }

    func refuseUpload() throws(FabricError) {
        if settings.refusesChanges { throw Self.refusedChange }
    }
}
