import QuloudCore
import QuloudDatabases
import QuloudServices

extension [DatabaseReport] {
    package func text(_ time: TimeText) -> String {
        guard !isEmpty else {
            return "no snapshot contains an SQLite database; backups detect them automatically\n"
                + "\(ServerDump.whereToLook)\n"
        }
        var table = Table([
            ("database", .left), ("set", .left), ("size", .right), ("backed up", .left), ("last drill", .left),
        ])
        for database in self {
            let tried = database.drilledAt.map { time.shortAgo($0) } ?? "never"
            table.add([
                database.path.text, database.set.isEmpty ? "–" : database.set, HumanText.bytes(Int(database.bytes)),
                time.shortAgo(database.takenAt), database.problem == nil ? tried : "failed \(tried)",
            ])
        }
        return table.text
    }
}

extension [DatabaseVersionReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("since", .left), ("until", .left), ("size", .right), ("snapshots", .right), ("last snapshot", .left),
            ("sha256", .left),
        ])
        for version in self {
            table.add([
                time.second(version.firstAt), time.second(version.lastAt), HumanText.bytes(Int(version.bytes)),
                HumanText.number(version.snapshots), shortID(version.snapshot), shortID(version.sha256),
            ])
        }
        return table.text
    }
}

extension DatabaseRestoreReport {
    package func text(_ time: TimeText) -> String {
        if let problem { return "\(path) was not restored: \(SafeText.line(problem))" }
        let later = unreadAt.map {
            "\nthe backup of \(time.date($0)) has no newer version: \(SafeText.line(unreadReason ?? ""))"
        }
        return
            "restored \(path) as of \(time.date(takenAt)) to \(target): \(HumanText.bytes(Int(bytes))), verified\(later ?? "")"
    }
}

extension [DatabaseRestoreReport] {
    package var shortfall: Failure? {
        databaseShortfall(count { $0.problem != nil }, "database was not restored", "databases were not restored")
            ?? flatMap { $0.shrunk ?? [] }.shortfall ?? outdated
    }

    private var outdated: Failure? {
        let count = count { $0.unreadAt != nil }
        guard count > 0 else { return nil }
        return Failure(
            .partly,
            "\(HumanText.count(count, "database is", "databases are")) older than the last backup, which could not read \(count == 1 ? "it" : "them")",
            hint: "this is the last good version; later changes are only in the original file")
    }
}

extension DatabaseDrillReport {
    package func text(_ time: TimeText) -> String {
        if let problem { return "drill of \(path) failed: \(SafeText.line(problem))" }
        let took = HumanText.duration(Duration(reported: seconds))
        return
            "test-restored and verified \(path) as of \(time.date(takenAt)): \(HumanText.bytes(Int(bytes))) in \(took)"
    }
}

extension [DatabaseDrillReport] {
    package var shortfall: Failure? {
        databaseShortfall(count { $0.problem != nil }, "database failed the drill", "databases failed the drill")
            ?? flatMap { $0.shrunk ?? [] }.shortfall
    }
}

private func databaseShortfall(_ failed: Int, _ one: String, _ many: String) -> Failure? {
    guard failed > 0 else { return nil }
    return Failure(
        .partly, HumanText.count(failed, one, many),
        hint: "see above for the cause; \(Wording.connectAll), then run `quloud audit` and `quloud repair`")
}
