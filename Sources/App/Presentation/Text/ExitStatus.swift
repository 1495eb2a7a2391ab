import QuloudCore

/// What the exit status of a command means, for help, manual page and reference.
package struct ExitStatus: Sendable, Equatable {
    package let code: Int32
    package let meaning: String
    /// When it comes, and what helps.
    package let details: String

    package static let all: [ExitStatus] =
        [ExitStatus(code: 0, meaning: "done", details: "all that was asked for")]
        + Failure.Kind.allCases.map { ExitStatus(code: $0.rawValue, meaning: $0.meaning, details: $0.details) }

    /// "0 done, 1 failed, …", in lines of so many characters.
    package static func lines(width: Int) -> [String] {
        var lines = [""]
        for (index, status) in all.enumerated() {
            let part = "\(status.code) \(status.meaning)" + (index < all.count - 1 ? "," : "")
            if lines[lines.count - 1].count + part.count + 1 > width { lines.append("") }
            lines[lines.count - 1] += (lines[lines.count - 1].isEmpty ? "" : " ") + part
        }
        return lines
    }
}

extension Failure.Kind {
    fileprivate var meaning: String {
        switch self {
        case .failed: "failed"
        case .usage: "wrong usage or configuration"
        case .partly: "partly done, or something needs attention"
        case .loss: "something is lost"
        case .notFound: "no such store or snapshot"
        case .locked: "locked"
        case .wrongKey: "wrong key"
        case .history: "another history"
        case .fabricUnreachable: "fabric unreachable"
        case .interrupted: "interrupted"
        }
    }

    fileprivate var details: String {
        switch self {
        case .failed: "the message says what; quloud doctor"
        case .usage: "all wrong keys are named with their lines; a pattern leaves out what is to be backed up"
        case .partly:
            "some files unreadable, not restored or not in all as saved, fewer holders than the quorum, or nodes that proved "
                + "nothing; quloud status"
        case .loss: "from audit, status, doctor and scrub; quloud heal, or wait for the node to do it"
        case .notFound:
            "quloud init, quloud snapshots; the blob directory is missing, empty, read-only, or another store's"
        case .locked: "another quloud works in the data directory, or works as the same node elsewhere"
        case .wrongKey: "key and database of different nodes, words that do not check, modes of key files"
        case .history: "the data directory is an old copy, or two machines use one owner"
        case .fabricUnreachable:
            "the broker stayed away, or unable to work, for ten minutes; login, TLS, JetStream, limits, permissions; the "
                + "node waits for its broker"
        case .interrupted: "run it again; it goes on from where it was"
        }
    }
}
