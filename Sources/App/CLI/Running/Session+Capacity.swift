import QuloudConfiguration
import QuloudPresentation
import QuloudServices

extension Session {
    /// After the capacity was changed: says how to meet it, if a running holder stores more.
    func warnOfExcess(_ edited: Edited) async {
        guard edited.reload != nil, edited.configuration.holder.enabled,
            let held = try? await perform(HoldingsRequest())
        else { return }
        let stored = held.members.reduce(0) { $0 + $1.storedBytes }
        guard let excess = QuotaAdvice.excess(stored: stored, capacity: held.capacityBytes, members: held.members)
        else { return }
        output.warning("\(excess.text); \(excess.hint)")
    }
}
