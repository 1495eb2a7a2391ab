/// A metric of a node, as Prometheus and its like read it. `all` is the only table of them: what a node answers, docs/reference/events.md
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
    case rehearsalPassed = "quloud_last_passed_rehearsal_timestamp_seconds"
    case rehearsalFailed = "quloud_rehearsal_failed"
    case chunks = "quloud_chunks"
    case belowQuorum = "quloud_chunks_below_quorum"
    case withoutReplica = "quloud_chunks_without_replica"
    case replicas = "quloud_replicas"
    case given = "quloud_given_bytes"
    case lastSeen = "quloud_holder_last_seen_timestamp_seconds"
    case direct = "quloud_peer_direct"
    case held = "quloud_held_bytes"
    case heldChunks = "quloud_held_chunks"
    case heldFree = "quloud_held_free_bytes"
    case capacity = "quloud_held_capacity_bytes"
    case bucketRead = "quloud_bucket_month_read_bytes"
    case diskFree = "quloud_disk_free_bytes"
    case diskSize = "quloud_disk_size_bytes"
    case dropped = "quloud_dropped_messages_total"
    case unreadable = "quloud_unreadable_blobs_total"
    case work = "quloud_work"
    case duration = "quloud_last_run_duration_seconds"
    case lastRun = "quloud_last_run_timestamp_seconds"
    case certificate = "quloud_certificate_expiry_timestamp_seconds"
    case storeAttached = "quloud_own_store_attached"
    case storeBytes = "quloud_own_store_bytes"
    case storeLacking = "quloud_own_store_lacking_chunks"
    case storeCurrent = "quloud_own_store_current_timestamp_seconds"

    package enum Kind: String, Sendable { case gauge, counter }

    package var kind: Kind { rawValue.hasSuffix("_total") ? .counter : .gauge }

    package var help: String {
        switch self {
        case .info: "Always 1; the labels give the version and the short node id."
        case .storeAttached: "1 if the own store is there and works."
        case .storeBytes: "Encrypted bytes in the own store."
        case .storeLacking: "Chunks that the own store has no replica of."
        case .storeCurrent: "Time at which the own store was last up to date."
        case .running: "1 if the daemon is running and has finished starting."
        case .paused: "1 if background work is paused."
        case .connected: "1 if the node is connected to the broker."
        case .findings: "Number of findings in quloud status, by severity."
        case .lastSnapshot: "Time of the set's latest snapshot."
        case .lastProtected: "Time of the set's latest snapshot that reached the required number of replicas."
        case .due: "Time at which the set's next scheduled backup is due; in the past if it is late."
        case .failed: "1 if the set's last backup failed."
        case .snapshots: "Number of snapshots, not counting forgotten ones."
        case .whole: "1 if no file or folder is missing from the set's latest snapshot."
        case .recoverable: "1 if the recovery phrase and the online holders suffice to restore the set."
        case .spareHolders: "Number of further holders whose loss the set would survive; negative if unrecoverable."
        case .siteOnly: "Stored bytes of the set that would not survive the loss of this site."
        case .keptUntil: "Time of the earliest lease expiry; holders store all data at least until then."
        case .lastProof: "Time at which the last audit finished."
        case .oldestProof: "Time of the oldest proof among the replicas on a holder."
        case .lastDrill: "Time of the set's last restore drill."
        case .drillFailed: "Number of files that the set's last drill could not restore."
        case .rehearsalPassed: "Time at which a recovery from an own store, or from @holders, last passed a rehearsal."
        case .rehearsalFailed: "1 if the last rehearsal of a recovery from there failed or could not run."
        case .chunks: "Number of chunks in this node's backups."
        case .belowQuorum: "Number of chunks with fewer replicas than required."
        case .withoutReplica: "Number of chunks with no replica left, or too few pieces to be restored."
        case .replicas: "Number of replicas on holders, by state; pending replicas have not been uploaded yet."
        case .given: "Bytes that a holder stores for this node."
        case .lastSeen: "Time of a holder's last response."
        case .direct: "1 if this node has a direct link to the member, 0 if the broker relays."
        case .held: "Bytes that this node stores for members."
        case .heldChunks: "Number of chunks that this node stores for members, by state."
        case .heldFree: "Bytes that this node can still accept from members."
        case .bucketRead: "Bytes that audits and scrubs have read from the holder's bucket this month."
        case .capacity: "Maximum number of bytes that this node stores for members."
        case .diskFree: "Free bytes on the disk with the data directory."
        case .diskSize: "Size in bytes of the disk with the data directory."
        case .dropped: "Messages from other nodes dropped since the daemon started, by reason."
        case .unreadable: "Failed reads of stored blobs since the daemon started."
        case .work: "Number of running and waiting operations, by kind."
        case .duration: "Duration of the last operation of each kind."
        case .lastRun: "Time at which the last operation of each kind finished."
        case .certificate: "Earliest expiry time of the certificates that the node uses."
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
        case .direct: ["peer"]
        case .rehearsalPassed, .rehearsalFailed: ["destination"]
        case .storeAttached, .storeBytes, .storeLacking, .storeCurrent: ["store"]
        case .replicas, .heldChunks: ["state"]
        case .dropped: ["reason"]
        case .work: ["kind", "state"]
        case .duration, .lastRun: ["kind", "set"]
        default: []
        }
    }
}
