import QuloudCore
import QuloudServices

extension StoreGauge {
    private static let gaugeWidth = 20

    /// "[#######+++..........] 1.20 TiB backups, 410 GiB other, 2.03 TiB free"
    func gauge(_ time: TimeText, isAway: Bool) -> String {
        func cells(_ bytes: Int64) -> Int {
            Int((min(1, Double(bytes) / Double(max(totalBytes, 1))) * Double(Self.gaugeWidth)).rounded())
        }
        let (own, used) = (cells(ownBytes), cells(ownBytes + otherBytes))
        let bar = [("#", own), ("+", used - own), (".", Self.gaugeWidth - used)].map(String.init(repeating:count:))
        return "[\(bar.joined())] \(Wording.bytes(ownBytes)) backups, \(Wording.bytes(otherBytes)) other, "
            + "\(Wording.bytes(freeBytes)) free" + (isAway ? " (as seen \(time.ago(seenAt)))" : "")
    }

    func forecast(_ time: TimeText) -> String {
        guard let growthBytes else { return "when it will be full is not known yet; that takes a week of backups" }
        guard growthBytes > 0 else { return "it has not been growing lately" }
        return "it grows by \(Wording.bytes(growthBytes)) a day, and \(prospect(time))"
    }

    /// Completes "it".
    func prospect(_ time: TimeText) -> String {
        guard let fullAt else { return "has room for more than ten years" }
        let days = (fullAt - time.now + 43_200_000) / 86_400_000
        guard days > 0 else { return "has no room for another day of backups" }
        let span =
            switch days {
            case ..<21: Wording.count(days, "day")
            case ..<90: Wording.count((days + 3) / 7, "week")
            case ..<730: Wording.count((days + 15) / 30, "month")
            default: Wording.count((days + 182) / 365, "year")
            }
        return "will be full in about \(span)"
    }
}
