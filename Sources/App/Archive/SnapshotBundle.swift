import QuloudCore
import QuloudServices

/// Several files and folders as one archive. Members are named from the folder that contains them all.
package struct SnapshotBundle: Sendable {
    private var parts: [(name: [UInt8], dump: SnapshotDump)] = []

    /// - Parameter requests: with absolute paths.
    package init(_ requests: [LookRequest], of node: any OperationRunner) async throws {
        let slash = UInt8(ascii: "/")
        let paths = requests.map { $0.path.bytes.split(separator: slash) }
        let common = paths.map { path in zip(path.dropLast(), paths[0]).prefix { $0 == $1 }.count }.min() ?? 0
        for (request, path) in zip(requests, paths) {
            let found = try await node.perform(request) { _ in }
            parts.append((Array(path.dropFirst(common).joined(separator: [slash])), SnapshotDump(found, of: node)))
        }
    }

    package var caveats: [SnapshotCaveats] { parts.map(\.dump.caveats) }

    /// As `SnapshotDump.requireContent`, with the first bytes of the first part that has any.
    package func requireContent(through runner: any OperationRunner) async throws {
        let dumps = parts.map(\.dump).filter { $0.isArchive || $0.top.size > 0 }
        try await dumps.first?.requireContent(through: runner)
        for dump in dumps.dropFirst() { try await dump.requireKnownContent(through: runner) }
    }

    package func write(as format: ArchiveFormat, _ take: SnapshotDump.Take) async throws {
        var archive = try FolderArchive(format, named: [])
        for (name, dump) in parts {
            archive.begin(named: name)
            try await dump.write(into: &archive, take)
        }
        try await archive.finish(take)
    }
}
