import QuloudCore
import QuloudServices

extension [KeyDisclosure] {
    /// Emergency access needs the owner's attention for a week. Everyday reading is only noted, for a month.
    package func findings(_ time: TimeText) -> [Finding] {
        let day: Int64 = 86_400_000
        return filter { $0.at > time.now - 30 * day }.map { one in
            let (person, vault) = (SafeText.line(one.person), SafeText.line(one.vault))
            return Finding(
                one.isDelayed && one.at > time.now - 7 * day ? .attention : .note, .keyReleased, of: one.id,
                "\(person) obtained the key to vault \(vault) \(time.ago(one.at))",
                hint: "to protect future backups with a new key, run "
                    + "`quloud vault entitle \(Wording.argument(vault)) --end \(shortID(one.id))`")
        }
    }
}
