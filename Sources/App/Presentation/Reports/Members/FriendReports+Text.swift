import QuloudServices

extension InviteReport {
    /// What to say to the friend.
    package func text(_ time: TimeText, withCode: Bool) -> String {
        let command = "quloud join \(address) \(code)"
        let picture = withCode ? "\n" + (QRCode(command)?.terminalText ?? "") : ""
        let limit =
            isTicket
            ? "It is good until \(time.date(expiresAt)), once, for whoever has it."
            : "It is good for one try, until \(time.date(expiresAt)). Waiting for \(name) …"
        return "On \(name):\n\n    \(command)\n\(picture)\n\(limit)"
    }
}

extension FriendsReport {
    package func text(_ time: TimeText) -> String {
        guard !friends.isEmpty else {
            return "nobody has joined yet: quloud invite NAME lets a friend in" + invitations(time)
        }
        var table = Table([
            ("friend", .left), ("joined", .left), ("we keep", .right), ("of at most", .right), ("it keeps", .right),
            ("proofs", .right), ("failed", .right), ("there", .right),
        ])
        for friend in friends {
            let joined = friend.joinedAt.map { time.relative($0) } ?? "runs the broker"
            guard friend.node != isHere else {
                table.add([friend.name, "this node", "", "", "", "", "", ""])
                continue
            }
            table.add([
                friend.name, joined, Self.size(friend.keptHereBytes),
                friend.grantBytes.map { Self.size($0) } ?? "no limit", Self.size(friend.keepsForUsBytes),
                friend.record.map { HumanText.number($0.proofs) } ?? "–",
                friend.record.map { HumanText.number($0.failures) } ?? "–",
                friend.record?.presence.map { "\(Int($0 * 100)) %" } ?? "–",
            ])
        }
        return table.text + move + invitations(time)
    }

    private func invitations(_ time: TimeText) -> String {
        (invited ?? []).map {
            "\n\(SafeText.line($0.name)) is invited until \(time.date($0.expiresAt)); quloud friends remove takes that back"
        }.joined()
    }

    private static func size(_ bytes: Int64?) -> String { bytes.map { HumanText.bytes(Int($0)) } ?? "–" }

    private var move: String {
        guard let nextAddress else { return "" }
        let late = friends.filter { $0.knowsNextAddress != true }.map { SafeText.line($0.name) }
        return "\nthe broker moves to \(SafeText.line(nextAddress)): "
            + (late.isEmpty
                ? "everybody knows\n" : "not heard yet by \(late.joined(separator: ", ")); quloud friends tells when\n")
    }
}

extension FriendReport {
    /// What was granted.
    package func grantText(_ time: TimeText) -> String {
        let used = HumanText.bytes(Int(keptHereBytes ?? 0))
        guard let grantBytes else { return "\(SafeText.line(name)) may fill whatever is there; it has \(used)" }
        let rest =
            returnBy.map {
                "Its node is asked to move away what is over by \(time.date($0)); each chunk stays here until others have it"
            }
            ?? "What is over stays"
        let more = (keptHereBytes ?? 0) > grantBytes ? ". \(rest). Nothing new is taken until it is below" : ""
        return "\(SafeText.line(name)) may fill \(HumanText.bytes(Int(grantBytes))), and has \(used)\(more)"
    }

    /// After it was let go.
    package var removalText: String {
        let friend = SafeText.line(name)
        guard !node.isEmpty else { return "the invitation of \(friend) is taken back" }
        guard let copiesGivenUp, copiesGivenUp > 0 else { return "\(friend) cannot log in any more" }
        return
            "\(friend) cannot log in any more. It had \(HumanText.count(copiesGivenUp, "chunk")) of yours: the running node places "
            + "them elsewhere, and quloud heal does it now"
    }
}
