import QuloudMembership
import QuloudRuntime
import QuloudServices

extension MachineStatus {
    /// - Parameter time: when they are told.
    package func findings(_ time: TimeText) -> [Finding] {
        let single = [clock, owner, volumes, link, disk, holes, twoHubs, configurationChange?.finding].compactMap(
            \.self)
        let network: [Finding] = links?.findings ?? []
        let hosting: [Finding] = (hub?.findings ?? []) + [brokerCrowd?.finding].compactMap(\.self)
        let ends = certificates.compactMap { finding(of: $0, time) }
        let gaps = (recoveryGaps ?? []).map { $0.finding(time) }
        return [components, ends, hosting, single, gaps, notifiers, network].flatMap(\.self)
    }

    /// A damaged file that keeps a component from starting is one problem, not two.
    private var components: [Finding] {
        var findings = (failures ?? []).map { failure in
            Finding(
                .attention, .componentFailed, of: failure.component.rawValue,
                "cannot run \(failure.component.title): \(SafeText.line(failure.problem))",
                hint: failure.hint.isEmpty ? "fix the cause; the node keeps trying" : failure.hint)
        }
        for file in damagedFiles ?? [] where failures?.contains(where: { $0.problem == file.problem }) != true {
            findings.append(Finding(.attention, .stateDamaged, of: file.name, file.problem, hint: file.hint))
        }
        for component in starting ?? [] {
            findings.append(
                Finding(
                    .attention, .nodeWaits, of: component.rawValue, "the node is still starting \(component.title)",
                    hint: "its log says what it is doing"))
        }
        for key in needsRestart ?? [] {
            findings.append(
                Finding(
                    .note, .restartNeeded, of: key, "the new value of \(key) takes effect when the daemon is restarted",
                    hint: "run `systemctl restart quloud` when no work is running"))
        }
        return findings
    }

    private var owner: Finding? {
        guard isOwnerMissing == true else { return nil }
        return Finding(
            .attention, .ownerMissing,
            "nothing is being backed up: the owner key is missing, or a recovery did not finish",
            hint: "stop the node and run `quloud fix`; to only store data for members, set [owner] enabled = false")
    }

    package var volumes: Finding? {
        guard let folders = foldersOutsideVolumes?.map({ SafeText.line($0) }) else { return nil }
        let (verb, them) = folders.count == 1 ? ("is", "it") : ("are", "them")
        return Finding(
            .attention, .volumeMissing,
            "\(folders.joined(separator: " and ")) \(verb) not on a volume: replacing the container would delete \(them)",
            hint:
                "stop the container, copy \(them) out with `docker cp`, and start a new one with the copy mounted there"
        )
    }

    private static let noSendmail = Finding(
        .attention, .messagesStuck, of: "sendmail",
        "cannot send mail: the channel has no SMTP server, and sendmail is not installed",
        hint: "add the channel again with an SMTP server, or install a sendmail")

    private var notifiers: [Finding] {
        (notifierProblems ?? []).enumerated().map { number, problem in
            Finding(
                .attention, .messagesStuck, of: "secret file \(number + 1)",
                "cannot send notifications: \(SafeText.line(problem))",
                hint: SafeText.line(notifierHints?.dropFirst(number).first ?? "check the file")
                    + "; then run `quloud notify test`")
        } + (isSendmailMissing == true ? [Self.noSendmail] : [])
    }

    private func finding(of certificate: Certificate, _ time: TimeText) -> Finding? {
        let days = (certificate.endsAt - time.now) / 86_400_000
        guard days < 30 else { return nil }
        let hasEnded = certificate.endsAt <= time.now
        return Finding(
            days < 14 ? .attention : .note, .certificateEnds, of: certificate.file,
            "the certificate in \(certificate.file) \(hasEnded ? "expired" : "expires") "
                + time.words(certificate.endsAt) + (hasEnded ? ": nodes refuse to connect" : ""),
            hint: "replace it with a new certificate, then run `quloud reload`")
    }

    private var clock: Finding? {
        guard isClockUnset == true else { return nil }
        return Finding(
            .attention, .clockOff, "this machine's clock shows a date before 2026, so TLS connections fail",
            hint: "set the clock, \(OwnerStatus.clockExample); the node then connects by itself")
    }

    private var link: Finding? {
        guard isBrokerAway == true else { return nil }
        guard isBrokerRefusing != true else {
            return Finding(
                .attention, .brokerRefuses,
                "the broker no longer accepts this node: backups, audits and restores cannot reach members",
                hint: "ask the broker's administrator for a new invite code, then run `quloud join`")
        }
        let linked = links?.peers.count { $0.path == .direct } ?? 0
        let effect =
            linked == 0
            ? "backups, audits and restores cannot reach members"
            : "backups cannot reach members, and audits and restores reach only "
                + HumanText.count(linked, "linked holder")
        return Finding(
            .attention, .brokerAway, "the broker is unreachable: \(effect)",
            hint: "start the broker or check the connection to it; the node reconnects automatically"
                + (hub?.isHost == false ? "; if its host is gone for good, see `quloud help hub`" : ""))
    }

    private var disk: Finding? {
        guard let freeBytes, let totalBytes, freeBytes < min(1 << 30, totalBytes / 20) else { return nil }
        return Finding(
            .attention, .diskFull, "the disk with the data directory has only \(HumanText.bytes(Int(freeBytes))) free",
            hint: "free some space; the node stops working if it cannot write its databases")
    }

    private var twoHubs: Finding? {
        rival.map {
            Finding(
                .attention, .brokerTwice,
                "the network is split between two brokers: \(SafeText.line($0.name)) runs a second one at "
                    + "\(SafeText.line($0.address)) with the same recovery phrase, and some members connect to it",
                hint: "keep only one broker: stop the other node and set its [broker] listen back to 127.0.0.1")
        }
    }

    private var holes: Finding? {
        brokerHoles.map {
            Finding(
                .note, .brokerOutdated, $0,
                hint: "upgrade nats-server if untrusted machines can reach it; run `quloud doctor` for details")
        }
    }
}
