import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSearch
import QuloudSystem

/// The indexes in a data directory. Whatever a vault is called, its index is a file beside the others.
package struct TextIndexFolder: TextIndexes {
    private let path: String

    private static let pool = BlockingPool(label: "quloud.texts.folder", width: 1)
    private static let ending = ".sqlite"

    package init(_ path: String) { self.path = path }

    package func open(_ name: IndexName) async throws(CatalogError) -> any TextIndex {
        try await SQLiteTextIndex.open(
            at: "\(path)/\(Self.stem(name.vault))\(name.owner.map { "-" + $0 } ?? "")\(Self.ending)")
    }

    package func names(of vault: String) async throws(CatalogError) -> [IndexName] {
        let files: [[UInt8]]
        do {
            files = try await Self.pool.run { [path] in
                try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY).names()
            }
        } catch {
            throw CatalogError(.failed, "cannot list \(path): \(error)")
        }
        let stem = Self.stem(vault)
        return files.map { String(decoding: $0, as: UTF8.self) }.sorted().compactMap { file in
            guard file.hasPrefix(stem), file.hasSuffix(Self.ending) else { return nil }
            let rest = file.dropFirst(stem.count).dropLast(Self.ending.count)
            guard rest.isEmpty || rest.first == "-" else { return nil }
            return IndexName(vault: vault, owner: rest.isEmpty ? nil : String(rest.dropFirst()))
        }
    }

    package func exclusively<Value>(willWait: () -> Void, _ work: () async throws -> Value) async throws -> Value {
        let lock = try await Self.pool.run { [path] in
            try FileDescriptor.open(Array("\(path)/texts.lock".utf8), O_RDWR | O_CREAT, mode: 0o600)
        }
        var hasWaited = false
        while flock(lock.number, LOCK_EX | LOCK_NB) != 0 {
            guard errno == EWOULDBLOCK else { throw Errno(errno, "lock the search indexes") }
            if !hasWaited { willWait() }
            hasWaited = true
            try await Task.sleep(for: .milliseconds(200))
        }
        defer { try? lock.unlock() }
        return try await work()
    }

    private static func stem(_ vault: String) -> String { "texts-" + Hex.encode(Array(vault.utf8)) }
}
