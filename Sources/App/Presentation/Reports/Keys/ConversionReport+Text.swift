import QuloudCore
import QuloudServices

extension ConversionReport {
    package var text: String {
        guard chunks > 0 else { return "vault \(SafeText.line(vault)) has no data to convert" }
        return """
            converting \(HumanText.count(chunks, "chunk")) of vault \(SafeText.line(vault)) to the current settings takes:
              upload    \(Wording.bytes(uploadBytes))
              download  up to \(Wording.bytes(downloadBytes)), for files that have changed or are gone
              space     \(Wording.bytes(newBytes)) more at the holders, which offer \(Wording.bytes(freeBytes))
              holders   \(holdersNeeded), with \(holdersOnline) online
            the old \(Wording.bytes(oldBytes)) stay until you prune them and their deletion lock ends
            """
    }

    /// Why the conversion cannot succeed now.
    package var obstacle: Failure? {
        if holdersOnline < holdersNeeded {
            return Failure(
                .failed,
                "the settings need \(holdersNeeded) holders, and \(holdersOnline) answered; nothing was converted",
                hint: "bring more holders online, or choose a redundancy that `quloud plan` lists")
        }
        guard newBytes > freeBytes else { return nil }
        return Failure(
            .failed, "the holders lack \(Wording.bytes(newBytes - freeBytes)) of space; nothing was converted",
            hint: "ask for a larger quota, add a holder, or forget and prune old snapshots first")
    }
}
