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
            medium: { try $0.medium() },
            openCatalog: { form in
                try await directory.requireSpace(for: form)
                return try await directory.scratchCatalog()
            },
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
    /// A rehearsal must not fill the disk that the real catalog is on. The full form builds a second one, and an index.
    fileprivate func requireSpace(for form: RehearsalForm) async throws {
        let (free, catalogBytes) = try await Self.files.run { () -> (Int64, Int64) in
            let folder = try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY)
            var status = stat()
            return (try folder.room().free, stat(catalog, &status) == 0 ? Int64(status.st_size) : 0)
        }
        let needed = (32 << 20) + min(catalogBytes * 2, form == .full ? .max / 2 : 256 << 20)
        guard free < needed else { return }
        throw Failure(.failed, "it needs \(Wording.bytes(needed)) in \(path), which has \(Wording.bytes(free)) free")
    }

    /// As `scratchCatalog`.
    fileprivate func scratchIndex() async throws -> any ChunkIndex {
        let path = "\(index).reading-\(Hex.encode(RandomSource.bytes(8)))"
        defer { for ending in ["", "-wal", "-shm"] { unlink(path + ending) } }
        return try await SQLiteChunkIndex.open(at: path)
    }
}
