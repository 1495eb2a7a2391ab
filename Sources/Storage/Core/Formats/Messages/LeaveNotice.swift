/// A holder wants its owners to move copies away.
package struct LeaveNotice: Sendable, Equatable {
    package let by: Timestamp
    /// How much of what this owner has there, as it lies on the disk.
    package let bytes: Int64

    /// - Parameter bytes: everything, if not given: the node is leaving.
    package init(by: Timestamp, bytes: Int64 = .max) { (self.by, self.bytes) = (by, bytes) }

    package var isWhole: Bool { bytes == .max }
}
