import QuloudCore
import QuloudServices

extension DrillReport {
    private var name: String { self.set.isEmpty ? "snapshot \(shortID(snapshot))" : SafeText.line(self.set) }

    package var text: String {
        guard files + failed.count > 0 else { return "\(name): there is no file to restore" }
        let first = firstFileSeconds.map { ", the first after \(HumanText.duration(Duration(reported: $0)))" } ?? ""
        return "\(name): \(HumanText.count(files, "file")) came back whole (\(HumanText.bytes(Int(bytes))))\(first); "
            + "\(HumanText.number(compared)) compared with this machine"
    }
}

extension [DrillReport] {
    package var loss: Failure? {
        let failed = flatMap(\.failed)
        guard !failed.isEmpty else { return flatMap { $0.shrunk ?? [] }.shortfall }
        return Failure(
            .loss, failed.prefix(20).map { "did not come back: \(SafeText.line($0.text))" },
            hint: "the warnings say why; start all holders, then run quloud audit and quloud heal")
    }
}
