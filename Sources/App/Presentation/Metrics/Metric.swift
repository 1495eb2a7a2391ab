/// A metric of a node, as Prometheus and its like read it. `all` is the only table of them: what a node answers, docs/reference/metrics.md
/// and the dashboard follow from it.
package enum Metric: String, Sendable, CaseIterable {
    case info = "quloud_info"
    case running = "quloud_node_running"
    case paused = "quloud_node_paused"
    case connected = "quloud_broker_connected"
    case findings = "quloud_findings"
    case lastSnapshot = "quloud_last_snapshot_timestamp_seconds"
    case lastProtected = "quloud_last_protected_snapshot_timestamp_seconds"
    case due = "quloud_backup_due_timestamp_seconds"
    case failed = "quloud_backup_failed"
    case snapshots = "quloud_snapshots"
    case whole = "quloud_backup_whole"
    case recoverable = "quloud_backup_recoverable"
    case spareHolders = "quloud_backup_spare_holders"
    case siteOnly = "quloud_backup_site_only_bytes"
    case keptUntil = "quloud_kept_until_timestamp_seconds"
    case lastProof = "quloud_last_proof_timestamp_seconds"
    case oldestProof = "quloud_oldest_proof_timestamp_seconds"
    case lastDrill = "quloud_last_drill_timestamp_seconds"
    case drillFailed = "quloud_last_drill_failed_files"
    case chunks = "quloud_chunks"
    case belowQuorum = "quloud_chunks_below_quorum"
    case withoutReplica = "quloud_chunks_without_replica"
    case replicas = "quloud_replicas"
    case given = "quloud_given_bytes"
    case lastSeen = "quloud_holder_last_seen_timestamp_seconds"
    case held = "quloud_held_bytes"
    case heldChunks = "quloud_held_chunks"
    case heldFree = "quloud_held_free_bytes"
    case capacity = "quloud_held_capacity_bytes"
    case diskFree = "quloud_disk_free_bytes"
    case diskSize = "quloud_disk_size_bytes"
    case dropped = "quloud_dropped_messages_total"
    case unreadable = "quloud_unreadable_blobs_total"
    case work = "quloud_work"
    case duration = "quloud_last_run_duration_seconds"
    case lastRun = "quloud_last_run_timestamp_seconds"
    case certificate = "quloud_certificate_expiry_timestamp_seconds"

    package enum Kind: String, Sendable { case gauge, counter }

    package var kind: Kind { rawValue.hasSuffix("_total") ? .counter : .gauge }

    package var help: String {
        switch self {
        case .info: "Always 1; the labels tell the version and the first digits of the node's id."
        case .running: "Whether the node runs."
        case .paused: "Whether the node does nothing by itself just now."
        case .connected: "Whether the broker is reached."
        case .findings: "What quloud status finds, by severity."
        case .lastSnapshot: "When the newest snapshot of a backup set was made."
        case .lastProtected: "When the newest snapshot was made all of which was on as many holders as wanted."
        case .due: "When the next backup is to begin by the schedule; in the past when it is late."
        case .failed: "Whether the last backup of a set failed."
        case .snapshots: "Snapshots that can be restored."
        case .whole: "Whether the newest snapshot of a set lacks no file or folder."
        case .recoverable: "Whether it could be restored with the recovery words alone, from the holders that answer."
        case .spareHolders: "How many more holders may fail before it could not; negative if too many have."
        case .siteOnly: "Stored bytes of it that would not survive the loss of this site."
        case .keptUntil: "Until when holders keep everything if no lease is renewed."
        case .lastProof: "When holders were last asked for proofs."
        case .oldestProof: "Of everything that a holder keeps, when the oldest proof was given."
        case .lastDrill: "When files were last restored for a trial."
        case .drillFailed: "Files that did not come back in that trial."
        case .chunks: "Chunks that this node has at others."
        case .belowQuorum: "Chunks that are on fewer holders than wanted."
        case .withoutReplica: "Chunks that are on no holder, or on too few to come back."
        case .replicas: "Copies of chunks at others, by state; pending ones are still to be placed."
        case .given: "Bytes that a holder keeps for this node."
        case .lastSeen: "When a holder answered last."
        case .held: "Bytes that this node keeps for others."
        case .heldChunks: "Chunks that this node keeps for others, by state."
        case .heldFree: "Bytes that this node can take from others yet."
        case .capacity: "Bytes that this node keeps for others at most."
        case .diskFree: "Free bytes on the disk with the data directory."
        case .diskSize: "The size of that disk."
        case .dropped: "Messages of others that were dropped since the node started, by reason."
        case .unreadable: "Stored blobs that could not be read since the node started."
        case .work: "Pieces of work under way, and those that wait for others."
        case .duration: "How long the last piece of work of a kind took."
        case .lastRun: "When it came to its end."
        case .certificate: "When the first certificate that the node uses ends."
        }
    }

    /// Of all of them the values are bounded: by the configuration, by the number of friends, or by the program.
    package var labels: [String] {
        switch self {
        case .info: ["version", "node"]
        case .findings: ["severity"]
        case .lastSnapshot, .lastProtected, .due, .failed, .lastDrill, .drillFailed: ["set"]
        case .whole, .recoverable, .spareHolders, .siteOnly: ["set"]
        case .oldestProof, .given, .lastSeen: ["holder"]
        case .replicas, .heldChunks: ["state"]
        case .dropped: ["reason"]
        case .work: ["kind", "state"]
        case .duration, .lastRun: ["kind", "set"]
        default: []
        }
    }
}
