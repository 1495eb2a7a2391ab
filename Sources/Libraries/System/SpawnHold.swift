import Glibc
import Synchronization

/// Delays the start of child processes for as long as it lives.
///
/// A child closes every file that it inherits. If one is on a mount that hangs, the child never starts, and nor does any
/// later one. The owner of such a file keeps a hold until the mount responds or the file is disconnected.
package final class SpawnHold: Sendable {
    private static let count = Atomic(0)

    package init() { Self.count.add(1, ordering: .relaxed) }

    deinit { Self.count.subtract(1, ordering: .relaxed) }

    /// Blocks.
    static func waitForAll() {
        while count.load(ordering: .relaxed) > 0 { usleep(100_000) }
    }
}
