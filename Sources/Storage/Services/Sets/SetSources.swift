import QuloudCore
import QuloudOwner

/// Runs the dump programs of database servers.
package protocol DumpRunner: Sendable {
    /// Who owns the dumps in a snapshot.
    var account: (user: UInt32, group: UInt32) { get }
    /// - Parameter omits: gets a sentence about what the dump cannot have.
    func start(_ source: DumpSource, omits: @Sendable (String) -> Void) async throws(TreeError) -> SourceStream.Read
}

/// What sets read besides plain folders; nil where the node has no such thing.
package struct SetSources: Sendable {
    package var dumps: (any DumpRunner)?
    package var helper: (any RestoreHelper)?

    package init(dumps: (any DumpRunner)? = nil, helper: (any RestoreHelper)? = nil) {
        (self.dumps, self.helper) = (dumps, helper)
    }
}
