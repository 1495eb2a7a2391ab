import QuloudCore

/// Nobody is there to take chunks.
package struct NoHolders: Error, Sendable {
    /// Holders of this owner's data that did not answer. Here and below, with their labels.
    var offline: [NodeID: String] = [:]
    /// Holders that answered, but want data moved away.
    var draining: [NodeID: String] = [:]
    /// Holders that answered, but whose clocks differ from this machine's.
    var outOfSync: [NodeID: String] = [:]
    /// Holders of this owner's data that speak another protocol.
    var incompatible: [NodeID: String] = [:]
}

/// Too few are there for pieces to bring anything back.
package struct TooFewHolders: Error, Sendable, Equatable {
    package let found: Int
    package let needed: Int
}

extension TooFewHolders: ExplainedError {
    package var failure: Failure {
        Failure(
            .failed,
            "erasure coding needs \(Wording.count(needed, "holder")) with free space, but only \(found) "
                + "answered; nothing was stored",
            hint: "try again when more holders are online, or require fewer pieces in `[owner] pieces`")
    }
}

extension NoHolders: PeerError {
    package func explain(naming name: (NodeID) -> String?) -> Failure {
        let away = Self.names(of: offline, name)
        if draining.isEmpty, outOfSync.isEmpty, incompatible.isEmpty {
            let who = away.isEmpty ? "" : " (offline: \(away.sorted().joined(separator: ", ")))"
            return Failure(
                .partly, "no holder is online to accept data\(who); nothing was stored",
                hint: "start another node in this network, or check `quloud status` there, then try again"
                    + (away.isEmpty ? "; to back up to a disk, run `quloud stores add NAME FOLDER`" : ""))
        }
        var reasons: [String] = []
        var hints: [String] = []
        if !draining.isEmpty {
            reasons.append("\(Wording.subject(Self.names(of: draining, name))) asking for data to be moved away")
        }
        if !outOfSync.isEmpty {
            reasons.append("\(Wording.subject(Self.names(of: outOfSync, name))) out of sync with this machine's clock")
            hints.append("correct the wrong clock with `timedatectl set-ntp true`")
        }
        if !incompatible.isEmpty {
            reasons.append(
                "\(Wording.subject(Self.names(of: incompatible, name))) running an incompatible protocol version")
            hints.append("upgrade the older node")
        }
        if !away.isEmpty { reasons.append("\(Wording.subject(away)) offline") }
        hints.append("start or invite another member")
        return Failure(
            .partly, "no holder can accept data (\(reasons.joined(separator: "; "))); nothing was stored",
            hint: "\(hints.joined(separator: ", or ")), then try again")
    }
}
