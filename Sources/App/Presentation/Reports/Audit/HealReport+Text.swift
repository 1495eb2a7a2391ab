import QuloudCore
import QuloudServices

extension HealReport {
    package var text: String {
        guard let stores else { return peerText }
        let own = "wrote \(HumanText.count(storeCopies ?? 0, "chunk")) to own stores: \(stores.outcome)"
        let isQuiet = chunks + replicasPlaced + moved + unmoved == 0 && offlineHolders?.isEmpty != false
        let lost = isQuiet ? lostPaths.map { "no replica found: \(SafeText.line($0))" } : [peerText]
        return (lost + [own]).joined(separator: "\n")
    }

    private var peerText: String {
        let moves =
            moved + unmoved == 0
            ? nil
            : "moved \(HumanText.number(moved)) of \(HumanText.count(moved + unmoved, "replica")) "
                + "off holders that are leaving, or from strangers to members"
                + (unmoved > 0 ? "; the rest will follow once their replacements are verified" : "")
        let away = offlineHolders.flatMap {
            $0.isEmpty
                ? nil
                : "\(HumanText.offline($0, unusable: unusableHolders)); replicas there are replaced after [audit] grace"
        }
        guard chunks > 0 else {
            let copied =
                replicasPlaced > 0 && moves == nil
                ? "uploaded \(HumanText.count(replicasPlaced, "replica"))" : nil
            let lines = [moves, copied, away].compactMap(\.self)
            return lines.isEmpty
                ? "nothing to repair: every chunk has the required number of replicas" : lines.joined(separator: "\n")
        }
        var lines = [
            "repaired \(HumanText.number(healed)) of \(HumanText.count(chunks, "chunk")): "
                + "uploaded \(HumanText.count(replicasPlaced, "replica")) in "
                + HumanText.duration(Duration(reported: seconds))
                + (fetchedBytes > 0 ? "; downloaded \(HumanText.bytes(Int(fetchedBytes))) from holders" : "")
        ]
        lines += [moves, away].compactMap(\.self)
        lines += unrecoverable.map { "no replica found: chunk \(shortID($0))" }
        lines += lostPaths.map { "no replica found: \(SafeText.line($0))" }
        if isAccepted, !unrecoverable.isEmpty {
            lines.append("losses accepted: these snapshots stay incomplete, and `quloud status` no longer reports them")
        }
        return lines.joined(separator: "\n")
    }

    private var outage: Failure? {
        guard let unrestorable, !unrestorable.isEmpty else { return nil }
        let names = unrestorable.map(SafeText.line).joined(separator: ", ")
        guard let offlineHolders, let first = offlineHolders.first else {
            return Failure(
                .partly, "\(names) cannot be recovered right now: some replicas could not be verified",
                hint: "run `quloud audit` to check them again")
        }
        return Failure(
            .partly,
            "\(names) cannot be recovered right now: \(HumanText.offline(offlineHolders, unusable: unusableHolders))",
            hint: offlineHint(first, of: offlineHolders.count, unusable: unusableHolders))
    }

    /// What is still not as it should be; nil when all is.
    package var shortfall: Failure? {
        let isLoss = !unrecoverable.isEmpty && !isAccepted
        guard stillBelow > 0 || isLoss else { return stores?.shortfall ?? outage }
        var messages: [String] = []
        if isLoss {
            let paths = lostPaths.isEmpty ? "" : " (\(HumanText.count(lostPaths.count, "path")) affected)"
            messages.append(
                "cannot repair \(HumanText.count(unrecoverable.count, "chunk")): no replica was found\(paths)")
        }
        if stillBelow > 0 {
            let chunks = HumanText.count(stillBelow, "chunk still has", "chunks still have")
            let cause = HumanText.tooFewHolders(
                offline: offlineHolders ?? [], unusable: unusableHolders, leftOut: leftOutHolders)
            let unsearched = unseenDisk.map { "the recovery has not searched store \(SafeText.line($0.name))" }
            messages.append("\(chunks) too few replicas: \(unsearched ?? cause)")
        }
        return Failure(
            .partly, messages + (stores?.shortfall?.messages ?? []),
            hint: isLoss
                ? "\(Wording.connectAll) and try again; if you still have the files, run `quloud backup` to store "
                    + "them again, which also repairs their snapshots; if they are gone for good, run "
                    + "`quloud repair --accept-losses`"
                : replicaHint)
    }

    /// It may have the chunks that a recovery has not found, and no holder can help with those.
    private var unseenDisk: StoreStatus? { stores?.first { $0.isAway && $0.isUnseen } }

    private var replicaHint: String {
        if let name = unseenDisk?.name {
            return "plug it in and try again; if it is gone for good, run "
                + "`quloud stores remove \(Wording.argument(name))`"
        }
        if let first = unusableHolders?.first { return offlineHint(first, of: 1, unusable: unusableHolders) }
        return leftOutHolders?.hint
            ?? "add a holder with free space, or bring one back online, and the running node will upload the rest"
    }
}
