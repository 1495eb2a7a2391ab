import QuloudRuntime
import QuloudServices

extension BrokerCrowd {
    var finding: Finding {
        let hint =
            source.map { "most connections without a login come from \(SafeText.line($0)); block it in your firewall" }
            ?? "the port takes 4,096 connections if the node may open 9,000 files; raise `ulimit -Hn` if that is "
            + "lower, and otherwise remove members or strangers"
        guard turnedAway > 0 else {
            return Finding(
                .note, .brokerCrowded,
                "the broker's port has been full, and closed \(HumanText.count(displaced, "connection")) of "
                    + "non-members to make room", hint: hint)
        }
        return Finding(
            .attention, .brokerCrowded,
            "members may not get through to the broker: its port has been full, and turned away "
                + "\(HumanText.count(turnedAway, "connection")) before the login", hint: hint)
    }
}
