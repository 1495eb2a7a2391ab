import QuloudCore

/// What the exit status of a command means, for help, manual page and reference.
package struct ExitStatus: Sendable, Equatable {
    package let code: Int32
    package let meaning: String
    /// When it comes, and what helps.
    package let details: String

    package static let all: [ExitStatus] =
        [ExitStatus(code: 0, meaning: "success", details: "the command did everything it was asked to do")]
        + Failure.Kind.allCases.map { ExitStatus(code: $0.rawValue, meaning: $0.meaning, details: $0.details) }

    /// "0 success, 1 failure, …", in lines of so many characters.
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
        case .failed: "failure"
        case .usage: "invalid usage or configuration"
        case .partly: "incomplete or needs attention"
        case .loss: "data lost"
        case .notFound: "not found"
        case .locked: "locked"
        case .wrongKey: "wrong key"
        case .history: "history conflict"
        case .fabricUnreachable: "broker unreachable"
        case .interrupted: "interrupted"
        }
    }

    fileprivate var details: String {
        switch self {
        case .failed: "the error message gives the reason; run `quloud doctor` to check the node"
        case .usage:
            "an argument is invalid, the configuration has errors (each is listed with its line), or a pattern "
                + "excludes a path that you asked to back up"
        case .partly:
            "some files could not be read or were not restored exactly, data has fewer replicas than required, or a "
                + "holder gave no proof; run `quloud status`"
        case .loss:
            "reported by audit, status, doctor, drill and scrub; run `quloud repair`, or wait for the running node "
                + "to repair the loss"
        case .notFound:
            "the node is not set up (run `quloud init`), a snapshot does not exist (see `quloud snapshots`), or the "
                + "blob directory is missing, empty, read-only or belongs to another store"
        case .locked: "another quloud process is using the data directory, or is running as the same node elsewhere"
        case .wrongKey:
            "a key and a database belong to different nodes, the recovery phrase is invalid, or a key file has "
                + "unsafe permissions"
        case .history: "the data directory is an old copy, or two machines are using the same recovery phrase"
        case .fabricUnreachable:
            "the broker was unreachable or not working for ten minutes, or there is a problem with its login, TLS, "
                + "JetStream, limits or permissions; the daemon waits for an unreachable broker instead of exiting"
        case .interrupted: "run the command again; it resumes where it stopped"
        }
    }
}
