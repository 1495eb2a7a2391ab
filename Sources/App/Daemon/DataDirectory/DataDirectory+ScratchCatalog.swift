import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSQLite

extension DataDirectory {
    /// A new catalog that nobody finds, and that takes its room with it when it is closed, or the process ends.
    func scratchCatalog() async throws -> any OwnerCatalog {
        let path = "\(catalog).reading-\(Hex.encode(RandomSource.bytes(8)))"
        defer { for ending in ["", "-wal", "-shm"] { unlink(path + ending) } }
        return try await SQLiteOwnerCatalog.open(at: path)
    }
}
