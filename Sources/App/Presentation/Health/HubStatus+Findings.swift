import QuloudCore
import QuloudMembership
import QuloudServices

extension HubStatus {
    package var findings: [Finding] { takeovers + [cluster, suspension, stragglers].compactMap(\.self) }

    /// What only `doctor` says.
    package var diagnosis: [Finding] {
        guard isCluster, isWhole else { return [] }
        return [
            Finding(.good, "broker", "all \(hosts.count) hosts of the cluster are online; any one of them may fail")
        ]
    }

    private var cluster: Finding? {
        guard isCluster, let isWorking, !isWhole else { return nil }
        if let apart = hosts.first(where: \.lacksRoute), let problem = apart.problem, isWorking {
            return Finding(
                .attention, .clusterDegraded,
                SafeText.line("the broker would stop without \(hosts[0].name): \(apart.name) has \(problem)"),
                hint:
                    "let the co-hosts reach each other's route port, which is \(CoHostAddress.usualRoutePort) by default"
            )
        }
        let causes = hosts.filter { $0.state == .offline || isWorking && $0.state != .online }.map { host in
            SafeText.line("\(host.name) is \(host.state.rawValue)" + (host.problem.map { " (\($0))" } ?? ""))
        }
        let isMinority = 2 * hosts.count { $0.state == .offline } >= hosts.count
        let effect =
            !isWorking
            ? "the broker cluster \(isMinority ? "has no majority" : "is not ready yet"), so backups cannot reach members"
            : isReplicated ? "the broker cluster lacks a host" : "the broker may stop if another of its hosts fails"
        return Finding(
            isHost || !isWorking ? .attention : .note, .clusterDegraded,
            effect + (causes.isEmpty ? "" : ": " + causes.joined(separator: ", ")),
            hint: causes.isEmpty
                ? "this passes within a minute of a restart; otherwise restart this node, check that the hosts reach "
                    + "each other's route port, and ask whether a member has taken over"
                : "start the missing host, or check its connection; if it is gone for good, see `quloud help hub`")
    }

    private var suspension: Finding? {
        loneCoHost.map(SafeText.line).map {
            Finding(
                .attention, .clusterDegraded, of: $0,
                "the broker runs on this machine alone, because \($0) is the only co-host left",
                hint: "add another with `quloud hub add NAME`, or run `quloud hub remove \(Wording.argument($0))`")
        }
    }

    /// Any member can send a notice, so it is urgent only while the broker host is away.
    private var takeovers: [Finding] {
        successors.map { SafeText.line($0.name) }.map { name in
            guard isReplaced != true else {
                return Finding(
                    .attention, .brokerTakeover, of: name, "\(name) has started a new broker in place of this node",
                    hint: "to join it, run `quloud invite NAME` on \(name), then `quloud join --force` here with that "
                        + "invitation; to go on without it, run `quloud friends remove \(Wording.argument(name))`")
            }
            return Finding(
                hosts.first?.state == .online ? .note : .attention, .brokerTakeover, of: name,
                "\(name) has started a new broker in place of \(SafeText.line(hosts.first?.name ?? ""))",
                hint: "if you agree, run `quloud hub follow \(Wording.argument(name))`")
        }
    }

    private var stragglers: Finding? {
        guard !awaited.isEmpty, let host = hosts.first else { return nil }
        return Finding(
            .note, .brokerTakeover, SafeText.line("\(Wording.subject(awaited)) yet to follow this node's takeover"),
            hint: SafeText.line(
                "run `quloud hub follow \(Wording.argument(host.name)) \(Wording.argument(host.address))` there"))
    }
}
