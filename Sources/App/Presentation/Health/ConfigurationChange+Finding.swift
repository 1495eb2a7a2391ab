import QuloudCore
import QuloudServices

extension MachineStatus.ConfigurationChange {
    var finding: Finding {
        guard let problem else {
            return Finding(
                .attention, .configurationChanged,
                "the configuration file was edited, but the node still runs with the old settings",
                hint: "apply the change: quloud reload")
        }
        return Finding(
            .attention, .configurationChanged,
            "the configuration file no longer loads, so the node could not restart: \(SafeText.line(problem))",
            hint: "correct the file, then run quloud reload")
    }
}
