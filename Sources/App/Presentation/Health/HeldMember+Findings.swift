import QuloudServices

extension HeldMember {
    /// How commands name it.
    var handle: String { name.map(SafeText.line) ?? shortID(id) }

    func findings(_ time: TimeText) -> [Finding] {
        var findings: [Finding] = []
        if let lapsesAt {
            // A holder that lets the date pass has made its choice, and is not warned for ever.
            let isUrgent = !isFormer && lapsesAt > time.now - 30 * 86_400_000
            findings.append(
                Finding(
                    isUrgent ? .attention : .note, .leasesEnding, of: name ?? id,
                    "\(handle) has stopped renewing its leases, and the last \(lapsesAt > time.now ? "ends" : "ended") "
                        + "on \(time.date(lapsesAt)); expired data is deleted when its space is needed",
                    hint: "this may be the only copy; to keep it: quloud holdings extend \(handle)"))
        }
        if isFull, !isFormer, let grantBytes {
            findings.append(
                Finding(
                    .note, .grantFull, of: name ?? id,
                    "the quota of \(handle) is full: \(HumanText.bytes(Int(storedBytes))) of "
                        + "\(HumanText.bytes(Int(grantBytes))) used",
                    hint: "raise it with quloud grant \(handle) SIZE, or let that node delete data early: "
                        + "quloud holdings unlock \(handle)"))
        }
        return findings
    }
}
