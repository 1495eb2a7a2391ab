import QuloudCore
import QuloudServices

extension Recoverability {
    /// One row for each set and log. A database gets one if it would not survive the loss of this machine.
    func table(_ time: TimeText, isUnchecked: Bool = false, stores: [StoreStatus] = [], isAlone: Bool = false) -> String
    {
        var table = Table([
            ("backup", .left), ("last complete", .left), ("restorable", .left), ("from the phrase", .left),
            ("without this site", .left), (isAlone ? "stores to spare" : "holders to spare", .right),
        ])
        func answer(_ value: Bool?) -> String {
            value.map { $0 ? (isUnchecked ? "not checked yet" : "yes") : "NO" } ?? "no label"
        }
        for item in backups + items.filter({ $0.kind == .database && !$0.survivesMachineLoss }) {
            guard item.isUnchecked != true else {
                table.add(
                    [item.title, time.shortAgo(item.wholeAt)] + Array(repeating: "not checked", count: 3) + ["–"])
                continue
            }
            table.add([
                item.title, time.shortAgo(item.wholeAt),
                item.needsDisk == true ? "with its disk" : answer(item.isRestorable),
                item.survivesMachineLoss && item.rehearsal == .untried
                    ? "not rehearsed" : answer(item.survivesMachineLoss),
                answer(item.survivesSiteLoss), item.spareHolders < 0 ? "–" : HumanText.number(item.spareHolders),
            ])
        }
        return table.text + (sameDiskReason(stores).map { "\n" + $0 } ?? "")
    }

    /// Such a store passes its rehearsal, which would seem to contradict the table.
    private func sameDiskReason(_ stores: [StoreStatus]) -> String? {
        let local = Set(stores.filter(\.sharesDisk).map(\.name))
        let exposed = backups.filter { item in
            guard !item.survivesMachineLoss, item.rehearsal != .failed, item.isUnchecked != true else { return false }
            return item.onlyOnSourceDisk != nil || !local.isDisjoint(with: item.stores ?? [])
        }
        guard !exposed.isEmpty else { return nil }
        return "from the phrase is NO for \(HumanText.shortList(exposed.map(\.title))): a store on the same disk as "
            + "this node or its files would be lost with them, even if it passes a rehearsal"
    }
}

extension [Recoverability.ShrunkFolder] {
    /// For a command that has read a snapshot in which these folders lack files.
    package var shortfall: Failure? {
        guard !isEmpty else { return nil }
        let commands = Set(map(\.snapshot)).sorted().map { "`quloud restore \(shortID($0)) --to FOLDER`" }
        return Failure(
            .partly, map { ($0.cause ?? .lost).caveat(path: SafeText.line($0.path.text)) },
            hint:
                "run \(commands.joined(separator: " and ")) with another folder to get the files of the last complete snapshot"
        )
    }
}

extension SnapshotCaveats {
    /// For a command that has handed out the files concerned.
    package var shortfall: Failure? {
        if let loss = shrunk.shortfall { return loss }
        guard isPartial != true else {
            return Failure(
                .partly, "this is a partial snapshot: it lacks everything that its backup had not reached",
                hint: "run `quloud snapshots` to look for a complete one")
        }
        guard isFaulty else { return nil }
        let count = HumanText.count(unsaved.count + unnamed, "file or folder was", "files or folders were")
        let wereMissing = unnamed == 0 && unsaved.allSatisfy { $0.reason == TreeError.noSuchPath.description }
        return Failure(
            .partly,
            wereMissing
                ? "\(count) missing when this snapshot was made" : "\(count) not saved correctly in this snapshot",
            hint: "run `quloud find NAME` to look for a good version in another snapshot")
    }
}

extension IfLostReport {
    package func text(_ time: TimeText) -> String {
        var lines: [String] = []
        let names = holders.map(SafeText.line)
        lines.append("assuming the loss of " + ((losesMachine ? ["this machine"] : []) + names).joined(separator: ", "))
        if !offlineHolders.isEmpty { lines.append("\(HumanText.offline(offlineHolders)) and also counted as lost") }
        if let unreachableHolders {
            let list = unreachableHolders.map(SafeText.line).joined(separator: ", ")
            lines.append("without the broker host, this node has no lasting link to \(list)")
        }
        for backup in backups {
            let name =
                "\(SafeText.line(backup.name)) (snapshot \(shortID(backup.snapshot)) of \(time.date(backup.createdAt)))"
            let files = "\(HumanText.count(backup.lostFiles, "file")) (\(HumanText.bytes(Int(backup.lostBytes))))"
            lines.append("\(name): \(backup.lostFiles == 0 ? "no files" : files) would be lost")
            if backup.isIndexLost {
                lines.append("  this snapshot could no longer be recovered with the recovery phrase")
            }
            lines += backup.paths.map { "  " + SafeText.line($0.text) }
            let more = backup.lostFiles - backup.paths.count
            if more > 0 { lines.append("  and \(HumanText.count(more, "more file")), not listed") }
            if let blocked = backup.blockedFiles {
                lines.append(
                    "  \(HumanText.count(blocked, "file")) could not be restored until there is a broker again")
            }
        }
        lines += logs.map { "log \(SafeText.line($0)): events would be lost" }
        lines += keys.map {
            SafeText.line("vault \($0.vault): \($0.person) could not obtain the key: \($0.problem ?? "")")
        }
        if let remedy, backups.contains(where: { $0.blockedFiles != nil }) { lines.append("hint: \(remedy)") }
        if backups.isEmpty, logs.isEmpty { lines.append("there are no snapshots") }
        if losesMachine { lines.append("changes made since these snapshots would also be lost") }
        return lines.joined(separator: "\n")
    }

    package var shortfall: Failure? {
        logs.isEmpty && keys.isEmpty
            && !backups.contains { $0.lostFiles > 0 || $0.isIndexLost || $0.blockedFiles != nil }
            ? nil : Failure(.partly, [])
    }
}

extension AcceptReport {
    package func text(_ time: TimeText) -> String {
        let shown = SafeText.line(name)
        guard !released.isEmpty || accepted != nil || isRetired == true else {
            return "nothing to accept: \(shown) has no warning and no held snapshot"
        }
        var lines = released.isEmpty && accepted == nil ? [] : ["accepted the current contents of \(shown)"]
        lines += (accepted ?? []).map {
            "no longer reported: " + $0.cause.text(path: SafeText.line($0.path.text), detail: SafeText.line($0.detail))
        }
        lines += released.map {
            "the retention policy may now forget snapshot \($0.line(time)); "
                + "run `quloud snapshots pin \(shortID($0.id))` to keep it"
        }
        if isRetired == true { lines.append("no further backup of \(shown) is expected; its snapshots stay") }
        return lines.joined(separator: "\n")
    }
}

extension DeclareLostReport {
    package var text: String {
        "declared \(SafeText.line(name)) lost, with \(HumanText.count(copies, "replica")) of your chunks. "
            + "The running node will replace them, or run `quloud repair` to do it now. "
            + "If the holder returns, its replicas count again"
    }
}
