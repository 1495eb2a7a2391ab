import QuloudCore
import QuloudServices

extension ForgetReport {
    package func text(_ time: TimeText) -> String {
        let lines = forgotten.map { "forgot snapshot \($0.line(time))" }
        return
            (lines + ["\"quloud prune\" frees what no other snapshot needs; until then \"quloud undelete\" undoes this"])
            .joined(separator: "\n")
    }

    /// Holders that did not hear of it would bring the snapshots back.
    package var shortfall: Failure? { Self.shortfall(headCopies: headCopies, quorum: quorum) }

    static func shortfall(headCopies: Int, quorum: Int) -> Failure? {
        guard headCopies < quorum else { return nil }
        return Failure(
            .partly,
            "a recovery from the words would find them still: of the new catalog head, "
                + HumanText.keepers(of: headCopies, quorum),
            hint: "start holders that are away; a node that runs tells them every hour")
    }
}

extension UndeleteReport {
    package func text(_ time: TimeText) -> String {
        let back = "snapshot \(snapshot.line(time)) is back"
        guard snapshot.isPinned else { return back }
        return back
            + ", and pinned so that retention keeps it; quloud snapshots unpin \(shortID(snapshot.id)) ends that"
    }

    package var loss: Failure? {
        guard missingChunks > 0 else { return nil }
        return Failure(
            .loss, "holders deleted \(HumanText.count(missingChunks, "chunk")) of it for good",
            hint:
                "a restore names the files that lack something; quloud heal takes them from this machine if they are unchanged"
        )
    }
}

extension SnapshotReport {
    /// "3f9c0a1b2c3d of 2026-11-02 09:30 (/home/ada)"
    func line(_ time: TimeText) -> String {
        let folders = roots.map(\.text).joined(separator: ", ")
        return SafeText.line("\(shortID(id)) of \(time.date(createdAt)) (\(folders))")
    }
}
