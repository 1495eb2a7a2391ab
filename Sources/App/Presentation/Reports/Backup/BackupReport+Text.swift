import QuloudCore
import QuloudServices

extension BackupReport {
    /// What was read, what was new, and where it lies.
    package var text: String {
        let took = Duration(reported: seconds)
        var facts = Facts()
        facts.add("snapshot", shortID(snapshot))
        facts.add(
            "read",
            "\(HumanText.count(files, "file")) in \(HumanText.count(directories, "folder")), "
                + "\(HumanText.bytes(Int(bytes))) in \(HumanText.duration(took))"
                + (readBytes > 0 ? " (\(HumanText.rate(bytes: Int(readBytes), in: took)))" : "")
                + (unchangedFiles > 0 ? "; \(HumanText.number(unchangedFiles)) unchanged" : ""))
        if excluded > 0 || !idleExcludes.isEmpty { facts.add("excluded", excludes) }
        facts.add(
            "chunks",
            "\(HumanText.number(newChunks)) new (\(HumanText.bytes(Int(newSealedBytes))) sealed), "
                + "\(HumanText.number(knownChunks)) known")
        facts.add("holders", holders)
        if forgotten > 0 {
            facts.add("forgotten", "\(HumanText.count(forgotten, "snapshot")) that the set does not keep")
        }
        return facts.text
    }

    private var excludes: String {
        let count = HumanText.count(excluded, "file or folder", "files and folders")
        guard !idleExcludes.isEmpty else { return count }
        return "\(count); without effect: \(idleExcludes.map(\.text).joined(separator: ", "))"
    }

    private var holders: String {
        let places = isInPieces ? newPlaces : "on \(fewestReplicas) of \(quorum)"
        let new = newChunks > 0 ? "new chunks \(places), " : ""
        let proved = unproved > 0 ? ", \(HumanText.count(unproved, "replica")) not proved yet" : ""
        return new + "\(HumanText.count(replicasConfirmed, "receipt"))\(proved), "
            + "catalog head on \(HumanText.number(headCopies))"
    }

    private var newPlaces: String {
        let lacking = quorum - fewestReplicas
        return lacking <= 0 ? "on all that they are wanted on" : "lack up to \(HumanText.count(lacking, "holder"))"
    }

    /// Why the backup is not whole; nil when it is.
    package var shortfall: Failure? {
        let failed = commands.filter(\.hasFailed)
        guard problems > 0 || !isProtected || !failed.isEmpty else { return nil }
        var messages: [String] = []
        let (shrunk, unread) = (shrunk ?? 0, problems - (shrunk ?? 0))
        if unread > 0 {
            messages.append("\(HumanText.count(unread, "file or folder", "files or folders")) could not be read")
        }
        if shrunk > 0 { messages.append("a folder is empty or much smaller than in its last whole snapshot") }
        if !isProtected { messages.append(unprotected) }
        for command in failed {
            let said = command.output.isEmpty ? "" : ": \(SafeText.line(command.output))"
            messages.append("the command after the backup failed\(said)")
        }
        guard problems > 0 || !isProtected else {
            return Failure(
                .partly, messages, hint: "the backup is whole; run the command by hand: \(failed[0].command)")
        }
        guard shrunk == 0 else {
            return Failure(
                .partly, messages,
                hint: "that snapshot is kept; mount the disk and back up again, or see quloud help accept")
        }
        return Failure(
            .partly, messages,
            hint: isProtected
                ? "the warnings name them; everything else is backed up"
                : "quloud status shows the holders; a node that runs, or quloud heal, completes what is missing")
    }

    private var unprotected: String {
        if chunksBelowQuorum > 0 {
            let chunks = HumanText.count(chunksBelowQuorum, "chunk is", "chunks are")
            let below = chunks + (isInPieces ? " on fewer holders than wanted" : " below the quorum of \(quorum)")
            // Enough holders took the new chunks, so they can take the old ones too.
            guard fewestReplicas < quorum else { return "\(below), left from earlier" }
            let them = chunksBelowQuorum == 1 ? "it is" : "they are"
            return
                "\(isInPieces ? "" : "\(fewestReplicas) of \(quorum): ")\(below); \(them) completed when another holder joins"
        }
        if let offlineHolders, !offlineHolders.isEmpty {
            let effect = spareHolders ?? 0 < 0 ? "cannot be recovered now" : "has fewer reachable copies than wanted"
            return "the snapshot \(effect): \(HumanText.offline(offlineHolders))"
        }
        if needsOffSiteCopies == true { return "some of the snapshot is stored only at this site" }
        if isTooWeak == true { return "some of the snapshot is stored with less redundancy than wanted" }
        return headCopies < headQuorum ?? quorum
            ? "recovering from the words needs the new catalog head, and "
                + HumanText.keepers(of: headCopies, headQuorum ?? quorum)
            : "the snapshot is not on \(HumanText.count(quorum, "holder")) yet"
    }
}
