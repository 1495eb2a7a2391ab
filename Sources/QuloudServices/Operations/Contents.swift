import QuloudCore

/// A report of raw bytes. The control socket carries it as it is instead of as JSON.
package struct ByteBlock: Codable, Sendable, Equatable {
    package let bytes: [UInt8]

    package init(_ bytes: [UInt8]) { self.bytes = bytes }
}

/// Asks for an encoded `ContentsPage` of a file or folder.
package struct ContentsRequest: Operation {
    package static let name = "contents"
    package static let fabricNeed = FabricNeed.always

    /// The snapshot's full id.
    package var snapshot: String
    /// Absolute.
    package var path: RawText
    /// The position where the page begins; nil for the first page.
    private var after: RawText?
    private var offset: Int64?

    package init(snapshot: String, path: RawText, from position: ContentsPage.Position?) {
        (self.snapshot, self.path) = (snapshot, path)
        (after, offset) = (position.map { RawText(bytes: $0.path.bytes) }, position?.offset)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ByteBlock {
        let owner = try node.owner()
        let snapshot = try await owner.snapshot(named: snapshot)
        guard let top = path.inside(snapshot) else {
            throw Failure(.notFound, "\(path) is not in snapshot \(snapshot.id.short)")
        }
        let position = after.flatMap { TreePath($0.bytes) }.map { ContentsPage.Position(path: $0, offset: offset) }
        return ByteBlock(try await owner.browser.contents(of: top, in: snapshot, from: position).encoded)
    }
}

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
