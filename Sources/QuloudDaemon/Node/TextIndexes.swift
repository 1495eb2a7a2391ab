import QuloudCore
import QuloudCrypto
import QuloudSQLite

extension DataDirectory {
    /// The index of a vault's texts, which has them in the clear. Whatever the vault is called, it is a file beside the others.
    func texts(of vault: String) async throws -> any TextIndex {
        try await SQLiteTextIndex.open(at: "\(path)/texts-\(Hex.encode(Array(vault.utf8))).sqlite")
    }
}
