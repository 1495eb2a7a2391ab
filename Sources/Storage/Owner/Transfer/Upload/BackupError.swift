import QuloudCore
import QuloudCrypto

package enum BackupError: Error, Sendable, Equatable {
    /// No holder took some chunk at all: nothing is recorded as a snapshot.
    /// `causes` has one for each holder that was asked.
    case unplaced(chunks: Int, causes: [Failure])
    /// A pattern leaves out what was named.
    case excluded(SystemPath, by: [UInt8])
    /// What was named is this node's own data, or in it.
    case ownData(SystemPath)
}

extension BackupError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .unplaced(let chunks, let causes):
            let why = causes.isEmpty ? "" : " (\(causes.map(\.message).joined(separator: "; ")))"
            let check = "run `quloud doctor` to check that the destinations can be reached and have space"
            return Failure(
                .partly,
                "no destination accepted \(Wording.count(chunks, "chunk"))\(why); your snapshots are unchanged",
                hint: "\(causes.compactMap(\.hint).first ?? check), then try again to resume")
        case .excluded(let path, let pattern):
            return Failure(
                .usage,
                "cannot back up \(PathText.text(path)): the pattern \(PathText.text(pattern)) excludes it",
                hint: "remove the path or the pattern; patterns come from `[owner] excludes`, the backup set and "
                    + "--exclude")
        case .ownData(let path):
            return Failure(
                .usage, "cannot back up \(PathText.text(path)): it is this node's own data",
                hint: "leave it out; `quloud recover` rebuilds the keys and the catalog from the holders")
        }
    }
}
