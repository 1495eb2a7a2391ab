import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudSharing
import QuloudSystem

/// Deeds of a trustee, or other sealed records, a file each, in a folder of their own.
package final class FileDeedStore: DeedStore {
    private let folder: SystemPath
    private let pool: BlockingPool
    private let subject: String
    private static let sizeMax = 1 << 20

    /// - Parameter runner: see `BlockingPool`.
    /// - Parameter subject: what one record is called in messages.
    package init(_ folder: String, of subject: String = "key-release policy", runner: BlockingPool.Runner? = nil) {
        self.subject = subject
        self.folder = Array(folder.utf8)
        pool = BlockingPool(label: "quloud.deeds", width: 1, runner: runner)
    }

    package func all() async throws(ChunkIndexError) -> [Bytes32: [UInt8]] {
        do {
            return try await pool.run { [folder] in try Self.read(folder) }
        } catch {
            throw .failed("cannot read a \(subject) stored on this node: \(error)")
        }
    }

    private static func read(_ folder: SystemPath) throws(Errno) -> [Bytes32: [UInt8]] {
        let directory: FileDescriptor
        do throws(Errno) {
            directory = try FileDescriptor.open(folder, O_RDONLY | O_DIRECTORY)
        } catch  where error.code == ENOENT {
            return [:]
        }
        var deeds: [Bytes32: [UInt8]] = [:]
        for name in try directory.names() {
            // Whatever else is there is a file that was never finished.
            guard let deed = Bytes32(hex: String(decoding: name, as: UTF8.self)) else { continue }
            if let bytes = try AtomicFile.read(path(deed, in: folder), sizeMax: sizeMax) { deeds[deed] = bytes }
        }
        return deeds
    }

    package func keep(_ deed: [UInt8]?, as name: Bytes32) async throws(ChunkIndexError) {
        do {
            try await pool.run { [folder] in try Self.write(deed, as: name, in: folder) }
        } catch {
            throw .failed("cannot write a \(subject): \(error)")
        }
    }

    private static func write(_ deed: [UInt8]?, as name: Bytes32, in folder: SystemPath) throws(Errno) {
        let path = path(name, in: folder)
        mkdir(folder.forSystem.map { CChar(bitPattern: $0) } + [0], 0o700)
        guard let deed else {
            _ = try AtomicFile.remove(path)
            return
        }
        try AtomicFile.write(deed, to: path, permissions: 0o600, replacing: true)
    }

    private static func path(_ name: Bytes32, in folder: SystemPath) -> SystemPath {
        folder + [UInt8(ascii: "/")] + Array(name.hex.utf8)
    }
}
