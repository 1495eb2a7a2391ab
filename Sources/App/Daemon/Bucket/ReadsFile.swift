import FoundationEssentials
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudSystem

/// The file that carries this month's audit and scrub volume across restarts.
struct ReadsFile: Sendable {
    private let file: StateFile<MonthlyReads>

    init(_ directory: DataDirectory) {
        let remedy = "any limit on reads counts as reached until next month, or until you delete the file and restart"
        file = StateFile(json: "bucket-reads.json", in: directory.state, remedy: remedy) { (reads: MonthlyReads) in
            min(reads.audited, reads.scrubbed) >= 0 && max(reads.audited, reads.scrubbed) < 1 << 60 ? reads : nil
        } encode: {
            $0
        }
    }

    static var month: String {
        let now = LocalTime(seconds: SystemTime().now.seconds)
        return "\(now.year)-\(now.month < 10 ? "0" : "")\(now.month)"
    }

    /// A damaged file must not allow more reads than the limit does.
    func read(limit: Int64?) -> MonthlyReads {
        var fresh = MonthlyReads(month: Self.month)
        do {
            if let reads = try file.read(), reads.month == fresh.month { return reads }
        } catch { fresh.audited = limit ?? 0 }
        return fresh
    }

    func write(_ reads: MonthlyReads) async throws { try await DataDirectory.files.run { try file.write(reads) } }
}
