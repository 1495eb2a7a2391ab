import QuloudCore
import QuloudServices

extension RecoverReport {
    package func text(_ time: TimeText) -> String {
        (first.map { $0.text(time) + "\n" } ?? "")
            + "recovered catalog head \(headSequence): \(HumanText.count(snapshots, "snapshot")), "
            + "\(HumanText.count(chunks, "chunk")), \(HumanText.count(replicas, "replica")) in "
            + HumanText.duration(Duration(reported: seconds))
            + (newestSnapshotAt.map { "\nthe newest snapshot is from \(time.date($0))" } ?? "")
            + (offline.map {
                "\nnot heard from: \(SafeText.line(Wording.enumeration($0))); replicas there count once they are online"
            } ?? "")
            + (keptUntil.map {
                "\nholders will keep the data until at least \(time.date($0)); the running node renews the leases"
            } ?? "")
            + (settings.map { "\n" + $0.text(holdEnds: "you restore with `--to /` or back up by hand") } ?? "")
            + (networkText.map { "\n" + $0 } ?? "")
            + (awaited.map { "\n" + $0.text } ?? "")
    }

    /// Says that the recovery found fewer replicas than there should be; nil if it did not.
    package var thinness: String? {
        missingReplicas.map {
            "found \(HumanText.count($0, "replica")) fewer than the lost machine's settings asked for; "
                + "the running node looks for them again, and replaces those that it does not find"
        }
    }

    /// The same without commands, for the setup wizard.
    package func browserText(_ time: TimeText) -> String {
        let newest = newestSnapshotAt.map { "; the newest is from \(time.date($0))" } ?? ""
        let silent = offline.map {
            "not heard from: \(SafeText.line(Wording.enumeration($0))), where later snapshots may be"
        }
        let lines = [
            "recovered \(HumanText.count(snapshots, "snapshot"))\(newest)", silent,
            settings?.text(holdEnds: "you restore their files"),
        ]
        return lines.compactMap(\.self).joined(separator: "\n")
    }

    /// What could not be found again; nil when all was.
    package var shortfall: Failure? {
        if isPhraseReplaced == true {
            return Failure(
                .partly, "this recovery phrase has been replaced: only the backups from before that were recovered",
                hint: "stop the node if it runs, and run `quloud recover` with the new phrase")
        }
        if listLost {
            return Failure(
                .partly,
                snapshots == 0
                    ? "the snapshot list is lost: earlier backups cannot be restored"
                    : "the newest snapshot list is lost: snapshots that are not in an older list cannot be restored",
                hint: "run `quloud backup` now; it continues the existing history")
        }
        if unlearntSnapshots > 0 {
            return Failure(
                .partly,
                "no destination returned the manifest of \(HumanText.count(unlearntSnapshots, "snapshot")): those files "
                    + "cannot be restored, audited or repaired yet",
                hint: "\(Wording.connectAll), then start the daemon or run `quloud repair` to fetch the manifests")
        }
        if let firstProblem {
            return Failure(
                .partly, "the files named with --first were not restored: \(firstProblem)",
                hint: "the catalog was recovered; run `quloud restore` to restore the files")
        }
        if let unanswered {
            return Failure(
                .partly,
                "\(SafeText.line(Wording.subject(unanswered))) connected, but did not answer, "
                    + "so replicas or newer snapshots may be missing",
                hint: "check the disks there, then run `quloud recover` again")
        }
        if let damagedStores {
            return Failure(
                .partly,
                "the newest catalog head in store \(SafeText.line(damagedStores.joined(separator: ", "))) is damaged, "
                    + "so the latest snapshots may be missing",
                hint: "if you have another store or holders, recover from those before you back up again")
        }
        guard missingChunks > 0 else { return nil }
        if let awaited {
            return Failure(
                .partly,
                "\(HumanText.count(missingChunks, "chunk is", "chunks are")) not checked yet, and may be on "
                    + Wording.enumeration(awaited.map(\.title)),
                hint: "`quloud status` says how to reach each source, and shows what can be restored")
        }
        if settings?.stores?.isEmpty == false {
            return Failure(
                .partly,
                "\(HumanText.count(missingChunks, "chunk")) could not be found in the stores or on the holders at hand",
                hint: "\(Wording.connectAll), then run `quloud repair`; "
                    + "`quloud status` shows what can be restored")
        }
        return Failure(
            .partly, "\(HumanText.count(missingChunks, "chunk is", "chunks are")) not on any holder that answered",
            hint: "when more holders are online, run `quloud audit` and `quloud repair`; "
                + "`quloud status` shows what can be restored")
    }
}

extension RestoredSettings {
    fileprivate func text(holdEnds: String) -> String {
        func listed(_ title: String, _ items: [String]) -> [String] {
            items.isEmpty ? [] : ["\(title): \(items.joined(separator: ", "))"]
        }
        let restored =
            listed("  backup sets", sets) + listed("  notifications", notifications) + listed("  stores", stores ?? [])
            + keys.map { "  \($0)" }
        var lines = restored.isEmpty ? [] : ["settings restored into \(file):"] + restored
        if !commands.isEmpty {
            lines +=
                ["these settings run the following commands; check them before you start the node:"]
                + commands.map { "  \($0)" }
        }
        lines += files?.lines ?? []
        lines += (skipped ?? []).map { "warning: left out a saved setting: \($0)" }
        lines += listed("schedules on hold until \(holdEnds)", heldSets)
        lines += listed("not restored, because this machine has its own values", kept)
        if let problem { lines.append("the settings were not restored: \(problem)") }
        if let copy { lines.append("all saved settings are in \(copy)") }
        return lines.map { SafeText.line($0) }.joined(separator: "\n")
    }
}
