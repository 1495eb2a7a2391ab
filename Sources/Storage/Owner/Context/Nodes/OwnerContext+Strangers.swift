import QuloudCore

extension OwnerContext {
    package func isStranger(_ node: NodeID) -> Bool {
        settings.strangers?.contains(node) == true && stores.isPeer(node) && policy.exportDisk?.node != node
    }

    /// Whether its announcements and receipts count. A stranger has no label, with which it could pose as a friend.
    func believes(_ node: NodeID, labelled label: String) -> Bool {
        !isStranger(node) || label.isEmpty && settings.strangers?.isListed(node) == true
    }
}
