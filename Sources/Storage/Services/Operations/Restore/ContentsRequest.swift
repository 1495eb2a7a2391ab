import QuloudCore
import QuloudOwner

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
