/// What tells a disk's file system from others, as `lsblk --fs` shows it.
package struct DiskVolume: Sendable, Equatable {
    package let label: String?
    package let uuid: String?

    /// An empty text counts as unknown.
    package init(label: String = "", uuid: String = "") {
        self.label = label.isEmpty ? nil : label
        self.uuid = uuid.isEmpty ? nil : uuid
    }

    /// Where `quloud stores add` has a file system mounted.
    package static func mountPoint(ofUUID uuid: String) -> String { "/mnt/quloud-\(uuid)" }
}
