import QuloudCore
import QuloudServices

extension [UndoableRestore] {
    package func table(_ time: TimeText) -> String {
        var table = Table([
            ("restore", .left), ("started", .left), ("set aside", .right), ("kept until", .left), ("what", .left),
        ])
        for one in self {
            let state = one.isUndone ? " (undone)" : one.written == nil ? " (running or interrupted)" : ""
            table.add([
                String(one.id.prefix(8)), time.date(one.startedAt), one.setAsideBytes.map { Wording.bytes($0) } ?? "–",
                time.date(one.keptUntil), one.title + state,
            ])
        }
        return table.text
    }
}

extension UndoReport {
    package var text: String {
        "put back \(HumanText.count(returned, "file")), and moved \(HumanText.count(removed, "restored file")) aside"
    }

    package var shortfall: Failure? {
        guard problems > 0 else {
            guard wasInterrupted == true else { return nil }
            return Failure(
                .partly, "an earlier release began that restore, and did not finish it",
                hint: "if a power cut ended it, look for the last files that it added, and delete them")
        }
        let summary =
            "\(HumanText.count(problems, "file or folder was", "files or folders were")) not put back as before"
        return Failure(
            .partly, [summary] + reasons.prefix(10).map { SafeText.line($0) },
            hint:
                "move away what is in the way, then undo again; for what only root can restore, use `sudo quloud restores undo ID`"
        )
    }
}

extension RestoreChangesReport {
    package var text: String {
        func files(_ group: Group) -> String {
            "\(HumanText.count(group.count, "file")), \(Wording.bytes(group.bytes))"
        }
        var facts = Facts()
        facts.add("would add", files(added))
        facts.add("would replace", files(replaced))
        if kept.count > 0 { facts.add("would skip", "\(files(kept)) that differ, unless you add --overwrite") }
        facts.add(
            "would delete",
            "\(HumanText.count(deleted.count, "file or folder", "files or folders")), \(Wording.bytes(deleted.bytes))")
        if spared > 0 {
            facts.add("would spare", "\(HumanText.count(spared, "entry", "entries")) that the backup may have left out")
        }
        if let rootCommand { facts.add("needs root", "\(files(refused)); run \(rootCommand)") }
        for warning in warnings ?? [] { facts.add("other owner", SafeText.line(warning)) }
        for disk in disks where disk.neededBytes > disk.freeBytes {
            facts.add(
                "too little space",
                "\(disk.mount) needs \(Wording.bytes(disk.neededBytes)), and has \(Wording.bytes(disk.freeBytes))")
        }
        return String(facts.text.dropLast())
    }
}

extension RestoreReport {
    /// What was deleted, and how to undo it.
    package func deletion(_ time: TimeText) -> String {
        let undo =
            undoable.map {
                "\nuntil \(time.date($0.keptUntil)), `quloud restores undo \($0.id.prefix(8))` takes this back"
            } ?? ""
        guard let deleted else { return undo }
        let stay =
            spared.flatMap { $0 > 0 ? "; spared \(HumanText.number($0)) that the backup may have left out" : nil } ?? ""
        let count = HumanText.count(deleted, "extra file or folder", "extra files or folders")
        return "\n\(deleted > 0 ? "moved \(count) aside" : "nothing was deleted")\(stay)\(undo)"
    }
}
