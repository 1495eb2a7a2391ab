import QuloudCore
import QuloudServices

extension MachineStatus {
    /// - Parameter time: when they are told.
    package func findings(_ time: TimeText) -> [Finding] {
        let single = [owner, link, disk, holes, twoHubs, configurationChange?.finding].compactMap(\.self)
        return certificates.compactMap { finding(of: $0, time) } + single
            + (recoveryGaps ?? []).map { $0.finding(time) } + notifiers
    }

    private var owner: Finding? {
        guard isOwnerMissing == true else { return nil }
        return Finding(
            .attention, .ownerMissing, "nothing is backed up: the owner's key is missing, or a recovery did not finish",
            hint: "stop the node and run quloud recover; to only store for others, set [owner] enabled = false")
    }

    private var notifiers: [Finding] {
        (notifierProblems ?? []).enumerated().map { number, problem in
            Finding(
                .attention, .messagesStuck, of: "secret file \(number + 1)",
                "notifications cannot be sent: \(SafeText.line(problem))",
                hint: "put the file there, with mode 0600 and owned by the node's user; then run quloud notify test")
        }
    }

    private func finding(of certificate: Certificate, _ time: TimeText) -> Finding? {
        let days = (certificate.endsAt - time.now) / 86_400_000
        guard days < 30 else { return nil }
        let hasEnded = certificate.endsAt <= time.now
        return Finding(
            days < 14 ? .attention : .note, .certificateEnds, of: certificate.file,
            "the certificate in \(certificate.file) \(hasEnded ? "ended" : "ends") \(time.relative(certificate.endsAt))"
                + (hasEnded ? ": nodes refuse the connection" : ""),
            hint: "put a new one in its place, and restart the node")
    }

    private var link: Finding? {
        guard isBrokerAway == true else { return nil }
        guard isBrokerRefusing != true else {
            return Finding(
                .attention, .brokerRefuses,
                "the broker does not let this node in any more: nothing can be placed, proved or fetched",
                hint: "ask whoever runs it for an invitation, and take it up with quloud join")
        }
        return Finding(
            .attention, .brokerAway, "the broker is away: nothing can be placed, proved or fetched",
            hint: "start it, or check the network; the node goes on by itself as soon as it is back")
    }

    private var disk: Finding? {
        guard let freeBytes, let totalBytes, freeBytes < min(1 << 30, totalBytes / 20) else { return nil }
        return Finding(
            .attention, .diskFull, "the disk with the data directory has \(HumanText.bytes(Int(freeBytes))) left",
            hint: "make room: a node whose databases cannot be written stops working")
    }

    private var twoHubs: Finding? {
        rival.map {
            Finding(
                .attention, .brokerTwice,
                "\(SafeText.line($0.name)) runs a broker for the same friends at \(SafeText.line($0.address)), from the same 24 "
                    + "words: some of them go there, and some come here",
                hint: "keep one of the two: stop the other node, and set its [broker] listen back to 127.0.0.1")
        }
    }

    private var holes: Finding? {
        brokerHoles.map {
            Finding(
                .note, .brokerOutdated, $0,
                hint: "use a current nats-server where strangers can connect; quloud doctor tells more")
        }
    }
}
