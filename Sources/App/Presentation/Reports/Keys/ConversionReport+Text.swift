import QuloudCore
import QuloudServices

extension ConversionReport {
    package var text: String {
        guard chunks > 0 else {
            return "vault \(SafeText.line(vault)) has no data to convert: its snapshots match the current settings"
        }
        return """
            converting \(HumanText.count(chunks, "chunk")) of vault \(SafeText.line(vault)) to the current settings takes:
              upload    \(Wording.bytes(uploadBytes))
              download  up to \(Wording.bytes(downloadBytes)), for files that have changed or are gone
              space     \(Wording.bytes(newBytes)) more at the holders, which offer \(Wording.bytes(freeBytes))
              holders   \(holdersNeeded) needed, \(holdersOnline) online
            the old \(Wording.bytes(oldBytes)) stay until you prune them and their deletion lock ends; shares and unfinished backups keep theirs
            a converted file is uploaded again in full the next time that it is read, as after a change or a recovery
            """
    }
}
