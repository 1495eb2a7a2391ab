/// A medium or blob store on a disk that may spin down.
package protocol SleepingDisk: Sendable {
    /// Differs from the last one if the store has been used since, or the kernel has reported a change to its mount,
    /// device or folder. Asking which store is there, or how much room it has, is no use. This call touches no disk.
    /// Nil if the store is not watched.
    func activityStamp() async -> Int?
}

/// A disk that tells the changes to a store apart from its use.
package protocol WatchedDisk: SleepingDisk {
    /// As `activityStamp`, but reading the store leaves it alone. The kernel does not say who made a change.
    func changeStamp() async -> Int?
}
