import QuloudCore

/// Some units of the copy of a database, read and hashed at once.
struct PageStep: Sendable {
    let offset: Int64
    let bytes: [UInt8]
    /// For `PageHashes.append`.
    let hashes: [UInt8]
    private let unit: Int

    var end: Int64 { offset + Int64(bytes.count) }

    /// Empty behind the end of the file.
    /// - Parameter unit: bytes that one hash is of.
    init(of file: any SourceFile, at offset: Int64, unit: Int) async throws {
        let most = max(1, FileIntake.readSize / unit) * unit
        let count = Int(max(0, min(Int64(most), file.stamp.size - offset)))
        bytes = count == 0 ? [] : try await file.read(at: offset, count: count)
        guard bytes.count == count else { throw TreeError(.failed, "read: the copy of the database is truncated") }
        hashes = PageHashes.hashes(of: bytes, unit: unit)
        (self.offset, self.unit) = (offset, unit)
    }

    /// What is at a range of the file.
    subscript(range: Range<Int64>) -> ArraySlice<UInt8> {
        bytes[Int(range.lowerBound - offset)..<Int(range.upperBound - offset)]
    }

    /// All of it, in ranges of the file that are as long as `isKept` says the same of their units.
    func runs(_ isKept: (Range<Int64>) -> Bool) -> [(range: Range<Int64>, isKept: Bool)] {
        var runs: [(range: Range<Int64>, isKept: Bool)] = []
        for start in stride(from: offset, to: end, by: unit) {
            let range = start..<min(start + Int64(unit), end)
            let isKept = isKept(range)
            if let last = runs.last, last.isKept == isKept {
                runs[runs.count - 1].range = last.range.lowerBound..<range.upperBound
            } else {
                runs.append((range, isKept))
            }
        }
        return runs
    }
}
