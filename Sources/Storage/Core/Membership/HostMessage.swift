/// What a member and the broker host send each other.
package struct HostMessage: Sendable {
    package let content: [UInt8]
    /// A `FabricKeyEscrow`. It travels beside the content, where nodes that do not know of it ignore it.
    package let escrow: [UInt8]?

    package init(_ content: [UInt8], escrow: [UInt8]? = nil) { (self.content, self.escrow) = (content, escrow) }
}
