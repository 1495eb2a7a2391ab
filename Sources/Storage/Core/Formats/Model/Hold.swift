/// Keeps a snapshot from retention, because unusually much of its content is missing from the next. Stored as a tag, like
/// `ShrinkMark`.
package struct Hold: Hashable, Sendable {
    package let until: Timestamp
    /// What the next snapshot lacks.
    package let files: Int
    package let bytes: Int64

    package static let span: Duration = .seconds(90 * 86_400)
    private static let prefix = "held@"

    package init(until: Timestamp, files: Int, bytes: Int64) {
        (self.until, self.files, self.bytes) = (until, files, bytes)
    }

    package init?(tag: String) {
        guard tag.hasPrefix(Self.prefix) else { return nil }
        let fields = tag.dropFirst(Self.prefix.count).split(separator: ":").compactMap { Int64($0) }
        guard fields.count == 3 else { return nil }
        self.init(until: Timestamp(milliseconds: fields[0]), files: Int(fields[1]), bytes: fields[2])
    }

    /// The same hold counted from `now`, if a clock that was ahead has made it last longer than any may; else nil.
    /// - Parameter takenAt: of the held snapshot. A clock that shows an earlier time may be the wrong one.
    package func corrected(at now: Timestamp, takenAt: Timestamp) -> Hold? {
        let latest = now.advanced(by: Self.span)
        guard until.since(latest) > Limits.clockSkew, takenAt <= now else { return nil }
        return Hold(until: latest, files: files, bytes: bytes)
    }

    package var tag: String { "\(Self.prefix)\(until.milliseconds):\(files):\(bytes)" }
}

extension SnapshotNotes {
    /// Also one that has ended.
    package var hold: Hold? {
        get { tags.lazy.compactMap(Hold.init).first }
        set { tags = tags.filter { Hold(tag: $0) == nil } + (newValue.map { [$0.tag] } ?? []) }
    }

    package func hold(at now: Timestamp) -> Hold? { hold.flatMap { $0.until > now ? $0 : nil } }

    /// The tags that reports show. Holds and path lists have fields of their own.
    package var shownTags: [String] {
        tags.filter {
            Hold(tag: $0) == nil && PathListMark(tag: $0) == nil && ![Self.rewriteTag, Self.excludesTag].contains($0)
        }
    }
}
