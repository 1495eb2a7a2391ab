import QuloudCore
import QuloudServices

extension FixReport {
    package func text(_ time: TimeText) -> String {
        guard !fixed.isEmpty else { return "no file of this node is known to be lost; `quloud doctor` checks more" }
        let old = kept.isEmpty ? [] : ["delete these once the node works: \(kept.joined(separator: ", "))"]
        let lines = (fixed.map(\.text) + old).map { SafeText.line($0) }
        return ([recovery?.text(time)].compactMap(\.self) + lines).joined(separator: "\n")
    }
}
