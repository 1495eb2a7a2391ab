import QuloudCore
import QuloudCrypto

package enum BackupError: Error, Sendable, Equatable {
    /// No holder took some chunk at all: nothing is recorded as a snapshot.
    /// `silent` are the holders that were asked for it, with their labels.
    case unplaced(chunks: Int, silent: [NodeID: String] = [:])
    /// A pattern leaves out what was named.
    case excluded(SystemPath, by: [UInt8])
    /// What was named is this node's own data, or in it.
    case ownData(SystemPath)
}

extension BackupError: PeerError {
    package func explain(naming name: (NodeID) -> String?) -> Failure {
        switch self {
        case .unplaced(let chunks, let silent):
            let who =
                silent.isEmpty ? "" : " (no answer from \(Wording.enumeration(Self.names(of: silent, name).sorted())))"
            return Failure(
                .partly, "no holder accepted \(Wording.count(chunks, "chunk"))\(who); your snapshots are unchanged",
                hint:
                    "run `quloud doctor` to check that the holders are online and have space, then try again to resume")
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
