/// Links two nodes whose routers let nothing in. Both dial at the same time, so each router takes the other side's
/// packets for replies.
package protocol HolePuncher: Sendable {
    func reservePort() async throws(LinkError) -> any PunchPort
}

/// A local TCP port for one attempt. It is reserved until this is released.
package protocol PunchPort: AnyObject, Sendable {
    var number: UInt16 { get }
    /// Connects to a broker, and returns the endpoint from which that sees the connection come; nil if it does not say.
    func outside(seenBy broker: Endpoint) async -> Endpoint?
    /// Dials for a few seconds, and a bounded number of times. Returns at once when its task is cancelled.
    /// - Parameter own: which of this machine's addresses to dial from; nil leaves that to the system.
    func punch(to endpoint: Endpoint, from own: IPAddress?, expecting node: NodeID) async throws(LinkError) -> any Link
}
