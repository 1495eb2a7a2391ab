import QuloudCore
import QuloudServices

extension Recoverability {
    /// - Parameter offline: the names of the holders that do not answer.
    func findings(
        offline: [String], unusable: [String], isBrokerAway: Bool, stores: [StoreStatus] = [], _ time: TimeText
    ) -> [Finding] {
        let absent = stores.filter { !$0.isReadOnly && ($0.state == .failed || $0.isAway && $0.isOverdue(time)) }
        let outage = Outage(
            offline: offline, unusable: unusable, isBrokerAway: isBrokerAway, absentStores: absent.map(\.name),
            hasStoreOnOwnDisk: stores.contains(where: \.sharesDisk))
        return backups.flatMap {
            $0.sourceFindings(time) + [$0.unrestorable(outage.of($0)), $0.weakness].compactMap(\.self)
        }
            + [olderDataFinding(outage), siteFinding(stores)].compactMap(\.self) + keyFindings
    }

    private func olderDataFinding(_ outage: Outage) -> Finding? {
        guard let unavailableBytes, backups.allSatisfy({ $0.spareHolders >= 0 }) else { return nil }
        let bytes = HumanText.bytes(Int(unavailableBytes))
        return outage.finding(of: "older data", "\(bytes) of older data cannot be restored right now")
    }

    private var keyFindings: [Finding] {
        Dictionary(grouping: keys.filter { !$0.isObtainable }, by: \.vault).sorted { $0.key < $1.key }.map {
            vault, keys in
            let (name, people) = (SafeText.line(vault), keys.map { SafeText.line($0.person) }.joined(separator: ", "))
            return Finding(
                .attention, .keyUnobtainable, of: vault,
                "\(people) cannot obtain the key to vault \(name): \(keys.first?.problem ?? "")",
                hint: "start the offline nodes and run `quloud requests`, or choose other trustees with "
                    + "`quloud vault trust \(Wording.argument(name)) MEMBER...`")
        }
    }

    private func siteFinding(_ stores: [StoreStatus]) -> Finding? {
        let exposed = backups.filter { $0.siteOnlyBytes > 0 || $0.needsOffSiteCopies }
        guard !exposed.isEmpty else { return nil }
        let names = HumanText.shortList(exposed.map(\.title))
        let bytes = HumanText.bytes(Int(exposed.reduce(0) { $0 + $1.siteOnlyBytes }))
        let canBeFixed = exposed.contains(where: \.needsOffSiteCopies)
        let nearby = stores.filter { store in
            store.bucket != nil && !store.isOffSite && !store.isReadOnly
                && exposed.contains { $0.to?.contains(store.name) ?? true }
        }.map(\.name)
        let remedy =
            canBeFixed
            ? "run `quloud repair` to copy it off site"
            : !exposed.contains(where: \.goesToMembers)
                ? "give the set one more destination; `quloud sets edit` needs `--to` for that and for each present one"
                : site.isEmpty
                    ? "add a \(nearby.isEmpty ? "bucket or a member" : "member or a bucket at another site"), "
                        + "or unplug a disk that is marked --off-site and keep it elsewhere"
                    : "add a holder at another site"
        return Finding(
            canBeFixed ? .attention : .note, .siteOnly,
            site.isEmpty
                ? "\(bytes) of \(names) is not stored off site"
                : "\(bytes) of \(names) would not survive the loss of this site (\(SafeText.line(site)))",
            hint: Self.onSiteAdvice(nearby) + "\(remedy); `quloud status --if-lost this-site` lists the files")
    }

    /// Whether a bucket or a remote is off site was guessed from its address, which its owner may not know.
    private static func onSiteAdvice(_ names: [String]) -> String {
        guard let first = names.first else { return "" }
        let subject =
            names.count == 1
            ? "store \(SafeText.line(first)) counts" : "stores \(Wording.enumeration(names.map(SafeText.line))) count"
        return "\(subject) as on site, which is the default in a local network; if \(SafeText.line(first)) is in "
            + "another building, run `quloud stores edit \(Wording.argument(first)) --off-site`; otherwise "
    }
}

/// Why copies that exist cannot be fetched.
private struct Outage {
    let offline: [String]
    let unusable: [String]
    let isBrokerAway: Bool
    let absentStores: [String]
    let hasStoreOnOwnDisk: Bool

    /// Without the destinations that a backup does not go to, if one of its own explains it.
    func of(_ item: Recoverability.Item) -> Outage {
        guard !item.goesToMembers, let own = item.to?.filter(absentStores.contains), !own.isEmpty else { return self }
        return Outage(
            offline: [], unusable: [], isBrokerAway: false, absentStores: own, hasStoreOnOwnDisk: hasStoreOnOwnDisk)
    }

    /// nil if only the broker is to blame, which has a finding of its own.
    func finding(of name: String, _ effect: String) -> Finding? {
        guard let first = offline.first else {
            guard absentStores.isEmpty else {
                return Finding(
                    .attention, .notRestorable, of: name,
                    "\(effect): \(SafeText.line(Wording.subject(absentStores))) not available",
                    hint: "run `quloud stores` to see what to do")
            }
            guard !isBrokerAway else { return nil }
            return Finding(
                .attention, .notRestorable, of: name, "\(effect): holders have failed to prove their replicas",
                hint: "run `quloud audit` to check them again")
        }
        if let broken = unusable.first {
            return Finding(
                .attention, .notRestorable, of: name, "\(effect): \(HumanText.offline(offline, unusable: unusable))",
                hint: offlineHint(broken, of: 1, unusable: unusable))
        }
        let (holder, all) = (SafeText.line(first), offline.count == 1 ? "it" : "them")
        return Finding(
            .attention, .notRestorable, of: name, "\(effect): \(HumanText.offline(offline))",
            hint: "bring \(all) back online; if \(holder) is gone for good, "
                + "run `quloud friends lost \(Wording.argument(holder))`")
    }
}

extension Recoverability.Item {
    var title: String { SafeText.line(kind == .set || kind == .folders ? name : "\(kind.rawValue) \(name)") }

    fileprivate func unrestorable(_ outage: Outage) -> Finding? {
        // A failed rehearsal has a finding of its own, and so has unchecked data.
        guard !survivesMachineLoss, rehearsal != .failed, isUnchecked != true else { return nil }
        let list = "`quloud status --if-lost this-machine` lists the affected files"
        guard lostBytes == 0 else {
            // Lost chunks have a finding of their own until the owner accepts the loss. The newest backup stays broken.
            return Finding(
                .attention, .notRestorable, of: name, "the latest backup of \(title) cannot be fully recovered",
                hint: "\(hasNoOriginal ? Self.storeAgain : "back it up again, or run `quloud repair`"); "
                    + "if you no longer need it, forget its snapshots; \(list)")
        }
        let what = isRestorable ? "could not be recovered if this machine were lost" : "cannot be restored right now"
        guard spareHolders < 0 else {
            // That store has a finding of its own.
            if outage.hasStoreOnOwnDisk || onlyOnSourceDisk != nil { return nil }
            return Finding(
                .note, .recoveryNeedsMachine, of: name,
                "\(title) could not be recovered with the recovery phrase alone: it depends on a bucket whose node runs on this machine",
                hint: "add a holder on another machine and raise the number of replicas; "
                    + "until then, keep a copy of the bucket node's keys elsewhere; \(list)")
        }
        guard storedSpareHolders >= 0 else {
            return Finding(
                .attention, .notRestorable, of: name, "\(title) \(what)", hint: "run `quloud repair`; \(list)")
        }
        return outage.finding(of: name, "\(title) \(what)")
    }

    fileprivate var weakness: Finding? {
        guard isTooWeak, kind != .log, storedSpareHolders >= 0 else { return nil }
        return Finding(
            .attention, .redundancyWeak, of: name,
            "\(title) can survive the loss of \(HumanText.count(storedSpareHolders, "holder")), "
                + "but its settings ask for \(wantedSpareHolders)",
            hint: "run `quloud repair`; if that does not help, the data was erasure-coded with earlier settings: "
                + "run `quloud convert` to upload it again")
    }
}

extension HumanText {
    static func shortList(_ names: [String]) -> String { Wording.shortList(names) }

    /// "garden is offline", "garden and carl are offline".
    /// - Parameter unusable: holders that answer, but whose stores do not work.
    static func offline(_ names: [String], unusable: [String]? = nil) -> String {
        if let unusable, !unusable.isEmpty {
            let others = names.filter { !unusable.contains($0) }
            let stores = unusable.map { "the store of \(SafeText.line($0)) is unusable" }
            return (stores + (others.isEmpty ? [] : [offline(others)])).joined(separator: ", and ")
        }
        let names = names.map(SafeText.line)
        guard names.count > 1, let last = names.last else { return "\(names.first ?? "a holder") is offline" }
        return "\(names.dropLast().joined(separator: ", ")) and \(last) are offline"
    }
}

extension [Recoverability.Item] {
    /// "films is on usb; letters is on the members"; nil if all of them go everywhere.
    var destinationsText: String? {
        let parts = compactMap { item in
            item.to.map { names in
                let places = names.map { $0 == Reach.membersName ? "the members" : SafeText.line($0) }
                guard !places.isEmpty else { return "\(item.title) was meant for a store that was removed" }
                return "\(item.title) is on \(Wording.enumeration(places))"
            }
        }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }
}
