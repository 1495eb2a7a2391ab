import QuloudServices

extension [SetCopies] {
    package func text(_ time: TimeText) -> String {
        var table = Table([("set", .left), ("off site", .left), ("newest whole snapshot", .left)])
        for one in self { table.add([one.set, one.offSiteAt.map(time.shortAgo) ?? "none", one.text(time)]) }
        return table.text
    }
}

extension SetCopies {
    /// "usb 3 h ago, @members none yet", for the destinations that the set goes to.
    fileprivate func text(_ time: TimeText) -> String {
        let parts = destinations.filter { $0.state != .excluded }.map { copy in
            let age = copy.snapshotAt.map(time.shortAgo) ?? (copy.state == .unchecked ? "not checked" : "none")
            let remark = copy.doubt?.text ?? ([.behind, .overdue].contains(copy.state) ? copy.state.rawValue : nil)
            return "\(copy.destination) \(age)" + (remark.map { " (\($0))" } ?? "")
        }
        return parts.isEmpty ? "none" : parts.joined(separator: ", ")
    }
}

extension SetCopies.Copy.Doubt {
    fileprivate var text: String {
        switch self {
        case .unreachable: "out of reach"
        case .unasked: "not checked"
        case .incomplete: "lacks files"
        case .rehearsalFailed: "failed its rehearsal"
        case .leasesExpired: "leases expired"
        case .sameDisk: "same disk"
        }
    }
}
