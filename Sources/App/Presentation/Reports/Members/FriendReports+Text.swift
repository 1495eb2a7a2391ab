import QuloudCore
import QuloudServices

extension InviteReport {
    /// What to say to the friend.
    package func text(_ time: TimeText, withCode: Bool) -> String {
        let command = "sudo quloud join \(Wording.argument(address)) \(code)"
        let picture = withCode ? "\n" + (QRCode(command)?.terminalText ?? "") : ""
        let limit =
            isTicket
            ? "The invite token works once, until \(time.date(expiresAt)). Anyone who has it can use it."
            : "The invite code allows one attempt, until \(time.date(expiresAt)). Waiting for \(name) …"
        return "On \(name):\n\n    \(command)\n\(picture)\n\(limit)"
    }
}

extension FriendsReport {
    package func text(_ time: TimeText) -> String {
        guard !friends.isEmpty else {
            return "no members have joined yet; run `quloud invite NAME` to invite one" + invitations(time)
                + admissions(time)
        }
        let hasPaths = friends.contains { $0.path != nil }
        var table = Table([
            ("member", .left), ("joined", .left), ("stored here", .right), ("quota", .right), ("stored there", .right),
            ("proofs", .right), ("failed", .right), ("online", .right), (hasPaths ? "path" : "", .left),
        ])
        for friend in friends {
            let joined = friend.joinedAt.map { time.shortAgo($0) } ?? "broker host"
            guard friend.node != isHere else {
                table.add([friend.name, "this node", "", "", "", "", "", ""])
                continue
            }
            let path: String = friend.path?.text(isLocal: friend.isLocal) ?? ""
            table.add([
                friend.name, joined, Self.size(friend.keptHereBytes),
                friend.grantBytes.map { Self.size($0) } ?? "no limit", Self.size(friend.keepsForUsBytes),
                friend.record.map { HumanText.number($0.proofs) } ?? "–",
                friend.record.map { HumanText.number($0.failures) } ?? "–",
                friend.record?.presence.map { "\(Int($0 * 100)) %" } ?? "–",
                path,
            ])
        }
        return table.text + move + invitations(time) + admissions(time)
    }

    private func admissions(_ time: TimeText) -> String {
        (guests ?? []).map {
            "\nguest \(SafeText.line($0.node)) may read its own backups until \(time.date($0.expiresAt))"
        }.joined()
    }

    private func invitations(_ time: TimeText) -> String {
        (invited ?? []).map {
            let name = SafeText.line($0.name)
            return "\n\(name) is invited until \(time.date($0.expiresAt)); "
                + "run `quloud friends remove \(Wording.argument(name))` to cancel the invitation"
        }.joined()
    }

    private static func size(_ bytes: Int64?) -> String { bytes.map { HumanText.bytes(Int($0)) } ?? "–" }

    private var move: String {
        guard let nextAddress else { return "" }
        let late = friends.filter { $0.knowsNextAddress != true }.map { SafeText.line($0.name) }
        return "\nthe broker is moving to \(SafeText.line(nextAddress)): "
            + (late.isEmpty
                ? "all members have the new address\n"
                : "waiting for \(late.joined(separator: ", ")) to get the new address; check with `quloud friends`\n")
    }
}

extension AdmitReport {
    package func text(_ time: TimeText) -> String {
        guard let expiresAt else { return "node \(shortID(node)) is no longer a guest" }
        var lines = ["node \(shortID(node)) may read its own backups from this node until \(time.date(expiresAt))"]
        for (place, list) in [("over the internet", addresses), ("on the same LAN or VPN", localAddresses)]
        where !list.isEmpty {
            let options = list.map { "--from " + Wording.argument($0) }.joined(separator: " ")
            lines.append("\nFor a friend \(place):\n\n    sudo quloud recover \(options)")
        }
        if let hint { lines.append("\nIf your friend cannot connect over the internet, \(SafeText.line(hint)).") }
        return lines.joined(separator: "\n")
    }
}

extension FriendReport {
    /// What was granted.
    package func grantText(_ time: TimeText) -> String {
        let used = HumanText.bytes(Int(keptHereBytes ?? 0))
        guard let grantBytes else { return "\(SafeText.line(name)) has no quota and uses \(used)" }
        let rest =
            returnBy.map {
                "Its node is asked to move the excess by \(time.date($0)); each chunk stays until other holders have it"
            }
            ?? "The excess stays here"
        let more =
            (keptHereBytes ?? 0) > grantBytes ? ". \(rest). No new data is accepted until it is below the quota" : ""
        return "\(SafeText.line(name)) has a quota of \(HumanText.bytes(Int(grantBytes))) and uses \(used)\(more)"
    }

    /// After it was let go.
    package var removalText: String {
        let friend = SafeText.line(name)
        guard !node.isEmpty else { return "cancelled the invitation for \(friend)" }
        guard let copiesGivenUp, copiesGivenUp > 0 else { return "removed \(friend); it can no longer log in" }
        return "removed \(friend); it can no longer log in. "
            + "It stored \(HumanText.count(copiesGivenUp, "replica")) of your chunks: "
            + "the running node will replace them, or run `quloud repair` to do it now"
    }
}
