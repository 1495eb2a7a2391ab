import Glibc
import QuloudCore
import QuloudSystem

/// The records of delegated repair, a file each, in a folder that the first write creates.
package final class FileRepairStore: RepairStore {
    private let folder: String
    private let pool = BlockingPool(label: "quloud.repair", width: 1, runner: nil)
    private static let sizeMax = 5 << 20

    package init(_ folder: String) { self.folder = folder }

    package func read(_ name: String) async throws -> [UInt8]? {
        let path = "\(folder)/\(name)"
        return try await run("read \(path)") { try AtomicFile.read(Array(path.utf8), sizeMax: Self.sizeMax) }
    }

    package func write(_ bytes: [UInt8]?, as name: String) async throws {
        let path = "\(folder)/\(name)"
        try await run("write \(path)") { [folder] in
            if mkdir(folder, 0o700) == 0 {
                try FileDescriptor.open(Array("\(folder)/..".utf8), O_RDONLY | O_DIRECTORY).sync()
            }
            if let bytes {
                try AtomicFile.write(bytes, to: Array(path.utf8), permissions: 0o600)
            } else {
                _ = try AtomicFile.remove(Array(path.utf8))
            }
        }
    }

    private func run<Value: Sendable>(
        _ action: String, _ body: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        do { return try await pool.run { try body() } } catch let error as Errno {
            throw ChunkIndexError.failed("cannot \(action): \(error)")
        }
    }
}
