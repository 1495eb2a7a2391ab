import Glibc
import QuloudCrypto
import QuloudJobs
import QuloudSystem

/// The models that a worker has used last, each under its digest.
struct ModelCache: Sendable {
    let folder: String

    private static let countMax = 3

    func model(_ digest: Bytes32) async throws(JobError) -> ModelFile? {
        let path = "\(folder)/\(digest.hex)"
        let model: ModelFile
        do {
            model = try await ModelFile(path: path)
        } catch let error as Errno where error.code == ENOENT {
            return nil
        } catch {
            throw JobError(.runtimeFailed, "cannot read the cached model: \(error)")
        }
        guard model.digest == digest else {
            unlink(path)
            throw JobError(
                .modelMismatch, "the cached model had changed, and was deleted", expected: digest.hex,
                found: model.digest.hex)
        }
        utimes(path, nil)
        return model
    }

    func keep(_ model: ModelFile) async throws {
        try await ModelFile.pool.run { [folder] in
            mkdir(folder, 0o700)
            let directory = try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY)
            let cached = try directory.names().map { ($0, try directory.status(of: $0).modifiedSeconds) }
            for (name, _) in cached.sorted(by: { $0.1 > $1.1 }).dropFirst(Self.countMax - 1) {
                try directory.unlink(name)
            }

            // Without a name until it is whole, so that a crash leaves nothing.
            let file = try directory.openUnnamed(mode: 0o600)
            for offset in stride(from: 0, to: model.size, by: ModelFile.pieceSize) {
                let piece = try model.file.read(at: offset, count: ModelFile.pieceSize)
                try file.write(piece, from: 0, count: piece.count, at: offset)
            }
            try file.sync()
            try directory.link(unnamed: file, as: Array(model.digest.hex.utf8))
        }
    }
}
