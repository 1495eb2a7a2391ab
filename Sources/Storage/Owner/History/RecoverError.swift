import QuloudCore

package enum RecoverError: Error, Sendable, Equatable {
    /// No holder that answered keeps a head of this owner.
    case noHead
    /// No head was found, but not every holder said that it has none.
    case unanswered(HoldersSilent)
    /// No head was found, and own stores could not be read.
    case storesUnread(Failure)
    /// No holder gives back the list of snapshots that the newest head leads to, or another branch's.
    /// - Parameter readable: the newest head whose list can be read.
    case unreadable(head: UInt64, readable: UInt64?)
    /// A list that is there, and that this version cannot read.
    case foreign(head: UInt64)
    /// The owner has had other words since.
    case replaced
}

extension RecoverError: PeerError {
    package func explain(naming name: (NodeID) -> String?) -> Failure {
        switch self {
        case .noHead:
            return Failure(
                .notFound, "no online holder has a backup for this recovery phrase",
                hint: "check the recovery phrase and whether it has been replaced, the broker's address, and "
                    + "that the holders are running; if the lost machine was a member that stored with strangers, add --strangers"
            )
        case .unanswered(let silence):
            return Failure(
                .failed, "cannot look for the catalog: \(silence.message(naming: name))",
                hint: "\(Wording.connectAll), or add `--wait 10m`; if the lost machine was the broker host, use "
                    + "--listen; if it had joined by invitation, use `quloud join ADDRESS CODE --recover`; if it stored with strangers, add --strangers"
            )
        case .storesUnread(let failure): return failure
        case .replaced:
            return Failure(
                .wrongKey, "this recovery phrase has been replaced by a new one",
                hint: "use the new phrase; if it is lost, or an attacker replaced it, add --with-forgotten")
        case .foreign(let head):
            return Failure(
                .failed, "this version of quloud cannot read the snapshot list of catalog head \(head)",
                hint: "use the version of quloud that made the last backup, or a newer one; if an attacker had your "
                    + "keys, run `quloud recover --with-forgotten --without-list`")
        case .unreadable(let head, let readable):
            let without =
                readable.map { "continue from catalog head \($0) and abandon later snapshots" }
                ?? "abandon all earlier snapshots so that new backups can be made"
            return Failure(
                .failed, "cannot recover: no holder returned the snapshot list of catalog head \(head)",
                hint: "\(Wording.connectAll), check that they can be read, and try again; only if they are "
                    + "gone for good, add --without-list to \(without)")
        }
    }
}

extension KnownStore {
    /// Why it did not say which head it keeps.
    var silence: String {
        if let cause = status.cause { return cause.message }
        guard isAway else { return "it did not answer" }
        // A new machine does not know the disk, and cannot tell the two apart.
        return isEjected ? "it is ejected" : "it is unplugged, or \(store.site.place) no longer contains it"
    }
}

extension Failure {
    init(unread stores: [KnownStore]) {
        self.init(
            .failed, stores.map { "cannot look for the catalog in store \($0.store.name): \($0.silence)" },
            hint: stores.compactMap(\.status.cause?.hint).first
                ?? "plug in and mount the disk, or check that the store can be read; then try again")
    }
}
