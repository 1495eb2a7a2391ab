import QuloudCore
import QuloudOwner

package struct EntryReport: Codable, Sendable, Equatable {
    package enum Kind: String, Codable, Sendable {
        case file, directory, symlink, hardLink, fifo, socket, characterDevice, blockDevice
    }
    package var kind: Kind
    /// The absolute path at the time of the backup.
    package var path: RawText
    package var mode: Int
    package var user: Int
    package var group: Int
    package var size: Int64
    package var modified: Int64
    /// The target of a link.
    package var target: RawText?
    /// A device's major and minor numbers, such as "8:1".
    package var device: String?
    /// In a search: the first snapshot that has this version of the entry.
    package var firstSnapshot: String?
    /// In a search: the last snapshot that has this version.
    package var lastSnapshot: String?
    /// In a search: how many snapshots have this version.
    package var snapshots: Int?
    /// In a comparison: how the entry changed.
    package var change: Change?
    /// In a comparison: the entry counts as removed because the second backup excluded it or could not read it.
    package var isLeftOut: Bool?

    package enum Change: String, Codable, Sendable { case added, removed, content, attributes }
}

extension EntryReport {
    /// - Parameter base: the snapshot's.
    init(_ entry: SnapshotEntry, base: SystemPath) {
        let attributes = entry.attributes
        self.init(
            kind: .file, path: RawText(bytes: base.appending(entry.path)), mode: Int(attributes.mode),
            user: Int(attributes.user), group: Int(attributes.group), size: entry.size,
            modified: attributes.modifiedMilliseconds)
        switch entry.kind {
        case .file:
            guard let original = entry.original else { break }
            (kind, target) = (.hardLink, RawText(bytes: base.appending(original)))
        case .directory: kind = .directory
        case .symlink(let text): (kind, target) = (.symlink, RawText(bytes: text))
        case .special(let special):
            kind = Kind(special)
            device = special.number.map { "\($0.major):\($0.minor)" }
        }
    }
}

extension EntryAttributes {
    /// Milliseconds since 1970-01-01 UTC.
    var modifiedMilliseconds: Int64 {
        Timestamp(seconds: modifiedSeconds).advanced(by: .nanoseconds(Int64(modifiedNanoseconds))).milliseconds
    }
}

extension EntryReport.Kind {
    fileprivate init(_ special: SpecialFile) {
        switch special {
        case .fifo: self = .fifo
        case .socket: self = .socket
        case .characterDevice: self = .characterDevice
        case .blockDevice: self = .blockDevice
        }
    }
}
