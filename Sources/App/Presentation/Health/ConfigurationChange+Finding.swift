import QuloudCore
import QuloudServices

extension MachineStatus.ConfigurationChange {
    var finding: Finding {
        guard let problem else {
            return Finding(
                .attention, .configurationChanged,
                "the configuration file has changed, but the node is still using the old settings",
                hint: "run `quloud reload` to apply the change")
        }
        return Finding(
            .attention, .configurationChanged,
            "the configuration file no longer loads, so a restart would fail: \(SafeText.line(problem))",
            hint: "fix the file, then run `quloud reload`")
    }
}
