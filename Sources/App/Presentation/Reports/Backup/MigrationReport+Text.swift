import QuloudCore
import QuloudServices

extension MigrationReport {
    private func count(_ state: Item.State) -> Int { snapshots.count { $0.state == state } }

    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("source", .left), ("time", .left), ("host", .left), ("size", .right), ("state", .left),
            ("snapshot", .left),
        ])
        for item in snapshots {
            let isID = item.source.count == 64 && item.source.allSatisfy(\.isHexDigit)
            let state = item.state == .planned ? "to \(item.method?.rawValue ?? "import")" : item.state.rawValue
            table.add([
                isID ? String(item.source.prefix(8)) : SafeText.line(item.source), time.date(item.createdAt),
                SafeText.line(item.host), item.bytes.map { HumanText.bytes(Int($0)) } ?? "", state,
                item.snapshot.map(shortID) ?? "",
            ])
        }
        return table.text + (isDry ? plan : outcome).map { "\n" + $0 }.joined()
    }

    private var plan: [String] {
        let sizes = snapshots.compactMap(\.bytes)
        let scratch = scratchBytes > 0 ? ["Scratch space needed: \(HumanText.bytes(Int(scratchBytes)))."] : []
        return [
            "Would import \(HumanText.count(count(.planned), "snapshot")): "
                + "\(HumanText.bytes(Int(sizes.reduce(0, &+)))) before deduplication, "
                + "\(HumanText.bytes(Int(sizes.max() ?? 0))) in the largest."
        ] + scratch
    }

    private var outcome: [String] {
        let added = HumanText.bytes(Int(snapshots.compactMap(\.newSealedBytes).reduce(0, +)))
        let earlier = count(.skipped) > 0 ? "; \(count(.skipped)) had been imported before" : ""
        var lines = [
            "Imported and verified \(HumanText.count(count(.imported), "snapshot")), adding \(added)\(earlier)."
        ]
        if isPinned, count(.imported) > 0 {
            lines.append("They are pinned: no retention policy forgets them until you run `quloud snapshots unpin`.")
        }
        if let toBeForgotten, toBeForgotten > 0 {
            lines.append(
                "The next backup of \(set) will forget \(HumanText.count(toBeForgotten, "imported snapshot")); "
                    + "`quloud forget --policy --dry-run` lists them.")
        }
        return lines
    }

    package var shortfall: Failure? {
        if count(.failed) > 0 {
            return Failure(
                .partly, "\(HumanText.count(count(.failed), "snapshot")) could not be \(isDry ? "listed" : "imported")",
                hint: "keep the repository, fix the cause, and run the command again; it skips what it has imported")
        }
        guard snapshots.contains(where: { $0.isProtected == false }) else { return nil }
        return Failure(
            .partly, "some imported snapshots have fewer than the required number of replicas",
            hint: "keep the repository until `quloud status` reports no missing replicas")
    }
}
