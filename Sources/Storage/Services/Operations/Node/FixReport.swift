import QuloudCore

/// A file or folder of a node that `quloud fix` can replace.
package enum NodePart: String, Codable, Sendable, CaseIterable {
    case configuration = "config"
    case nodeKey = "node-key"
    case ownerKey = "owner-key"
    case blobs
    case broker
    case catalog
}

package struct FixReport: Codable, Sendable {
    package struct Step: Codable, Sendable, Equatable {
        package var part: NodePart
        /// What was done.
        package var text: String

        package init(_ part: NodePart, _ text: String) { (self.part, self.text) = (part, text) }
    }

    /// Empty if nothing was found to be lost.
    package var fixed: [Step] = []
    /// The files and folders that have what was replaced.
    package var kept: [String] = []
    /// Of a catalog that was rebuilt.
    package var recovery: RecoverReport?

    package init() {}
}
