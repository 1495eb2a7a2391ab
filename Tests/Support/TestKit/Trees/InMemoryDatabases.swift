package import QuloudCore
import Synchronization

/// Stands for SQLite over a tree: the copy of a database is what its file has.
package final class InMemoryDatabases: DatabaseCopier {
    package static let pageSize = 4096
    /// What a database begins with.
    package static let header = Array("SQLite format 3\0".utf8)

    private let tree: InMemoryTree
    private let trouble = Mutex<DatabaseCopyError?>(nil)
    private let checkTrouble = Mutex<DatabaseCopyError?>(nil)
    private let paths = Mutex<[String]>([])
    /// In order.
    package var copied: [String] { paths.withLock { $0 } }

    package init(_ tree: InMemoryTree) { self.tree = tree }

    /// From now on this is thrown; nothing for nil.
    package func fail(with error: DatabaseCopyError?) { trouble.withLock { $0 = error } }

    /// From now on copies succeed, and checks throw this.
    package func failChecks(with error: DatabaseCopyError) { checkTrouble.withLock { $0 = error } }

    package func copy(_ path: SystemPath) async throws(DatabaseCopyError) -> DatabaseCopy {
        if let error = trouble.withLock({ $0 }), error.kind != .damaged { throw error }
        paths.withLock { $0.append(String(decoding: path, as: UTF8.self)) }
        do {
            return DatabaseCopy(file: try await tree.open(path), pageSize: Self.pageSize) {
                [self] () throws(DatabaseCopyError) in
                try await check(path)
            }
        } catch {
            throw DatabaseCopyError(.failed, "\(error)")
        }
    }

    package func check(_ path: SystemPath) async throws(DatabaseCopyError) {
        if let error = trouble.withLock({ $0 }) ?? checkTrouble.withLock({ $0 }) { throw error }
    }

    package func openScratch() throws(TreeError) -> any RestoreScratch { InMemoryScratch(tree) }
}

private struct InMemoryScratch: RestoreScratch {
    private static let folder = "/scratch"
    private let memory: InMemoryTree
    let tree: any RestoreTree

    init(_ memory: InMemoryTree) {
        self.memory = memory
        memory.remove(Self.folder)
        tree = memory.restoring(into: Self.folder)
    }

    func place(of path: TreePath) -> SystemPath { SystemPath(Self.folder.utf8).appending(path) }

    func publish(_ path: TreePath) async throws(TreeError) -> [String] {
        let file = try await memory.open(place(of: path))
        memory.write("/restored", try await file.read(at: 0, count: Int(file.stamp.size)))
        return []
    }
}
