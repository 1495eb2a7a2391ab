import QuloudCore
import QuloudServices

extension RestoreReport {
    package func text(_ time: TimeText) -> String {
        let took = Duration(reported: seconds)
        let there = unchanged > 0 ? " (\(HumanText.number(unchanged)) of them there already)" : ""
        let older =
            newer > 0 ? "; \(HumanText.count(newer, "newer snapshot does", "newer snapshots do")) not have it" : ""
        let missed =
            missed > 0
            ? "\n\(HumanText.count(missed, "file or folder", "files or folders")) could not be read, or changed meanwhile, when "
                + "this snapshot was made: an older one may have more (quloud snapshots)" : ""
        return "restored \(HumanText.count(files, "file"))\(there), \(HumanText.bytes(Int(bytes))), from snapshot "
            + "\(shortID(snapshot)) of \(time.date(takenAt)) into \(target) in "
            + "\(HumanText.duration(took)) (\(HumanText.rate(bytes: Int(bytes), in: took)))\(older)\(missed)"
    }

    /// The same for what somebody else shares.
    package func openedText(_ time: TimeText) -> String {
        let took = Duration(reported: seconds)
        return "\(HumanText.count(files, "file")), \(HumanText.bytes(Int(bytes))), as of \(time.date(takenAt)), "
            + "came into \(target) in \(HumanText.duration(took))"
    }

    /// Why not everything is there as it was; nil when it is.
    package var shortfall: Failure? {
        var parts: [String] = []
        if problems > 0 {
            parts.append("\(HumanText.count(problems, "file or folder", "files or folders")) could not be restored")
        }
        if incomplete > 0 {
            let count = HumanText.count(incomplete, "file or folder is", "files or folders are")
            parts.append("\(count) there, but not in all as saved")
        }
        guard !parts.isEmpty else { return nil }
        return Failure(
            .partly, parts.joined(separator: "; "),
            hint: "the warnings name them; what was not named is as it was. Run it again for what was missing, with "
                + "--overwrite to replace files that differ")
    }
}
