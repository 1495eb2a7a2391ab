/// What this program calls itself, and what it speaks and stores. docs/spec/formats.md has the history.
package enum ProgramVersion {
    package static let text = "0.5.0"
    /// The versions of the protocol that it speaks.
    package static let protocols: ClosedRange<UInt16> = 2...2
    /// The format of a data directory and of what holders keep, taken as a whole.
    package static let formatWritten = 5
    /// Format 1 can only be imported.
    package static let formatsRead = 2...5
    /// What both releases before 0.3.0 announce.
    package static let unnumbered = "0.1.0"
}

extension Failure {
    /// Data that a later version wrote is not damage, and must not be repaired or given up.
    package static func needsNewerVersion(_ what: String) -> Failure {
        Failure(
            .failed, "\(what) requires a newer version of quloud than \(ProgramVersion.text)",
            hint: "upgrade quloud on this machine; nothing was changed")
    }

    /// - Parameter what: a data directory or a broker.
    package static func firstRelease(_ what: String) -> Failure {
        Failure(
            .failed, "\(what) belongs to the first release of Quloud (format 1), which this version cannot open",
            hint: "set up a new node with its own `data_dir` and broker, then import the snapshots with "
                + "`quloud migrate quloud-0.1 OLD.toml --program OLD-BINARY`; nothing was changed")
    }
}
