import QuloudCore
import QuloudServices

extension Recoverability {
    /// One row for each set and log. A database gets one if it would not survive the loss of this machine.
    func table(_ time: TimeText) -> String {
        var table = Table([
            ("backup", .left), ("last whole", .left), ("restorable", .left), ("from the words", .left),
            ("without this site", .left), ("holders to spare", .right),
        ])
        func answer(_ value: Bool?) -> String { value.map { $0 ? "yes" : "NO" } ?? "no label" }
        for item in backups + items.filter({ $0.kind == .database && !$0.survivesMachineLoss }) {
            table.add([
                item.title, time.relative(item.wholeAt), answer(item.isRestorable), answer(item.survivesMachineLoss),
                answer(item.survivesSiteLoss), item.spareHolders < 0 ? "–" : HumanText.number(item.spareHolders),
            ])
        }
        return table.text
    }
}

extension [Recoverability.ShrunkFolder] {
    /// For a command that has read a snapshot in which these folders lack files.
    var shortfall: Failure? {
        guard let first else { return nil }
        return Failure(
            .partly, map { "\(SafeText.line($0.path.text)) was empty or much smaller when this snapshot was made" },
            hint:
                "snapshot \(shortID(first.snapshot)) has the missing files: quloud restore \(shortID(first.snapshot)) --to FOLDER"
        )
    }
}

extension IfLostReport {
    package func text(_ time: TimeText) -> String {
        var lines: [String] = []
        let names = holders.map(SafeText.line)
        lines.append("assuming the loss of " + ((losesMachine ? ["this machine"] : []) + names).joined(separator: ", "))
        if !offlineHolders.isEmpty { lines.append("\(HumanText.offline(offlineHolders)) now, and not counted either") }
        for backup in backups {
            let name =
                "\(SafeText.line(backup.name)) (snapshot \(shortID(backup.snapshot)) of \(time.date(backup.createdAt)))"
            let files = "\(HumanText.count(backup.lostFiles, "file")), \(HumanText.bytes(Int(backup.lostBytes))),"
            lines.append("\(name): \(backup.lostFiles == 0 ? "no file" : files) would be lost")
            if backup.isIndexLost { lines.append("  the recovery words would no longer lead to this snapshot") }
            lines += backup.paths.map { "  " + SafeText.line($0.text) }
            let more = backup.lostFiles - backup.paths.count
            if more > 0 { lines.append("  and \(HumanText.count(more, "more file")), not listed") }
        }
        lines += logs.map { "log \(SafeText.line($0)): events would be lost" }
        if backups.isEmpty, logs.isEmpty { lines.append("there is no snapshot") }
        if losesMachine { lines.append("changes since these snapshots would be lost, too") }
        return lines.joined(separator: "\n")
    }

    package var shortfall: Failure? {
        logs.isEmpty && !backups.contains { $0.lostFiles > 0 || $0.isIndexLost } ? nil : Failure(.partly, [])
    }
}

extension AcceptReport {
    package func text(_ time: TimeText) -> String {
        guard !released.isEmpty else { return "nothing to accept: no folder of \(SafeText.line(name)) has shrunk" }
        return
            (["accepted \(SafeText.line(name)) as it is now"]
            + released.map {
                "retention may now forget snapshot \($0.line(time)); quloud snapshots pin \(shortID($0.id)) keeps it"
            }).joined(separator: "\n")
    }
}

extension DeclareLostReport {
    package var text: String {
        "\(SafeText.line(name)) is declared lost, with \(HumanText.count(copies, "copy", "copies")) of your chunks. The running "
            + "node replaces them, and quloud heal does it now. If it comes back, its copies count again"
    }
}
