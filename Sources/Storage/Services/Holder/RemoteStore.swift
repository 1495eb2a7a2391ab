import QuloudCore
import QuloudHolder

/// A store that is opened in the background, so that its outage does not keep the node from starting.
package protocol RemoteStore: Sendable {
    /// Opens the store and keeps checking it, until cancelled.
    func maintain(_ context: HolderContext) async
    /// Fulfilled when the first attempt to open it has ended.
    var attempted: Promise<Void> { get }
    /// Fulfilled once the index knows every blob. Until then, the holder would deny chunks that it has.
    var indexed: Promise<Void> { get }
}
