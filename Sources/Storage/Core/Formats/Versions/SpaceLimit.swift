/// The limit that keeps a holder from taking an owner's chunk.
package enum SpaceLimit: UInt8, Sendable, CaseIterable {
    /// The owner's quota at this holder.
    case quota = 1
    /// What the holder offers to all owners together.
    case capacity
    /// The disk has space, but only the part that the holder keeps free.
    case reserve
    /// The disk itself, or a bucket's cap.
    case disk
}
