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
            checkSettings: { _ = try PortableSettings(stored: $0, paths: .current(environment: Environment.all())) })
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
