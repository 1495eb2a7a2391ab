import QuloudCore
import QuloudServices

extension HealReport {
    package var text: String {
        let moves =
            moved + unmoved == 0
            ? nil
            : "moved \(HumanText.number(moved)) of \(HumanText.count(moved + unmoved, "copy", "copies")) away from holders that are "
                + "leaving" + (unmoved > 0 ? "; the rest goes once other holders have proved theirs" : "")
        let away = offlineHolders.flatMap {
            $0.isEmpty ? nil : "\(HumanText.offline($0)); copies there are replaced when [audit] grace is over"
        }
        guard chunks > 0 else {
            let copied =
                replicasPlaced > 0 && moves == nil ? "uploaded \(HumanText.count(replicasPlaced, "replica"))" : nil
            let lines = [moves, copied, away].compactMap(\.self)
            return lines.isEmpty ? "nothing to heal: every chunk has its quorum" : lines.joined(separator: "\n")
        }
        var lines = [
            "healed \(HumanText.number(healed)) of \(HumanText.count(chunks, "chunk")): "
                + "\(HumanText.count(replicasPlaced, "replica")) placed in "
                + HumanText.duration(Duration(reported: seconds))
                + (fetchedBytes > 0 ? "; \(HumanText.bytes(Int(fetchedBytes))) came from holders" : "")
        ]
        lines += [moves, away].compactMap(\.self)
        lines += unrecoverable.map { "no copy found: chunk \(shortID($0))" }
        lines += lostPaths.map { "no copy found: \(SafeText.line($0))" }
        if isAccepted, !unrecoverable.isEmpty {
            lines.append("accepted: these snapshots stay incomplete, and status no longer mentions it")
        }
        return lines.joined(separator: "\n")
    }

    private var outage: Failure? {
        guard let unrestorable, !unrestorable.isEmpty else { return nil }
        let names = unrestorable.map(SafeText.line).joined(separator: ", ")
        guard let offlineHolders, let first = offlineHolders.first else {
            return Failure(
                .partly, "\(names) cannot be recovered now: holders failed to prove copies",
                hint: "quloud audit checks them again")
        }
        return Failure(
            .partly, "\(names) cannot be recovered now: \(HumanText.offline(offlineHolders))",
            hint: "bring it back online; if it is gone for good: quloud friends lost \(SafeText.line(first))")
    }

    /// What is still not as it should be; nil when all is.
    package var shortfall: Failure? {
        let isLoss = !unrecoverable.isEmpty && !isAccepted
        guard stillBelow > 0 || isLoss else { return outage }
        var messages: [String] = []
        if isLoss {
            let paths = lostPaths.isEmpty ? "" : ", \(HumanText.count(lostPaths.count, "path")) affected"
            let verb = unrecoverable.count == 1 ? "chunk has" : "chunks have"
            messages.append(
                "\(HumanText.number(unrecoverable.count)) \(verb) no copy left to heal from\(paths)")
        }
        if stillBelow > 0 {
            let verb = stillBelow == 1 ? "chunk is" : "chunks are"
            messages.append("\(HumanText.number(stillBelow)) \(verb) still below the quorum: too few willing holders")
        }
        return Failure(
            .partly, messages,
            hint: isLoss
                ? "files that are still on this machine: quloud backup stores them again, which mends their snapshots; start all holders and "
                    + "try again; what is gone for good, quloud heal --accept-losses accepts"
                : "start another holder with room; the running node then goes on")
    }
}
