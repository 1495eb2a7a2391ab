import QuloudCore
import QuloudCrypto

/// The part of the host's server that is for strangers.
package protocol OpenBroker: Sendable {
    /// Lets these log in, and nobody else any more.
    func admit(_ logins: [StrangerList.Login]) async throws
    /// Hears those who have a login, and visitors without an id, until cancelled or the connection ends.
    func serve(_ answer: @escaping @Sendable ([UInt8], NodeID?) async -> [UInt8]?) async throws
    /// Deletes what a node has left in the streams.
    func purge(_ node: NodeID) async throws
}

package enum BrokerClient: Sendable, Hashable {
    case member
    /// It has no login, or only the link.
    case visitor
    case stranger(NodeID)
    /// A member that deals with strangers.
    case alias
}
