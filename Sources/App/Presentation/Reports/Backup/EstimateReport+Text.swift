import QuloudCore
import QuloudServices

extension EstimateReport {
    package var text: String {
        let idle = (idleExcludes ?? []).map { SafeText.line($0.text) }.joined(separator: ", ")
        return idle.isEmpty ? summary : "\(summary)\npatterns with no effect: \(idle)"
    }

    private var summary: String {
        "would back up \(HumanText.count(files, "file")) (\(HumanText.bytes(Int(bytes)))) and read "
            + "\(HumanText.number(changedFiles)) new or changed (\(HumanText.bytes(Int(changedBytes))))"
    }
}
