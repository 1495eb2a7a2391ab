import QuloudCore

/// An own store did not take what it was sent, for another reason than space.
struct StoreWriteFailure: ExplainedError, Sendable, Equatable {
    let name: String
    let reason: String
    let hint: String?

    var failure: Failure {
        Failure(
            .partly, "cannot write to store \(name): \(reason)",
            hint: hint ?? "check it; the node keeps trying, and `quloud repair` tries now")
    }
}

extension Failure {
    static func unanswered(by store: OwnStore, _ error: FabricError) -> Failure {
        Failure(
            .failed, "cannot find out which chunks store \(store.name) has: \(error.description)",
            hint: "check that \(store.site.place) can be read, then try again; nothing was deleted")
    }

    package static func noStore(_ stores: OwnStores, within reach: Reach = .everywhere) -> Failure {
        let meant = stores.all.filter { reach.includes(store: $0.id) }
        guard !meant.isEmpty || reach == .everywhere else {
            let cause = reach.includesMembers ? "the members, and this node has none" : "stores that were removed"
            return Failure(
                .partly, "this backup goes only to \(cause); nothing was stored",
                hint: "choose its destinations with `quloud sets edit NAME --to STORE`")
        }
        let ejected = meant.first(where: \.isEjected).map {
            "to use \($0.store.name) again, "
                + DiskWhereabouts.remedy(
                    $0.whereabouts, name: $0.store.name, place: $0.store.site.place, uuid: $0.record.volume.uuid)
        }
        return Failure(
            .partly,
            "no store can take data (\(meant.map(\.absence).joined(separator: "; "))); nothing was stored",
            hint: ejected ?? stores.remedy)
    }
}

extension OwnStores {
    /// What to do if none can be used.
    package var remedy: String {
        all.compactMap(\.status.cause?.hint).first
            ?? "plug in and mount a disk, or run `quloud stores` to see what to do"
    }
}
