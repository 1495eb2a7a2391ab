import QuloudCore
import QuloudOwner

/// Asks for the encoded `EntryStatus` of an entry, or of a page of the entries in a folder.
package struct EntryStatusRequest: Operation {
    package static let name = "entry-status"
    package static let fabricNeed = FabricNeed.ifIncomplete
    package static let pageSize = 1000

    package enum Scope: Codable, Sendable, Equatable {
        case entry
        /// The entries in the folder that follow the one with this name.
        case children(after: RawText?)
    }

    /// The snapshot's full id.
    package var snapshot: String
    /// Absolute.
    package var path: RawText
    package var scope: Scope

    package init(snapshot: String, path: RawText, scope: Scope) {
        (self.snapshot, self.path, self.scope) = (snapshot, path, scope)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ByteBlock {
        let owner = try node.owner()
        let snapshot = try await owner.snapshot(named: snapshot)
        guard let place = path.inside(snapshot) else { return ByteBlock([]) }
        switch scope {
        case .entry:
            let status = try await owner.browser.status(at: place, in: snapshot)
            return ByteBlock(EntryStatus.encode(status.map { [$0] } ?? []))
        case .children(let name):
            let previous = name.flatMap { place.appending($0.bytes) }
            let page = try await owner.browser.statuses(in: place, of: snapshot, after: previous, limit: Self.pageSize)
            return ByteBlock(EntryStatus.encode(page))
        }
    }
}
