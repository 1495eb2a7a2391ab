extension NodeEvent {
    package var severity: EventMeaning.Severity { meaning.severity }

    package var meaning: EventMeaning { ofNode ?? ofFabric ?? ofLinks ?? ofOwner ?? ofHolder }

    private var ofNode: EventMeaning? {
        switch self {
        case .nodeStarted: .init(.info, "The daemon has started.", [.nodeID, .owner, .holder, .dataDirectory])
        case .nodeReady: .init(.info, "A startup message for the operator.", [.text], isKept: false)
        case .nodeSignalled: .init(.debug, "The daemon received a signal to stop.", [.signal], isKept: false)
        case .nodeStopping: .init(.info, "The daemon is shutting down.", isKept: false)
        case .nodeStopped: .init(.info, "The daemon has stopped.")
        case .nodeTwin: .init(.warning, "Another process is running with this node's key.", [.subject])
        case .nodePaused: .init(.info, "Background work was paused.", [.until])
        case .nodeResumed: .init(.info, "Background work was resumed.")
        case .configurationApplied: .init(.info, "The configuration was reloaded.")
        case .configurationRefused:
            .init(.error, "The new configuration cannot be used, so the old one stays in effect.", [.error])
        case .componentFailed: .init(.error, "A part of the node has failed, and will be started again.", [.subject])
        case .componentRecovered: .init(.info, "A part of the node that had failed is running again.", [.subject])
        case .stateDamaged: .init(.warning, "A file in the data directory is damaged.", [.subject])
        case .operationCancelled: .init(.info, "A running operation was cancelled.", [.subject])
        case .databaseChecked:
            .init(.info, "One of the node's databases was checked after an unclean shutdown.", [.subject])
        case .keyUnlocked: .init(.warning, "The owner key is no longer protected by a passphrase.", [.subject])
        case .wordsChanged: .init(.info, "A new recovery phrase is in effect.", [.subject])
        case .wordsKept:
            .init(
                .warning, "A change of the recovery phrase was interrupted, so the old phrase stays in effect.",
                [.subject])
        case .clockOff: .init(.warning, "This machine's clock differs from the other nodes' clocks.", [.subject])
        case .pageServed: .init(.info, "The web UI is available.", [.address], isKept: false)
        case .pageMoved: .init(.info, "The web UI's port is in use, so it is served on another port.", [.address])
        case .pageFailed: .init(.warning, "The web UI is unavailable; the node runs without it.", [.address, .error])
        case .findingBegan: .init(.warning, "`quloud status` reports a new problem.", [.finding, .subject, .severity])
        case .findingEnded: .init(.info, "A problem has been resolved.", [.finding, .subject, .severity, .seconds])
        case .messageFailed:
            .init(.warning, "A notification could not be delivered to a `[[notify]]` channel.", [.hook, .error])
        case .messageSent:
            .init(.debug, "A notification was delivered to a `[[notify]]` channel.", [.hook], isKept: false)
        default: nil
        }
    }

    private var ofFabric: EventMeaning? {
        switch self {
        case .brokerAwaited: .init(.warning, "The node is waiting for its broker before it can start.", [.reason])
        case .brokerAnswered: .init(.info, "The broker that the node was waiting for has answered.", [.seconds])
        case .brokerLost: .init(.warning, "The connection to the broker was lost.", [.subject])
        case .brokerBack: .init(.info, "The connection to the broker was restored.", [.subject])
        case .brokerStuck:
            .init(.warning, "Work is waiting because the broker is unreachable or not working.", [.subject])
        case .brokerWorking: .init(.info, "Work that was waiting for the broker has resumed.", [.subject])
        case .brokerMoved: .init(.info, "The broker has a new address.", [.address])
        case .clusterChanged: .init(.info, "This node's server has joined or left a broker cluster.", [])
        case .clusterFailed: .init(.warning, "This node cannot take its part in the broker cluster.", [.error])
        case .brokerEmptied:
            .init(
                .warning, "The broker started with an empty store; owners resend the messages that it lost.", [.subject]
            )
        case .brokerDiffers:
            .init(
                .warning, "A stream or consumer on the broker is not as expected; it is left as it is or re-created.",
                [.subject])
        case .brokerDelayed:
            .init(.warning, "The broker is not accepting a request; the node keeps retrying.", [.subject])
        case .brokerLetsIn: .init(.info, "The broker accepts this node's login again.")
        case .brokerFilled:
            .init(.warning, "One member filled the broker's storage, so its messages were deleted.", [.subject])
        case .certificateFailed: .init(.warning, "The broker's certificate could not be renewed.", [.error])
        case .rosterFailed: .init(.warning, "The list of members could not be saved or passed on.", [.error])
        case .strangersDeleted:
            .init(.info, "The store for strangers was deleted after its offer had been withdrawn.", [])
        case .guestRefused: .init(.warning, "A node that tried to join was not admitted.", [.reason])
        case .guestGarbled: .init(.debug, "A joining node sent a malformed message.", [.reason], isKept: false)
        case .guestsUnheard:
            .init(.warning, "The broker host cannot receive requests from joining nodes or members.", [.error])
        case .memberUnheard: .init(.warning, "The broker host could not answer a member's request.", [.reason])
        default: nil
        }
    }

    private var ofLinks: EventMeaning? {
        switch self {
        case .linkOpened: .init(.debug, "A direct link to a member was opened.", [.subject], isKept: false)
        case .linkClosed: .init(.debug, "A direct link to a member ended.", [.subject], isKept: false)
        case .linkPortFailed:
            .init(
                .warning, "The node cannot listen on its link port, or cannot save other members' addresses.",
                [.subject])
        case .portMapped: .init(.info, "The router forwards a port to this node.", [.subject])
        case .portMappingFailed: .init(.warning, "The router did not forward a port to this node.", [.subject])
        default: nil
        }
    }

    private var ofOwner: EventMeaning? {
        switch self {
        case .historyForked:
            .init(
                .error, "A witness has a checkpoint that was signed with this owner's key, but is not in its history.",
                [.nodeID, .text, .friend])
        case .witnessDoubtful:
            .init(
                .warning, "A witness cosigned an older checkpoint than before, so its signature is ignored.",
                [.nodeID, .friend])
        case .backupFinished:
            .init(
                .info, "A backup created a snapshot.",
                [.set, .snapshotID, .files, .bytes, .protected, .problems, .forgotten, .seconds])
        case .backupFailed: .init(.warning, "A backup failed.", [.set, .error])
        case .backupDoubtful:
            .init(.warning, "A backup found something suspicious, such as an unmounted disk.", [.subject])
        case .commandFailed: .init(.error, "The `after` command of a set failed, or did not run.", [.set, .error])
        case .settingsRestored: .init(.info, "A recovery restored the settings of the lost machine.", [.subject])
        case .keyReleased: .init(.warning, "Trustees disclosed the key to a vault.", [.vault, .person])
        case .mountSkipped:
            .init(
                .warning, "A backup skipped a mount or a btrfs subvolume because of `one_file_system`.", [.subject],
                isKept: false)
        case .fileLeftOut: .init(.info, "A file or folder was excluded from a backup.", [.subject], isKept: false)
        case .fileUnread:
            .init(.warning, "A file could not be backed up, or not consistently.", [.subject], isKept: false)
        case .fileUnrestored:
            .init(
                .warning, "A file could not be restored, or differs from the backup in some respect.", [.subject],
                isKept: false)
        case .fileListed: .init(.info, "A dry run found a file that a backup would save.", [.subject], isKept: false)
        case .auditFinished: .init(.info, "An audit finished.", [.challenged, .valid, .silentNodes, .lost, .seconds])
        case .replicaLost:
            .init(
                .warning, "A holder has lost its replica of a chunk.", [.chunkID, .nodeID, .reason, .friend],
                isKept: false
            )
        case .holderGivenUp:
            .init(
                .warning,
                "A holder was unresponsive for too long, so its replicas were declared lost and will be replaced.",
                [.nodeID, .replicas, .friend])
        case .healFinished:
            .init(
                .info, "A repair finished, having replaced as many missing replicas as it could.",
                [.chunks, .replicas, .stillBelow, .unrecoverable, .moved, .toMove, .seconds])
        case .chunkUnhealed: .init(.warning, "A chunk cannot be repaired.", [.subject], isKept: false)
        case .placingBehind:
            .init(
                .warning,
                "Data from earlier backups still has too few replicas, or new data may not fit on the holders.",
                [.subject])
        case .placingWeaker:
            .init(.warning, "A backup reuses chunks that have less redundancy than it requires.", [.subject])
        case .receiptsVoid: .init(.warning, "Holders sent invalid receipts, which were ignored.", [.subject])
        case .drillFinished: .init(.info, "A drill finished.", [.set, .files, .failed, .seconds, .bytes])
        case .rehearsalPassed: .init(.info, "The rehearsal of a recovery passed.", [.subject, .seconds])
        case .rehearsalFailed:
            .init(.error, "The rehearsal of a recovery failed, or could not run.", [.subject, .seconds, .error])
        case .restoreFinished: .init(.info, "A restore finished.", [.snapshotID, .files, .bytes, .problems, .seconds])
        case .holderSlow: .init(.warning, "A read waits for a holder that is slow or frozen.", [])
        case .restoreOutdated: .init(.warning, "A newer snapshot than the restored one may exist.", [.subject])
        case .sourceHeard: .init(.info, "A disk, bucket or member that a recovery awaited has answered.", [.subject])
        case .sourceGivenUp: .init(.info, "A recovery was told to go on without one of its sources.", [.subject])
        case .recoveryGap: .init(.warning, "Part of the history could not be recovered.", [.subject])
        case .snapshotsForgotten: .init(.info, "Snapshots were forgotten.", [.snapshots])
        case .snapshotsResealed:
            .init(.info, "Snapshots were re-encrypted with new keys.", [.snapshots, .chunks, .vault])
        case .pruneFinished: .init(.info, "Chunks that no snapshot needs were pruned.", [.chunks, .bytes, .seconds])
        case .shareMade: .init(.info, "A share was created.", [.share, .files, .bytes])
        case .shareEnded:
            .init(.info, "A share was ended; holders no longer serve the data encrypted for it.", [.share])
        case .keyAsked:
            .init(
                .warning, "A reader requested the key to a vault. Both the owner's node and the trustees report this.",
                [.vault, .person, .subject])
        case .keyTransferred:
            .init(.info, "A reader transferred the access to a vault to another person.", [.vault, .person])
        case .jobEnded:
            .init(
                .info, "This worker finished an attested job, or the job failed.", [.subject, .vault, .person, .error])
        case .delegateRepaired:
            .init(.info, "This node restored lost replicas for an owner that is away.", [.subject, .replicas])
        case .delegateCopiesProved:
            .init(.info, "Holders proved replicas that this owner's delegate had restored.", [.subject, .replicas])
        case .delegateRefused:
            .init(.warning, "This node refused a request under a repair token.", [.subject], isKept: false)
        case .leasesRenewed: .init(.info, "Holders renewed leases.", [.replicas], isKept: false)
        case .copiesReleased:
            .init(.info, "Holders released replicas that are no longer needed.", [.replicas], isKept: false)
        case .copiesFound:
            .init(.info, "Replicas that the catalog did not list were found, and count again.", [.subject])
        case .logsKept: .init(.info, "Batches of events were uploaded.", [.batches], isKept: false)
        case .workWaits: .init(.info, "Work is waiting for other work to finish.", [.subject], isKept: false)
        case .workFailed: .init(.warning, "Background work failed, and will be retried.", [.work, .error])
        default: nil
        }
    }

    private var ofHolder: EventMeaning {
        switch self {
        case .chunksExpired: .init(.info, "Released or expired chunks were deleted.", [.chunks], isKept: false)
        case .leasesExtended: .init(.info, "This node extended the leases of a member.", [.friend, .chunks, .until])
        case .chunksRefused: .init(.warning, "Chunks from members could not be stored.", [.subject])
        case .chunkDamaged:
            .init(.warning, "A stored blob is damaged; its owner will replace it.", [.subject], isKept: false)
        case .chunkMissing:
            .init(.warning, "A stored blob is missing; its owner will replace it.", [.subject], isKept: false)
        case .chunkRight:
            .init(.info, "A blob that was marked damaged or missing is intact.", [.subject], isKept: false)
        case .scrubFound: .init(.warning, "A scrub found damaged or missing blobs.", [.chunks])
        case .receiptsUnsent: .init(.warning, "Receipts could not be sent; the node will try again.", [.subject])
        case .questionFailed: .init(.warning, "Another node's request could not be answered.", [.subject])
        case .questionsDropped: .init(.warning, "Requests were dropped because too many were waiting.", [.subject])
        case .requestOversized:
            .init(.warning, "A request exceeded a limit of the protocol, and was refused.", [.subject])
        case .ownStoreAttached: .init(.info, "An own disk or bucket is available.", [.subject])
        case .ownStoreDetached: .init(.info, "An own disk was unplugged or ejected.", [.subject])
        case .ownStoreCaughtUp: .init(.info, "An own disk or bucket has received what it lacked.", [.subject])
        case .ownStoreReplaced: .init(.info, "An own store has taken the place of another.", [.subject])
        case .ownStoreFailed: .init(.warning, "An own disk or bucket cannot be used, or has lost data.", [.subject])
        case .storeTroubled: .init(.warning, "The store cannot be used at the moment.", [.subject])
        case .storeReadable: .init(.info, "The store is readable again.", [.subject])
        case .blobUnreadable:
            .init(.warning, "A stored blob cannot be read, and was skipped.", [.subject], isKept: false)
        case .blobUnknown:
            .init(.warning, "A blob that cannot be decrypted was moved to quarantine.", [.subject], isKept: false)
        case .indexDamaged: .init(.warning, "The index is damaged, and is being rebuilt from the blobs.", [.subject])
        case .indexRebuilding: .init(.info, "Progress of an index rebuild.", [.subject], isKept: false)
        case .indexRebuilt: .init(.info, "The index was rebuilt from the blobs.", [.subject])
        case .indexGaps: .init(.warning, "The index was rebuilt without some blobs that could not be read.", [.subject])
        case .deedDamaged:
            .init(
                .warning, "This trustee's part of a vault key is unreadable; the owner's node will send it again.",
                [.subject])
        case .missedCommandFailed:
            .init(.warning, "The `[holder] when_missed` command failed.", [.friend, .output, .error])
        // All others are told above; a test asks each for its meaning.
        default: .init(.error, "")
        }
    }
}
