import QuloudCore
import QuloudServices

extension RecoverReport {
    package func text(_ time: TimeText) -> String {
        (first.map { $0.text(time) + "\n" } ?? "")
            + "recovered head \(headSequence): \(HumanText.count(snapshots, "snapshot")), "
            + "\(HumanText.count(chunks, "chunk")), \(HumanText.count(replicas, "replica")) in "
            + HumanText.duration(Duration(reported: seconds))
            + (keptUntil.map {
                "\nholders keep the data until at least \(time.date($0)); the running node extends that"
            } ?? "")
            + (settings.map { "\n" + $0.text } ?? "")
    }

    /// What could not be found again; nil when all was.
    package var shortfall: Failure? {
        if listLost {
            return Failure(
                .partly,
                snapshots == 0
                    ? "no list of snapshots is left: what was backed up before cannot be restored"
                    : "the newest list of snapshots is lost: backups that only it named cannot be restored",
                hint: "back up now: the next backup goes on with this history")
        }
        if unlearntSnapshots > 0 {
            return Failure(
                .partly,
                "no holder gave back the list of files of \(HumanText.count(unlearntSnapshots, "snapshot")): their files "
                    + "cannot be restored, nor looked after, yet",
                hint: "start all holders and let \"quloud node\" run, or run \"quloud heal\": both read what is missing"
            )
        }
        if let firstProblem {
            return Failure(
                .partly, "what was to come first was not restored: \(firstProblem)",
                hint: "all the rest is here: quloud restore brings it back")
        }
        guard missingChunks > 0 else { return nil }
        return Failure(
            .partly, "\(HumanText.count(missingChunks, "chunk is", "chunks are")) on no holder that answered",
            hint: "when more holders are up, run \"quloud audit\" and \"quloud heal\"; quloud status tells what is safe"
        )
    }
}

extension RestoredSettings {
    fileprivate var text: String {
        func listed(_ title: String, _ items: [String]) -> [String] {
            items.isEmpty ? [] : ["\(title): \(items.joined(separator: ", "))"]
        }
        let restored =
            listed("  backup sets", sets) + listed("  notifications", notifications) + keys.map { "  \($0)" }
        var lines = restored.isEmpty ? [] : ["settings restored into \(file):"] + restored
        if !commands.isEmpty {
            lines += ["they run these commands; check them before you start the node:"] + commands.map { "  \($0)" }
        }
        lines += listed("they name files that are not on this machine yet", missingFiles)
        lines += listed("scheduled backups wait until you restore with --to / or back up by hand", heldSets)
        lines += listed("not restored, because this machine has its own", kept)
        if let problem { lines.append("the settings were not restored: \(problem)") }
        if let copy { lines.append("all saved settings are in \(copy)") }
        return lines.map { SafeText.line($0) }.joined(separator: "\n")
    }
}
