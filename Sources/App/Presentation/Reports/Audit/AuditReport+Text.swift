import QuloudCore
import QuloudServices

extension AuditReport {
    /// One line of counts, what is behind them, each replica that is lost, and each node that is silent.
    package var text: String {
        guard challenged > 0 || !silent.isEmpty || !slow.isEmpty else { return "no replica to challenge" }
        var lines = [
            "challenged \(HumanText.count(challenged, "replica")): \(HumanText.number(valid)) valid, "
                + "\(HumanText.number(undecided)) undecided, \(HumanText.number(lostCount)) lost",
            "proved \(HumanText.bytes(Int(provenBytes))) in \(HumanText.duration(Duration(reported: seconds))); "
                + "\(HumanText.count(fromSource, "chunk")) compared with own files, "
                + "\(HumanText.count(bySums, "replica")) checked without any",
        ]
        if released > 0 {
            lines.append(
                "released \(HumanText.count(released, "replica")) on nodes that came back: others hold them now")
        }
        if let detection {
            lines.append(
                "a holder that lost 1 % of its replicas is caught by such a sample in \(HumanText.percent(detection)) "
                    + "of cases")
        }
        lines += slow.map {
            "\(who($0.node, $0.name, $0.label)) takes days for all that it keeps, and came to "
                + "\(HumanText.percent($0.share)) of it; the running node goes on with that"
        }
        lines += silent.map { $0.text(grace: graceSeconds) }
        return lines.joined(separator: "\n") + "\n" + findings
    }

    private var findings: String {
        guard !lost.isEmpty else { return "" }
        var table = Table([("state", .left), ("chunk", .left), ("node", .left), ("label", .left), ("reason", .left)])
        for replica in lost {
            table.add([
                "lost", shortID(replica.chunk), nodeText(replica.node, replica.name), replica.label, replica.reason,
            ])
        }
        return "\n" + table.text
    }

    private var lostCount: Int { lost.count + silent.reduce(0) { $0 + $1.givenUp } }

    /// What is lost, or could not be asked; nil when all was proved.
    package var loss: Failure? {
        guard lostCount > 0 else {
            if let chunksWithoutReplica, chunksWithoutReplica > 0 {
                return Failure(
                    .loss, "\(HumanText.count(chunksWithoutReplica, "chunk has", "chunks have")) no copy left",
                    hint: "quloud heal uploads them again from this machine")
            }
            guard !silent.isEmpty else {
                return slow.isEmpty
                    ? nil
                    : Failure(
                        .partly, "\(HumanText.count(slow.count, "node")) did not come to the end of what it keeps",
                        hint: "quloud status shows how far the running node is with it")
            }
            return Failure(
                .partly, "\(HumanText.count(silent.count, "node")) proved nothing",
                hint: "start what is switched off; quloud audit asks again")
        }
        return Failure(
            .loss, "\(HumanText.count(lostCount, "replica is", "replicas are")) lost",
            hint: "run \"quloud heal\" to replace \(lostCount == 1 ? "it" : "them")")
    }
}

extension SilentNodeReport {
    package func text(grace: Double) -> String {
        let who = who(node, name, label)
        let clock = clockLeadSeconds.map { ", for its clock is \(HumanText.clock($0))" } ?? ""
        let what =
            owesProof || clockLeadSeconds != nil
            ? "\(who) answers no challenge\(clock)" : "\(who) does not answer"
        guard givenUp == 0 else {
            return "\(what), and was given up with \(HumanText.count(givenUp, "replica"))"
        }
        let silent = HumanText.duration(Duration(reported: silentSeconds))
        return "\(what): silent for \(silent) of \(HumanText.duration(Duration(reported: grace))), "
            + "after which its replicas are given up; not challenged: \(HumanText.count(replicas, "replica"))"
    }
}

/// A friend by name, anybody else by id and label.
private func who(_ node: String, _ friend: String?, _ label: String) -> String {
    let id = SafeText.line(nodeText(node, friend))
    let name = label.isEmpty ? id : "\(id) (\(SafeText.line(label)))"
    return friend == nil ? "node \(name)" : name
}
