import QuloudCore
import QuloudServices

extension RewriteReport {
    package func text(_ time: TimeText) -> String {
        guard !snapshots.isEmpty || !kept.isEmpty || !shares.isEmpty else {
            return "no snapshot has anything that matches"
        }
        var lines = paths.map { "  " + SafeText.line($0.text) } + (paths.count >= 100 ? ["  and perhaps more"] : [])
        lines.append("\(isDry ? "would rewrite" : "rewrote") \(HumanText.count(snapshots.count, "snapshot"))")
        if otherNames > 0 {
            lines.append(
                "\(HumanText.count(otherNames, "file stays", "files stay")) under the name of a hard link that does not match"
            )
        }
        lines += remains(time)
        guard !isDry else {
            return (lines + ["nothing was changed; add --yes to rewrite, which cannot be undone"]).joined(
                separator: "\n")
        }
        lines.append(
            "`quloud prune` releases their bytes, but the deletion lock keeps those until \(time.date(lockedUntil)), and holders' trash for some days more"
        )
        lines.append("until then, `quloud undelete` can bring back a forgotten snapshot that has the files")
        lines.append("delete or exclude the files too, or the next backup saves them again")
        return lines.joined(separator: "\n")
    }

    private func remains(_ time: TimeText) -> [String] {
        kept.map { one in
            let id = shortID(one.snapshot.id)
            return switch one.reason {
            case .pinned: "snapshot \(id) keeps them, because it is pinned; unpin it, then rewrite again"
            case .held:
                "snapshot \(id) keeps them, because it is held until \(time.date(one.snapshot.hold?.until ?? 0)); `quloud accept` ends the hold"
            case .emptied: "snapshot \(id) has nothing else; forget it instead"
            }
        }
            + shares.map {
                "share \(shortID($0)) keeps them, or chunks with their bytes; end it with `quloud share end \(shortID($0))`"
            }
    }

    package var shortfall: Failure? {
        guard !isDry, !kept.isEmpty || !shares.isEmpty else { return nil }
        return Failure(
            .partly, "some snapshots or shares still have the files", hint: "the result says what to do about each")
    }
}
