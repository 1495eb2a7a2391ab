import QuloudCore
import QuloudServices

extension HeldMember {
    /// How commands name it.
    var handle: String { name.map(SafeText.line) ?? shortID(id) }

    func findings(_ time: TimeText) -> [Finding] {
        var findings: [Finding] = []
        if let lapsesAt {
            // A holder that lets the date pass has made its choice, and is not warned for ever.
            let isUrgent = !isFormer && lapsesAt > time.now - 30 * 86_400_000
            let verb = lapsesAt > time.now ? "expires" : "expired"
            findings.append(
                Finding(
                    isUrgent ? .attention : .note, .leasesEnding, of: name ?? id,
                    "\(Wording.argument(handle)) has stopped renewing its leases; the last one \(verb) on \(time.date(lapsesAt)), "
                        + "and expired data is deleted when the space is needed",
                    hint:
                        "this may be the only replica; to keep it, run "
                        + "`quloud holdings extend \(Wording.argument(handle))`"
                ))
        }
        if isFull, !isFormer, returnBy == nil || storedBytes <= grantBytes ?? 0, let grantBytes {
            findings.append(
                Finding(
                    .note, .grantFull, of: name ?? id,
                    "\(Wording.argument(handle)) has used up its quota: \(HumanText.bytes(Int(storedBytes))) of "
                        + HumanText.bytes(Int(grantBytes)),
                    hint:
                        "raise it with `quloud quota \(Wording.argument(handle)) SIZE`, or run `quloud holdings unlock \(Wording.argument(handle))` "
                        + "to let that node delete data early"))
        }
        return findings
    }
}
