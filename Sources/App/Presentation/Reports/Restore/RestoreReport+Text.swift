import QuloudCore
import QuloudServices

extension RestoreReport {
    package func text(_ time: TimeText) -> String {
        let took = Duration(reported: seconds)
        let there = unchanged > 0 ? " (\(HumanText.number(unchanged)) already present)" : ""
        let older =
            newer > 0
            ? "; \(HumanText.count(newer, "newer snapshot does", "newer snapshots do")) not contain the requested paths"
            : ""
        let source =
            parts.map { HumanText.count($0.count, "snapshot") }
            ?? "snapshot \(shortID(snapshot)) of \(time.date(takenAt))"
        let each = (parts ?? []).map { part in
            let origin = "snapshot \(shortID(part.snapshot)) of \(time.date(part.takenAt))"
            if part.files == 0, part.problems == 0, parts?.first != part {
                return "\n  \(SafeText.line(part.name)): no further files in \(origin)"
            }
            return "\n  \(SafeText.line(part.name)): \(HumanText.count(part.files, "file")), "
                + "\(HumanText.bytes(Int(part.bytes))), from \(origin)"
                + (part.problems > 0 ? "; \(HumanText.number(part.problems)) not restored" : "")
        }
        let others = leftOut.map {
            "\nnot in this snapshot: \(SafeText.line(Wording.enumeration($0))); "
                + "run `quloud restore --all` to restore those too"
        }
        return "restored \(HumanText.count(files, "file"))\(there), \(HumanText.bytes(Int(bytes))), from \(source) "
            + "into \(target) in \(HumanText.duration(took)) (\(HumanText.rate(bytes: Int(bytes), in: took)))"
            + "\(each.joined())\(older)\(displacement)\(others ?? "")"
    }

    private var displacement: String {
        guard let displaced else { return "" }
        let count = HumanText.count(displaced, "file or link with a folder", "files or links with folders")
        let names = (displacedPaths ?? []).prefix(20).map { "\n  " + SafeText.line($0.text) }
        let more = displaced > names.count ? "\n  and \(HumanText.number(displaced - names.count)) more" : ""
        return "\nreplaced \(count):\(names.joined())\(more)"
    }

    /// The same for what somebody else shares.
    package func openedText(_ time: TimeText) -> String {
        let took = Duration(reported: seconds)
        return "downloaded \(HumanText.count(files, "file")), \(HumanText.bytes(Int(bytes))), "
            + "as of \(time.date(takenAt)), into \(target) in \(HumanText.duration(took))"
    }

    /// The command for what the restore helper has refused, and what that command leaves undone.
    package var rootRemedy: String? {
        guard let rootCommand else { return nil }
        guard incomplete > 0, !rootCommand.contains(" --overwrite ") else { return "`\(rootCommand)`" }
        // The option is not part of the command, because the user has chosen to keep files that differ.
        return "`\(rootCommand)`; to correct the attributes of files that are already there, add --overwrite, "
            + "which also replaces files that differ"
    }

    /// Why not everything is there as it was; nil when it is.
    package var shortfall: Failure? {
        var parts: [String] = []
        if problems > 0 {
            parts.append("\(HumanText.count(problems, "file or folder", "files or folders")) could not be restored")
        }
        if incomplete > 0 {
            let count = HumanText.count(incomplete, "file or folder was", "files or folders were")
            parts.append("\(count) restored, but not exactly as saved")
        }
        guard !parts.isEmpty else { return caveats?.shortfall ?? shrunk?.shortfall }
        return Failure(
            .partly, parts.joined(separator: "; "),
            hint: rootRemedy.map { "everything else was restored exactly; for the rest, run \($0)" }
                ?? "see the warnings for the paths and what to do; everything else was restored exactly")
    }
}
