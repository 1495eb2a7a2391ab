import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudSQLite
import QuloudServices
import QuloudSystem

extension RehearsalPorts {
    init(_ directory: DataDirectory) {
        self.init(
            medium: { try $0.medium() }, openCatalog: { try await directory.scratchCatalog() },
            openIndex: { try await directory.scratchIndex() },
            checkSettings: Self.check)
    }

    /// A recovery goes on without the keys that it refuses, but this very version has saved them.
    @Sendable private static func check(settings: [UInt8]) throws {
        let paths = ConfigurationPaths.current(environment: Environment.all())
        if let first = try PortableSettings(stored: settings, paths: paths).skipped.first {
            throw Failure(.failed, first)
        }
    }
}

extension DataDirectory {
    /// As `scratchCatalog`.
    fileprivate func scratchIndex() async throws -> any ChunkIndex {
        let path = "\(index).reading-\(Hex.encode(RandomSource.bytes(8)))"
        defer { for ending in ["", "-wal", "-shm"] { unlink(path + ending) } }
        return try await SQLiteChunkIndex.open(at: path)
    }
}
