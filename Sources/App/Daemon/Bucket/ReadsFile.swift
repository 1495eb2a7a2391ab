import FoundationEssentials
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudSystem

/// The file that carries this month's audit and scrub volume across restarts.
struct ReadsFile: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.path + "/bucket-reads.json" }

    static var month: String {
        let now = LocalTime(seconds: SystemTime().now.seconds)
        return "\(now.year)-\(now.month < 10 ? "0" : "")\(now.month)"
    }

    func read() throws -> MonthlyReads {
        let none = MonthlyReads(month: Self.month)
        guard let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 4096) else { return none }
        guard let reads = try? JSONDecoder().decode(MonthlyReads.self, from: Data(bytes)),
            min(reads.audited, reads.scrubbed) >= 0, max(reads.audited, reads.scrubbed) < 1 << 60
        else { throw Failure(.failed, "\(path) is damaged", hint: "delete it; this month's count restarts at zero") }
        return reads.month == none.month ? reads : none
    }

    func write(_ reads: MonthlyReads) async throws {
        try await ConfiguredBucket.files.run {
            try AtomicFile.write(Array(try JSONEncoder().encode(reads)), to: Array(path.utf8), permissions: 0o600)
        }
    }
}
