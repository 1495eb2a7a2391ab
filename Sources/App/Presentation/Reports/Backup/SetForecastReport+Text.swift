import QuloudCore
import QuloudServices

extension SetForecastReport {
    /// A line for the files, and a row for each chosen destination.
    package var text: String {
        let least = isComplete ? "" : "at least "
        let source = "\(least)\(HumanText.count(files, "file")) (\(HumanText.bytes(Int(bytes))))"
        let chosen = destinations.filter(\.isChosen)
        guard !chosen.isEmpty else { return "\(source); there is no destination yet\n" }
        var table = Table([
            ("to", .left), ("new", .right), ("history", .right), ("free", .right), ("fits", .left), ("takes", .left),
        ])
        for one in chosen {
            table.add([
                one.name, HumanText.bytes(Int(one.newBytes)), HumanText.bytes(Int(one.historyBytes)),
                one.freeBytes.map { HumanText.bytes(Int($0)) } ?? "not known",
                one.fits.map { $0 ? "yes" : "no" } ?? "not known", one.duration,
            ])
        }
        let redundancy = chosen.contains { $0.name == Reach.membersName } ? ", with the members' redundancy" : ""
        return "\(source); \(least)this much is to be stored, before compression\(redundancy):\n\(table.text)"
    }

    /// One for each chosen destination that is too small.
    package var warnings: [String] {
        destinations.filter { $0.isChosen && $0.fits == false }.map { one in
            let (needed, free) = (HumanText.bytes(Int(one.newBytes + one.historyBytes)), Int(one.freeBytes ?? 0))
            return one.name == Reach.membersName
                ? "about \(needed) may not fit on the members: they have \(HumanText.bytes(free)) left, "
                    + "and each replica needs a different member"
                : "about \(needed) may not fit in store \(one.name), which has \(HumanText.bytes(free)) left"
        }
    }
}

extension SetForecastReport.Destination {
    fileprivate var duration: String {
        guard newBytes + historyBytes > 0 else { return "–" }
        guard let seconds else { return "not known" }
        return seconds < 60 ? "under a minute" : "about \(HumanText.duration(.seconds(min(seconds, 1e10))))"
    }
}
