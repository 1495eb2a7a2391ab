import QuloudCore
import QuloudServices

extension ForgetReport {
    package func text(_ time: TimeText) -> String {
        var lines = forgotten.map { "forgot snapshot \($0.line(time))" }
        if let deleted {
            let which = deleted.count == 1 ? "it is" : "they are"
            lines.append(
                "a full store needed the space, and has deleted the only replica of the data of "
                    + "\(HumanText.shortList(deleted.map { shortID($0) })); \(which) gone for good")
            if deleted.count == forgotten.count { return lines.joined(separator: "\n") }
        }
        let next =
            "run `quloud prune` to free the space; until then, `quloud undelete` can bring a snapshot back, "
            + "unless a full store has deleted its data"
        return (lines + [next]).joined(separator: "\n")
    }

    /// Holders that did not hear of it would bring the snapshots back.
    package var shortfall: Failure? { Self.shortfall(headCopies: headCopies, quorum: quorum) }

    static func shortfall(headCopies: Int, quorum: Int) -> Failure? {
        guard headCopies < quorum else { return nil }
        return Failure(
            .partly,
            "a recovery could still find the forgotten snapshots: the new catalog head is on \(headCopies) of "
                + HumanText.count(quorum, "holder"),
            hint: "bring offline holders back online; the running node sends them the catalog head every hour")
    }
}

extension UndeleteReport {
    package func text(_ time: TimeText) -> String {
        let back = "undeleted snapshot \(snapshot.line(time))"
        guard snapshot.isPinned else { return back }
        return back
            + " and pinned it so that the retention policy keeps it; "
            + "run `quloud snapshots unpin \(shortID(snapshot.id))` to unpin it"
    }

    package var loss: Failure? {
        guard missingChunks > 0 else { return nil }
        return Failure(
            .loss,
            "the snapshot is incomplete: no destination has \(HumanText.number(missingChunks)) of its chunks any more",
            hint: "run `quloud repair` to upload the data again from unchanged local files; "
                + "a restore lists the affected files")
    }
}

extension SnapshotReport {
    /// "3f9c0a1b2c3d of 2026-11-02 09:30 (/home/ada)"
    func line(_ time: TimeText) -> String {
        let folders = roots.map(\.text).joined(separator: ", ")
        return SafeText.line("\(shortID(id)) of \(time.date(createdAt)) (\(folders))")
    }
}
