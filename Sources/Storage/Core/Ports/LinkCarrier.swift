package struct LinkError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: Sendable, Equatable {
        /// Nothing listens at the address, or there is no route to it.
        case refused
        /// Nothing came back in time, as with a router that drops connections.
        case silent
        /// Whatever answered is not the node that was dialled.
        case wrongPeer
        /// The other side broke the protocol.
        case garbled
        /// One side ended the link, or the call was cancelled.
        case closed
    }
    package let kind: Kind
    package let description: String

    package init(_ kind: Kind, _ description: String) { (self.kind, self.description) = (kind, description) }
}

/// An encrypted connection to a node that has proved to hold its key. Frames of one size class, large or small, arrive
/// in order. A small frame waits for at most a few fragments of a large one.
package protocol Link: AnyObject, Sendable {
    var peer: NodeID { get }
    var remote: Endpoint { get }
    /// Bytes that arrived, plus bytes that the other machine acknowledged. It rises on any line that works, however
    /// slow.
    var progress: UInt64 { get }
    /// Called once; nothing is read before. The closures are called one at a time, and must not block. `closed` is
    /// called exactly once and last, whoever ends the link.
    /// - Parameter receive: gets each frame, and for a large one the time from its first byte to its last.
    func start(
        receive: @escaping @Sendable (LinkFrame, _ took: Duration) -> Void,
        closed: @escaping @Sendable (LinkError) -> Void)
    /// Queues a small frame and returns. A link whose queue grows beyond some megabytes is closed.
    func post(_ frame: LinkFrame)
    /// Returns when the system has taken all of the frame. If the task is cancelled it throws at once; the frame is
    /// then dropped unless it has begun.
    func send(_ frame: LinkFrame) async throws(LinkError)
    /// From now on, large frames leave no faster than `flow` allows.
    func spread(by flow: EvenFlow)
    /// Ends the link without waiting for the network. Safe to repeat.
    func close()
}

/// Makes links as one node. Every call is bounded in time, and returns at once when its task is cancelled.
package protocol LinkCarrier: Sendable {
    /// The addresses of a DNS name or an address literal; none if that fails.
    func resolve(_ name: String) async -> [IPAddress]
    /// Sends nothing but the handshake. The other side may still reject this node, which closes the link.
    /// - Parameter node: nil accepts whichever node answers.
    func dial(_ endpoint: Endpoint, expecting node: NodeID?) async throws(LinkError) -> any Link
}
