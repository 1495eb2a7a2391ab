import QuloudCore
import QuloudServices

extension BackupReport {
    /// What was read, what was new, and where it lies.
    package var text: String { text(.current) }

    package func text(_ time: TimeText) -> String {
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
            "\(HumanText.number(newChunks)) new (\(HumanText.bytes(Int(newSealedBytes))) encrypted), "
                + "\(HumanText.number(knownChunks)) already stored")
        if isAlone != true {
            facts.add("stored", holders)
            facts.add("recovery", "catalog head on \(HumanText.count(headCopies, "holder"))")
        }
        if let stores { facts.add("stores", stores.outcome) }
        if forgotten > 0 {
            let gone = forgottenSnapshots.map {
                ": " + Wording.enumeration($0.map { "\(shortID($0.id)) of \(time.date($0.createdAt))" })
            }
            facts.add("forgot", "\(HumanText.count(forgotten, "snapshot")) under the retention policy\(gone ?? "")")
        }
        for snapshot in held ?? [] {
            guard let hold = snapshot.hold else { continue }
            let lacking = "\(HumanText.count(hold.files, "file")) (\(Wording.bytes(hold.bytes)))"
            facts.add(
                "held",
                "snapshot \(shortID(snapshot.id)) until \(time.date(hold.until)), for the earlier content of \(lacking)"
            )
        }
        return facts.text
    }

    private var excludes: String {
        let count = HumanText.count(excluded, "file or folder", "files and folders")
        guard !idleExcludes.isEmpty else { return count }
        return "\(count); patterns with no effect: \(Wording.enumeration(idleExcludes.map(\.text)))"
    }

    private var holders: String {
        let stored = newChunks > 0 ? newPlaces : "no new data"
        return unproved > 0 ? "\(stored); verification follows" : stored
    }

    private var newPlaces: String {
        guard isInPieces else { return "\(copiesOfQuorum) of the new data" }
        let lacking = quorum - fewestReplicas
        guard lacking > 0 else { return "all pieces of the new data" }
        return "the new data, on up to \(HumanText.count(lacking, "holder")) fewer than required"
    }

    /// "2 of 3 copies"
    private var copiesOfQuorum: String { "\(fewestReplicas) of \(copiesWanted)" }

    /// Why the backup is not whole; nil when it is.
    package var shortfall: Failure? {
        guard let ofStores = stores?.shortfall else { return ownShortfall }
        guard let own = ownShortfall else { return ofStores }
        return Failure(.partly, own.messages + ofStores.messages, hint: isAlone == true ? ofStores.hint : own.hint)
    }

    private var ownShortfall: Failure? {
        let failed = commands.filter(\.hasFailed)
        guard problems > 0 || !isProtected || !failed.isEmpty else { return nil }
        var messages: [String] = []
        let (shrunk, warnings) = (shrunk ?? 0, warnings ?? [])
        let unread = problems - max(shrunk, warnings.count)
        if unread > 0 {
            messages.append("\(HumanText.count(unread, "file or folder", "files or folders")) could not be read")
        }
        messages += warnings.map { $0.cause.text(path: SafeText.line($0.path.text), detail: SafeText.line($0.detail)) }
        if shrunk > warnings.count {
            messages.append("a folder is empty or much smaller than in its last complete snapshot")
        }
        if !isProtected { messages.append(unprotected.message) }
        for command in failed {
            let said = command.output.isEmpty ? "" : ": \(SafeText.line(command.output))"
            messages.append("the set's `after` command failed\(said)")
        }
        guard problems > 0 || !isProtected else {
            return Failure(
                .partly, messages, hint: "the backup itself is complete; run the command by hand: \(failed[0].command)")
        }
        guard shrunk == 0, warnings.isEmpty else {
            let kept = shrunk > 0 ? "the last complete snapshot is kept; " : ""
            return Failure(
                .partly, messages,
                hint: "\(kept)`quloud status` says what to do; if this is as you want it, see `quloud help accept`")
        }
        return Failure(
            .partly, messages,
            hint: isProtected ? "see the warnings for the paths; everything else was backed up" : unprotected.hint)
    }

    /// Why the snapshot has less redundancy than wanted, and what to do about it.
    private var unprotected: (message: String, hint: String) {
        let offline = offlineHolders ?? []
        let repair =
            "run `quloud repair` or leave the node running to upload the rest; `quloud status` lists the holders"
        if isAlone == true {
            return ("no store has all of the snapshot", "run `quloud stores` to see what to do")
        }
        if let peerProblem {
            let start = "the snapshot is only in own stores"
            if let leftOutHolders { return ("\(start): \(SafeText.line(leftOutHolders.problem))", leftOutHolders.hint) }
            let upload = "the running node uploads it once holders are back"
            guard let first = offline.first else { return ("\(start): \(peerProblem)", upload) }
            return (
                "\(start): \(peerProblem) (\(HumanText.offline(offline, unusable: unusableHolders)))",
                "\(offlineHint(first, of: offline.count, unusable: unusableHolders)); \(upload)"
            )
        }
        if let broken = unusableHolders?.first {
            let effect = spareHolders ?? 0 < 0 ? "cannot be recovered right now" : "has too few usable replicas"
            let cause = HumanText.offline(offline, unusable: unusableHolders)
            return ("the snapshot \(effect): \(cause)", offlineHint(broken, of: 1, unusable: unusableHolders))
        }
        if chunksBelowQuorum > 0 {
            // Enough holders took the new chunks, so they can take the old ones too.
            guard fewestReplicas >= quorum else { return tooFewPeers }
            let chunks = HumanText.count(chunksBelowQuorum, "chunk")
            let verb = chunksBelowQuorum == 1 ? "has" : "have"
            let lack = isInPieces ? "too few pieces or replicas" : "fewer than \(copiesWanted)"
            return ("\(chunks) from earlier backups \(verb) \(lack)", repair)
        }
        if let first = offline.first {
            let effect = spareHolders ?? 0 < 0 ? "cannot be recovered right now" : "has too few replicas online"
            return (
                "the snapshot \(effect): \(HumanText.offline(offline))",
                offlineHint(first, of: offline.count)
            )
        }
        if needsOffSiteCopies == true { return ("part of the snapshot is stored only at this site", repair) }
        if isTooWeak == true {
            return (
                "part of the snapshot is stored with less redundancy than configured",
                "run `quloud convert` to upload it again with the current settings"
            )
        }
        let headsWanted = headQuorum ?? quorum
        guard headCopies < headsWanted else {
            return ("the snapshot is not stored on \(HumanText.count(quorum, "holder")) yet", repair)
        }
        return (
            "the catalog head, which a recovery needs to find this snapshot, is on \(headCopies) of "
                + HumanText.count(headsWanted, "holder"),
            "bring more holders online and leave the node running; `quloud status` lists the holders"
        )
    }

    private var copiesWanted: String { HumanText.count(quorum, "replica") }

    /// The usual result of a first backup in a network with fewer peers than the replication factor.
    private var tooFewPeers: (message: String, hint: String) {
        let offline = offlineHolders ?? []
        let stored = isInPieces ? "not all pieces stored" : "\(copiesOfQuorum) stored"
        let cause = HumanText.tooFewHolders(offline: offline, unusable: unusableHolders, leftOut: leftOutHolders)
        let message = "\(stored); \(cause) (\(HumanText.count(chunksBelowQuorum, "chunk")) affected)"
        let state = (spareHolders ?? -1) >= 0 ? "the snapshot can be restored; " : ""
        let upload = "and the running node will upload the rest"
        guard offline.isEmpty else {
            return (message, "\(state)bring \(offline.count == 1 ? "that holder" : "them") back online, \(upload)")
        }
        if let leftOutHolders { return (message, state + leftOutHolders.hint) }
        let enough = HumanText.count(fewestReplicas, "replica is", "replicas are")
        let alternative =
            isInPieces
            ? "or run `quloud plan` to find a `pieces` setting that fits your holders"
            : "or, if \(enough) enough, run `quloud config set replicas \(fewestReplicas)`"
        return (message, "\(state)add a holder with free space, \(upload); \(alternative)")
    }
}

extension HumanText {
    /// Why chunks got fewer replicas than they should have.
    static func tooFewHolders(offline names: [String], unusable: [String]?, leftOut: LeftOutHolders?) -> String {
        let causes = [
            names.isEmpty && unusable?.first == nil ? nil : offline(names, unusable: unusable),
            leftOut.map { SafeText.line($0.problem) },
        ]
        let known = causes.compactMap(\.self)
        return known.isEmpty ? "no other holder could store more" : known.joined(separator: "; ")
    }
}

/// What to do about holders that are offline.
func offlineHint(_ first: String, of count: Int, unusable: [String]? = nil) -> String {
    let name = SafeText.line(unusable?.first ?? first)
    // A holder with neither a name nor a label is called "node ID", and a label may contain spaces.
    let argument = name.hasPrefix("node ") ? String(name.dropFirst(5)) : Wording.argument(name)
    guard unusable?.first == nil else {
        return "have `quloud status` run on \(name); if its data is gone, run `quloud friends lost \(argument)`"
    }
    return count == 1
        ? "bring \(name) back online; if it is gone for good, run `quloud friends lost \(argument)`"
        : "bring them back online; if one is gone for good, run `quloud friends lost NAME`"
}
