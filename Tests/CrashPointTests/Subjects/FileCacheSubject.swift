import QuloudCore
import QuloudSQLite
import QuloudTestKit

/// An entry of the file cache that is written in parts: at first, then longer, then shorter. It may be missing for a
/// while, but its stamp must never stand for anything but all of its content.
struct FileCacheSubject: CrashSubject {
    static let name = "file cache"
    private static let directory = Array("/srv".utf8)

    func open(_ folder: String) async throws -> SQLiteOwnerCatalog {
        try await SQLiteOwnerCatalog.open(at: "\(folder)/catalog")
    }

    func script() -> [CrashAction<SQLiteOwnerCatalog>] {
        [write(version: 1, parts: 2), write(version: 2, parts: 4), write(version: 3, parts: 3)]
    }

    private func write(version: UInt8, parts: Int) -> CrashAction<SQLiteOwnerCatalog> {
        let file = Sample.file("image", inode: UInt64(version))
        let content = (0..<parts).map {
            [UInt8](repeating: 10 * version + UInt8($0), count: $0 + 1 < parts ? CachedFile.partSize : 128)
        }
        return CrashAction(CrashChange(["entry": [nil, [version] + content.joined()]])) { catalog, _ in
            var entry = CacheEntryWriter(file.name, in: Self.directory, stamp: file.stamp, to: catalog)
            for part in content { try await entry.add(part) }
            try await entry.commit()
        }
    }

    func recover(_ folder: String) async throws -> CrashLedger.Values {
        let catalog = try await open(folder)
        try await catalog.checkIntegrity()
        guard let file = try await catalog.cached(in: Self.directory).first else { return [:] }
        return ["entry": [UInt8(file.stamp.inode)] + file.content]
    }
}
