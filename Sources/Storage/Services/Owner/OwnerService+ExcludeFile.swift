import QuloudCore
import QuloudOwner

extension OwnerService {
    /// The patterns of a set's `exclude_file`; none if `file` is empty.
    func patterns(in file: String) async throws -> [[UInt8]] {
        guard !file.isEmpty else { return [] }
        let bytes = try await excludeFile(at: file)
        let patterns = try ExcludeFile.patterns(in: bytes, of: file)
        await propose(excludeFile: file, bytes)
        return patterns
    }

    func excludeFile(at file: String) async throws -> [UInt8] {
        do {
            let opened = try await tree.open(try await tree.resolve(Array(file.utf8)))
            return try await opened.read(at: 0, count: ExcludeFile.sizeMax + 1)
        } catch {
            try Task.checkCancellation()
            throw Failure(
                .usage, "cannot read exclude_file \(file): \(error)",
                hint: "put the file back, or choose one that the daemon can read")
        }
    }
}
