import QuloudCore
import QuloudServices

extension DrillReport {
    private var name: String { self.set.isEmpty ? "snapshot \(shortID(snapshot))" : SafeText.line(self.set) }

    package var text: String {
        guard files + failed.count > 0 else { return "\(name): no files to test-restore" }
        let first = firstFileSeconds.map { ", the first after \(HumanText.duration(Duration(reported: $0)))" } ?? ""
        return "\(name): test-restored \(HumanText.count(files, "file")) (\(HumanText.bytes(Int(bytes))))\(first); "
            + "\(HumanText.number(compared)) compared with local files"
    }
}

extension [DrillReport] {
    package var loss: Failure? {
        let failed = flatMap(\.failed)
        guard !failed.isEmpty else { return flatMap { $0.shrunk ?? [] }.shortfall }
        return Failure(
            .loss, failed.prefix(20).map { "test restore failed: \(SafeText.line($0.text))" },
            hint: "see the warnings for the cause; bring all peers online, then run `quloud audit` and `quloud heal`; "
                + "if a file differs from its backup, run `quloud backup --force-read`")
    }
}
