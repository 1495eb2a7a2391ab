/// A feature on top of the backup system. It owns its state, and Storage knows it only through this protocol.
package protocol NodeExtension: OwnerExtension {
    static var operations: [any Operation.Type] { get }
    /// Work that lasts as long as the daemon. It is cancelled and started again when the owner role restarts.
    func run(in node: NodeServices) async
}

extension NodeExtension {
    package func run(in node: NodeServices) async {}
}
