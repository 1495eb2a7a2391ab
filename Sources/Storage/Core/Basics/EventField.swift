/// What is said of an event, besides its name and its sentence.
package enum EventField: String, Sendable, Equatable, CaseIterable, Codable {
    case address, batches, blob, bytes, challenged, chunks, error, failed, files, finding, forgotten, friend, hook,
        moved
    case nodeID = "node.id"
    case chunkID = "chunk.id"
    case snapshotID = "snapshot.id"
    case dataDirectory = "data_dir"
    case holder, lost, output, owner, person, problems, protected, reason, replicas, seconds, set, severity, share,
        signal
    case silentNodes = "silent_nodes"
    case stillBelow = "still_below"
    case snapshots, subject, text
    case toMove = "to_move"
    case unrecoverable, until, valid, vault, work

    package var meaning: String {
        switch self {
        case .address: "where the broker or the page is reached"
        case .batches: "how many batches of events"
        case .blob: "of which stored blob"
        case .bytes: "how many bytes"
        case .challenged: "replicas that had to be proved"
        case .chunks: "how many chunks"
        case .error: "what went wrong, in words"
        case .failed: "files that did not come back as they were"
        case .files: "how many files"
        case .finding: "what was found: a name from the table of findings"
        case .forgotten: "snapshots that the rule of the set let go"
        case .friend: "the name of a friend"
        case .hook: "the name of a `[[notify]]`"
        case .moved: "copies that moved away from holders that leave"
        case .nodeID: "which node, in hexadecimal digits"
        case .chunkID: "which chunk, in hexadecimal digits"
        case .snapshotID: "which snapshot, in hexadecimal digits"
        case .dataDirectory: "where the node keeps its data"
        case .holder: "whether the node keeps chunks for others"
        case .lost: "replicas that are lost"
        case .output: "the last that a command printed"
        case .owner: "whether the node backs up folders of its own"
        case .person: "what somebody's contact card says"
        case .problems: "files that could not be read, or not as they were at one moment"
        case .protected: "whether all of it is on as many holders as wanted"
        case .reason: "why, in words"
        case .replicas: "how many replicas"
        case .seconds: "how long it took"
        case .set: "the backup set; empty for a backup without one"
        case .severity: "how bad a finding is: note, attention or loss"
        case .share: "the id of a share, as `quloud shares` shows it"
        case .signal: "the number of the signal"
        case .silentNodes: "nodes that did not answer"
        case .stillBelow: "chunks that are on fewer holders than wanted still"
        case .snapshots: "how many snapshots"
        case .subject: "what it is about: a node, a chunk, a set, a file of the node"
        case .text: "a line for whoever started the node"
        case .toMove: "copies that have to move away yet"
        case .unrecoverable: "chunks of which no copy is left"
        case .until: "when it ends, in milliseconds since 1970; absent when it does not by itself"
        case .valid: "replicas that were proved"
        case .vault: "the name of a vault"
        case .work: "which kind of work"
        }
    }
}
