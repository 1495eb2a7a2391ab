import FoundationEssentials
import QuloudCore
import QuloudOwner

/// Bytes of a file in a snapshot: fewer than asked for at its end.
package struct ReadRequest: Operation {
    package static let name = "read"
    package static let fabricNeed = FabricNeed.always
    package static let countMax = 4 << 20

    /// Its whole id.
    package var snapshot: String
    /// Absolute.
    package var path: RawText
    package var offset: Int64
    package var count: Int

    package init(snapshot: String, path: RawText, offset: Int64, count: Int) {
        self.snapshot = snapshot
        self.path = path
        self.offset = offset
        self.count = count
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Data {
        let owner = try node.owner()
        let snapshot = try await owner.snapshot(named: snapshot)
        guard let path = path.inside(snapshot) else { return Data() }
        let count = min(max(count, 0), Self.countMax)
        do {
            return Data(try await owner.browser.read(path, in: snapshot, at: offset, count: count))
        } catch let error as TreeError {
            throw Failure(.notFound, "\(self.path): \(error.description)")
        }
    }
}

extension OwnerService {
    func snapshot(named id: String) async throws -> Snapshot {
        try SnapshotChoice.named(id, among: try await context.catalog.allSnapshots(), now: context.time.now)
    }
}

extension RawText {
    /// Nil when it is not below the snapshot's base.
    func inside(_ snapshot: Snapshot) -> TreePath? {
        let path = SystemPath.normalised(bytes)
        guard path.isAt(orBelow: snapshot.base) else { return nil }
        return TreePath(Array(path.dropFirst(snapshot.base.count + 1)))
    }
}
