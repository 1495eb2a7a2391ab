/// A slice of a node's settings, small enough for one custody entry. The settings are in the log itself, not in a chunk
/// of their own, so a recovery has them whenever it has the log.
package struct SettingsPart: Hashable, Sendable {
    /// Counted from 0.
    package let index: UInt16
    package let count: UInt16
    package let bytes: [UInt8]

    package static let sizeMax = 4000
    static let subject = "settings"

    package init(index: UInt16, count: UInt16, bytes: [UInt8]) {
        (self.index, self.count, self.bytes) = (index, count, bytes)
    }

    /// At least one part, so that empty settings replace earlier ones.
    package static func split(_ settings: [UInt8]) -> [SettingsPart] {
        let starts = Array(stride(from: 0, to: max(settings.count, 1), by: sizeMax))
        return starts.enumerated().map { index, start in
            SettingsPart(
                index: UInt16(clamping: index), count: UInt16(clamping: starts.count),
                bytes: Array(settings.dropFirst(start).prefix(sizeMax)))
        }
    }

    /// The last settings of which all parts are among the entries, in order.
    package static func newest(in entries: [CustodyEntry]) -> [UInt8]? {
        var (newest, run): ([UInt8]?, [SettingsPart]) = (nil, [])
        for entry in entries {
            guard case .settingsSaved(let part) = entry.fact else { continue }
            if part.index == 0 { run = [] }
            guard Int(part.index) == run.count, part.count == (run.first ?? part).count else {
                run = []
                continue
            }
            run.append(part)
            if run.count == Int(part.count) { newest = run.flatMap(\.bytes) }
        }
        return newest
    }
}
