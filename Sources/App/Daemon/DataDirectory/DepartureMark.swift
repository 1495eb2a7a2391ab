import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudSystem

/// The file that remembers that a holder is leaving, with the milliseconds since 1970-01-01 UTC at which it is to be empty.
struct DepartureMark: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.departureMark }

    func departure() throws -> Departure { Departure(try read()) { try write($0) } }

    func read() throws -> Timestamp? {
        guard let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 64) else { return nil }
        // Whatever it says, it is there.
        return Timestamp(milliseconds: Int64(String(decoding: bytes, as: UTF8.self).filter(\.isNumber)) ?? 1)
    }

    private func write(_ end: Timestamp?) throws {
        do {
            if let end {
                try AtomicFile.write(
                    Array("\(end.milliseconds)\n".utf8), to: Array(path.utf8), permissions: 0o600, replacing: true)
            } else {
                _ = try AtomicFile.remove(Array(path.utf8))
            }
        } catch {
            throw Failure(
                .failed, "cannot write \(path): \(error)", hint: "check the disk and the folder's permissions")
        }
    }
}
