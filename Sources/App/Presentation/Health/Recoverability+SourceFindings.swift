import QuloudCore
import QuloudServices

/// What is wrong with the files of a backup, as opposed to its copies.
extension Recoverability.Item {
    func sourceFindings(_ time: TimeText) -> [Finding] {
        guard let source else { return [] }
        let findings =
            shrunk.map { loss($0, time) } + source.gaps.map(gap)
            + [ageFinding(time) == nil ? failure(source, time) : nil, holds(source)].compactMap(\.self)
        return findings.map { finding in
            var acceptable = finding
            acceptable.accepts = source.argument
            return acceptable
        } + [differing(source)].compactMap(\.self)
    }

    private var accept: String { "`quloud accept \(Wording.argument(SafeText.line(source?.argument ?? name)))`" }

    private var backUpAgain: String {
        kind == .set ? "run `quloud backup \(Wording.argument(title))`" : "run the backup again"
    }

    private func loss(_ folder: Recoverability.ShrunkFolder, _ time: TimeText) -> Finding {
        let (cause, path) = (folder.cause ?? .lost, SafeText.line(folder.path.text))
        let fact =
            folder.detail.map { cause.text(path: path, detail: SafeText.line($0)) }
            ?? (folder.isLossOfFiles
                ? "most or all files in \(path), or in one of its subfolders, are missing from the last backup"
                : cause.caveat(path: path).replacing("this snapshot", with: "the last snapshot"))
        let restore = "`quloud restore \(shortID(folder.snapshot)) \(Wording.argument(path)) --to / --overwrite`"
        let hint =
            switch cause {
            case .replaced:
                "check the files; if they are ruined, run \(restore) and back up again; if the change was meant, run \(accept)"
            case .damaged:
                "check the file and its disk; if it is damaged, run \(restore) and back up again; if a program changed it, run \(accept)"
            case .dumpFailed:
                "check the database, its disk and the command that dumps it, and back up again; if it is meant to be this small, run \(accept)"
            case .unreadable: "fix the permissions or the disk and back up again; to give up these files, run \(accept)"
            case .unmounted: "mount the disk and back up again; if you meant to remove it, run \(accept)"
            default:
                "mount the disk if it is away, or run \(restore), and back up again; "
                    + "if you meant to delete or exclude the files, run \(accept)"
            }
        let kept =
            "\(folder.isLossOfFiles ? "the files are" : "the earlier content is") kept in snapshot \(shortID(folder.snapshot)) from \(time.date(folder.snapshotAt))"
        var finding = Finding(
            .attention, cause.findingName, of: "\(name) \(folder.path.text)", "\(fact); \(kept)", hint: hint)
        finding.snapshot = folder.snapshot
        return finding
    }

    private func gap(_ problem: SourceProblem) -> Finding {
        let path = SafeText.line(problem.path.text)
        let remedy =
            switch problem.cause {
            case .device: "remove it from the set, and save it with `sudo quloud backup \(Wording.argument(path))`"
            case .subvolume: "add it, or a snapshot of it, to the backup"
            case .mountSkipped: "add it to the backup, or exclude it"
            case .liveServer:
                "exclude the folder and back up a dump instead, or stop the server with a `before` command"
            default: "check that its disk is mounted, and that it has files that are neither links nor excluded"
            }
        return Finding(
            problem.cause == .mountSkipped ? .note : .attention, problem.cause.findingName,
            of: "\(name) \(problem.path.text)",
            problem.cause.text(path: path, detail: SafeText.line(problem.detail)),
            hint: "\(remedy); if this is as you want it, run \(accept)")
    }

    private func failure(_ source: Recoverability.Source, _ time: TimeText) -> Finding? {
        source.problem.map {
            Finding(
                .attention, .backupFailed, of: name, "the last backup of \(title) failed: \(SafeText.line($0))",
                hint:
                    "the last successful backup was \(time.ago(source.lastAt)); \(backUpAgain), or \(accept) if you no longer need it"
            )
        }
    }

    /// nil unless a backup that no schedule runs is overdue.
    func ageFinding(_ time: TimeText) -> Finding? {
        guard let source, source.recency(at: time.moment)?.isAlarming == true else { return nil }
        let age = time.age(ofBackup: source.lastAt)
        let habit = source.usualGapSeconds.map {
            "; it used to run every \(HumanText.duration(Duration(reported: $0)))"
        }
        var finding = Finding(
            .attention, .backupsOld, of: name, "the last backup of \(title) \(age)\(habit ?? "")",
            hint: "check the timer that should run it, and \(backUpAgain); if you no longer need it, run \(accept)")
        if let failed = failure(source, time) {
            finding = failed
            finding.text = "the last successful backup of \(title) \(age); \(failed.text)"
        }
        finding.accepts = source.argument
        return finding
    }

    /// A loss that has a finding explains its own hold.
    private func holds(_ source: Recoverability.Source) -> Finding? {
        guard shrunk.isEmpty, source.heldBytes > source.bytes else { return nil }
        return Finding(
            .note, .holdsLarge, of: name,
            "\(HumanText.count(source.heldSnapshots, "held snapshot")) of \(title) keep\(source.heldSnapshots == 1 ? "s" : "") "
                + "\(Wording.bytes(source.heldBytes)) of vanished files, while the backup itself has \(Wording.bytes(source.bytes))",
            hint: "`quloud snapshots` shows the holds; if you do not need those files, run \(accept)")
    }

    private func differing(_ source: Recoverability.Source) -> Finding? {
        guard !source.differing.isEmpty else { return nil }
        let files = HumanText.shortList(source.differing.map { SafeText.line($0.text) })
        return Finding(
            .attention, .drillDiffers, of: name,
            "a drill found other content under an unchanged size and times in \(files)",
            hint: "\(backUpAgain); it saves the new content and keeps the old")
    }
}

extension SourceWarning.Cause {
    fileprivate var findingName: Finding.Name {
        switch self {
        case .lost, .unmounted, .unreadable: .sourceShrunk
        case .replaced: .sourceReplaced
        case .dumpFailed: .dumpFailed
        case .damaged: .sourceDamaged
        case .empty, .device, .subvolume, .mountSkipped: .sourceSkipped
        case .liveServer: .serverLive
        }
    }
}
