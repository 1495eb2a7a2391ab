import QuloudCore
import QuloudServices

extension DrillReport {
    fileprivate var name: String { self.set.isEmpty ? "snapshot \(shortID(snapshot))" : SafeText.line(self.set) }

    package var text: String {
        guard files + failed.count > 0 else { return "\(name): no files for a drill" }
        let first = firstFileSeconds.map { ", the first after \(HumanText.duration(Duration(reported: $0)))" } ?? ""
        return "\(name): test-restored \(HumanText.count(files, "file")) (\(HumanText.bytes(Int(bytes))))\(first); "
            + "\(HumanText.number(compared)) compared with local files"
    }
}

extension [DrillReport] {
    package var loss: Failure? {
        let failed = flatMap(\.failed)
        guard !failed.isEmpty else { return flatMap { $0.shrunk ?? [] }.shortfall ?? differences ?? idleness }
        return Failure(
            .loss, failed.prefix(20).map { "the drill failed: \(SafeText.line($0.text))" },
            hint:
                "see the warnings for the cause; \(Wording.connectAll), then run `quloud audit` and `quloud repair`")
    }

    private var differences: Failure? {
        let files = flatMap { $0.differing ?? [] }.prefix(20)
        guard !files.isEmpty else { return nil }
        return Failure(
            .partly,
            files.map {
                "\(SafeText.line($0.text)) differs from its backup, although its size and times are unchanged"
            },
            hint: "a program or a faulty disk has changed the file; the next backup saves it and keeps the old version")
    }

    private var idleness: Failure? {
        let idle = filter { $0.files == 0 }
        guard !idle.isEmpty else { return nil }
        return Failure(
            .partly, idle.map { "nothing was tested in \($0.name): it has no file with content" },
            hint: "check that the backup has the folders that you mean, with `quloud ls latest`")
    }
}
