import QuloudCore
import QuloudOwner

/// Fails if some content of a file or folder is known to be lost or out of reach.
package struct ContentCheckRequest: Operation {
    package static let name = "check-content"
    package static let fabricNeed = FabricNeed.always
    package static let isListed = false

    /// The snapshot's full id.
    package var snapshot: String
    /// Absolute.
    package var path: RawText
    /// The bytes of a file that are wanted; nil for all.
    package var range: Range<Int64>?

    package init(snapshot: String, path: RawText, range: Range<Int64>? = nil) {
        self.snapshot = snapshot
        self.path = path
        self.range = range
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Bool {
        let owner = try node.owner()
        let snapshot = try await owner.snapshot(named: snapshot)
        guard let top = path.inside(snapshot) else {
            throw Failure(.notFound, "\(path) is not in snapshot \(snapshot.id.short)")
        }
        try await owner.browser.requireContent(of: top, in: snapshot, within: range ?? 0..<Int64.max)
        return true
    }
}
