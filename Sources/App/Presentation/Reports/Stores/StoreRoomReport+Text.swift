import QuloudCore
import QuloudServices

extension RoomChoice {
    private var name: String { SafeText.line(backup ?? "") }
    private var count: String { Wording.count(snapshots.count, "snapshot") }

    package var title: String {
        switch kind {
        case .unneeded: "delete what no snapshot needs"
        case .old: "delete the store's outdated snapshots"
        case .partial: "forget the unfinished backup of \(name)"
        case .retired: "forget all of \(name)"
        case .held: "forget the held snapshots of \(name)"
        case .keepYear: "keep a year of \(name)"
        case .keepMonth: "keep a month of \(name)"
        case .keepWeek: "keep a week of \(name)"
        case .newest: "keep only the newest snapshot of \(name), once"
        case .stop: "stop sending \(name) here"
        }
    }

    /// What the user gives up.
    package func consequence(_ time: TimeText) -> String {
        switch kind {
        case .unneeded: "empties the trash, and deletes the data of forgotten snapshots and failed backups for good"
        case .old: "the store then has no whole snapshot until it has caught up"
        case .partial: "forgets what it has saved so far, so the next backup starts over"
        case .retired:
            "forgets its \(count) everywhere; no set backs it up, and the last backup was \(time.ago(lastAt ?? time.now))"
        case .held: "forgets \(count) everywhere, and with that the files that have vanished from the source since"
        case .keepYear, .keepMonth, .keepWeek:
            "changes the set's retention policy to \(kind.policy?.text ?? ""), which forgets \(count) everywhere"
        case .newest: "forgets \(count) everywhere, but no pinned or held one; the retention policy stays as it is"
        case .stop:
            "new snapshots go only to \(Wording.shortList((to ?? []).map(SafeText.line))); the "
                + "\(Wording.bytes(laterBytes ?? 0)) that are here go as the present ones are forgotten"
        }
    }

    package func command(for store: String) -> String {
        let words = [store, kind.rawValue, backup].compactMap(\.self).map { Wording.argument($0) }
        return (["quloud", "stores", "room"] + words).joined(separator: " ")
    }
}

extension StoreRoomReport {
    /// What makes a deletion free less than it should; nil for nothing.
    package var caveat: String? {
        guard let bucket = store.bucket, bucket.lockSeconds > 0 || bucket.traits?.isVersioned == true else {
            return nil
        }
        return "the bucket keeps deleted objects until their locks have ended and a lifecycle rule removes them"
    }

    package func text(_ time: TimeText) -> String {
        let (name, argument) = (SafeText.line(store.name), Wording.argument(store.name))
        var lines = ["store \(name) holds \(Wording.bytes(store.sealedBytes))"]
        if let space = store.space {
            lines = ["\(name)  \(space.gauge(time, isAway: store.state != .attached))"]
            if !store.isFull { lines.append(space.forecast(time)) }
        }
        if choices.isEmpty { lines += ["", "forgetting older snapshots would free next to nothing"] }
        for choice in choices {
            let size = choice.kind == .stop ? "frees nothing at once" : "frees about \(Wording.bytes(choice.bytes))"
            lines += [
                "", "\(choice.title): \(size)", "  \(choice.consequence(time))", "  \(choice.command(for: store.name))",
            ]
        }
        lines += [
            "", "replace it with a larger disk, and keep every snapshot", "  quloud stores add NEW FOLDER",
            "  quloud stores replace \(argument) NEW",
        ]
        return (lines + (caveat.map { ["", $0] } ?? [])).joined(separator: "\n") + "\n"
    }
}

extension MadeRoomReport {
    package var text: String {
        let name = SafeText.line(store.name)
        let state =
            store.space.map { "has room for \(Wording.bytes($0.roomBytes))" }
            ?? "holds \(Wording.bytes(store.sealedBytes))"
        var parts = ["store \(name) now \(state)"]
        if forgotten > 0 { parts.insert("forgot \(Wording.count(forgotten, "snapshot"))", at: 0) }
        if !retried.isEmpty { parts.append("backing up \(Wording.shortList(retried.map(SafeText.line))) again") }
        return parts.joined(separator: "; ")
    }

    package var shortfall: Failure? {
        guard store.isFull else { return nil }
        return Failure(.partly, "store \(store.name) is still full", hint: store.hint)
    }
}
