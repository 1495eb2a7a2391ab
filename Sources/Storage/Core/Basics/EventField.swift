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
        case .address: "the address of the broker or the web UI"
        case .batches: "the number of event batches"
        case .blob: "the name of a stored blob"
        case .bytes: "the size in bytes"
        case .challenged: "the number of replicas audited"
        case .chunks: "the number of chunks"
        case .error: "the error message"
        case .failed: "the number of files that a drill could not restore correctly"
        case .files: "the number of files"
        case .finding: "the name of a finding, from the table of findings"
        case .forgotten: "the number of snapshots that the set's retention policy forgot"
        case .friend: "the name of another node; if it has none, its label or the start of its id"
        case .hook: "the name of a `[[notify]]` channel"
        case .moved: "the number of replicas moved off holders that are being drained"
        case .nodeID: "a node id, in hexadecimal"
        case .chunkID: "a chunk id, in hexadecimal"
        case .snapshotID: "a snapshot id, in hexadecimal"
        case .dataDirectory: "the node's data directory"
        case .holder: "whether the node has the holder role"
        case .lost: "the number of replicas found to be lost"
        case .output: "the end of a command's output"
        case .owner: "whether the node has the owner role"
        case .person: "the name on a reader's contact card"
        case .problems: "the number of files that could not be backed up or restored correctly"
        case .protected: "whether the snapshot has the required number of replicas"
        case .reason: "a description of the cause"
        case .replicas: "the number of replicas"
        case .seconds: "the duration in seconds"
        case .set: "the backup set; empty for a backup without one"
        case .severity: "the severity of a finding: note, attention or loss"
        case .share: "the id of a share, as `quloud shares` shows it"
        case .signal: "the signal number"
        case .silentNodes: "the number of holders that did not answer"
        case .stillBelow: "the number of chunks that still have too few replicas"
        case .snapshots: "the number of snapshots"
        case .subject: "what the event is about, such as a node, a chunk, a set or a file"
        case .text: "a startup message, or the checkpoint that a witness has"
        case .toMove: "the number of replicas that still have to be moved"
        case .unrecoverable: "the number of chunks with no replica left"
        case .until: "the end time, in milliseconds since 1970; absent if there is none"
        case .valid: "the number of replicas verified"
        case .vault: "the name of a vault"
        case .work: "the kind of background work"
        }
    }
}
