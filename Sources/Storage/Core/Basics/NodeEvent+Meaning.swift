extension NodeEvent {
    package var severity: EventMeaning.Severity { meaning.severity }

    package var meaning: EventMeaning { ofNode ?? ofFabric ?? ofOwner ?? ofHolder }

    private var ofNode: EventMeaning? {
        switch self {
        case .nodeStarted: .init(.info, "The node serves.", [.nodeID, .owner, .holder, .dataDirectory])
        case .nodeReady: .init(.info, "What whoever started the node should know.", [.text], isKept: false)
        case .nodeSignalled: .init(.debug, "A signal asked the node to stop.", [.signal], isKept: false)
        case .nodeStopping: .init(.info, "The node was asked to stop, and ends its work.", isKept: false)
        case .nodeStopped: .init(.info, "The node has stopped.")
        case .nodeTwin: .init(.warning, "Another process works with this node's key.", [.subject])
        case .nodePaused: .init(.info, "The node does nothing by itself for a while.", [.until])
        case .nodeResumed: .init(.info, "The node works by itself again.")
        case .configurationApplied: .init(.info, "The node goes on with its configuration as it is by now.")
        case .configurationRefused:
            .init(.error, "The configuration as it is by now does not work: the old one stays in force.", [.error])
        case .databaseChecked: .init(.info, "A database was checked after a stop that was not clean.", [.subject])
        case .keyUnlocked: .init(.warning, "The owner's key is not locked with a passphrase any more.", [.subject])
        case .wordsChanged: .init(.info, "New recovery words are in force.", [.subject])
        case .wordsKept:
            .init(.warning, "A change of the recovery words was interrupted: the old ones stay in force.", [.subject])
        case .clockOff: .init(.warning, "This machine's clock and those of others differ.", [.subject])
        case .pageServed: .init(.info, "The node's page can be opened.", [.address], isKept: false)
        case .pageMoved:
            .init(.info, "Another program has the port of the page, so it is served at another one.", [.address])
        case .pageFailed: .init(.warning, "The page cannot be reached; the node works without it.", [.address, .error])
        case .findingBegan:
            .init(
                .warning, "`quloud status` finds something that it did not find before.",
                [.finding, .subject, .severity])
        case .findingEnded:
            .init(.info, "What was found is over.", [.finding, .subject, .severity, .seconds])
        case .messageFailed: .init(.warning, "A message of a `[[notify]]` did not get through yet.", [.hook, .error])
        case .messageSent: .init(.debug, "A message of a `[[notify]]` got through.", [.hook], isKept: false)
        default: nil
        }
    }

    private var ofFabric: EventMeaning? {
        switch self {
        case .brokerAwaited: .init(.warning, "The node cannot start before its broker answers.", [.reason])
        case .brokerAnswered: .init(.info, "The broker that was waited for answers.", [.seconds])
        case .brokerLost: .init(.warning, "The connection to the broker is lost.", [.subject])
        case .brokerBack: .init(.info, "The connection to the broker is back.", [.subject])
        case .brokerStuck: .init(.warning, "The broker is away or cannot work, and something waits for it.", [.subject])
        case .brokerWorking: .init(.info, "What waited for the broker goes on.", [.subject])
        case .brokerMoved: .init(.info, "The broker has another address from now on.", [.address])
        case .brokerEmptied:
            .init(.warning, "The broker begins with an empty store; owners send again what it forgot.", [.subject])
        case .brokerDiffers:
            .init(
                .warning, "What the broker keeps is not as this node would have it: it stays so, or is made anew.",
                [.subject])
        case .brokerDelayed: .init(.warning, "The broker does not take what it is told; the node tries on.", [.subject])
        case .brokerLetsIn: .init(.info, "The broker knows this node again.")
        case .brokerFilled:
            .init(.warning, "One member filled the broker for others; what it sent was deleted.", [.subject])
        case .certificateFailed: .init(.warning, "The broker's certificate could not be renewed.", [.error])
        case .rosterFailed: .init(.warning, "It could not be written down, or told, who is in the fabric.", [.error])
        case .guestRefused: .init(.warning, "Somebody with an invitation was not let in.", [.reason])
        case .guestGarbled: .init(.debug, "What a guest said was not understood.", [.reason], isKept: false)
        case .guestsUnheard: .init(.warning, "Guests cannot be heard.", [.error])
        case .memberUnheard: .init(.warning, "A member asked something that could not be answered.", [.reason])
        default: nil
        }
    }

    private var ofOwner: EventMeaning? {
        switch self {
        case .historyForked:
            .init(
                .error,
                "A witness has a checkpoint that this owner's key signed, and that its history does not contain.",
                [.nodeID, .text])
        case .witnessDoubtful:
            .init(.warning, "A witness signed less than it had signed before: its word does not count.", [.nodeID])
        case .backupFinished:
            .init(
                .info, "A backup made a snapshot.",
                [.set, .snapshotID, .files, .bytes, .protected, .problems, .forgotten, .seconds])
        case .backupFailed: .init(.warning, "A backup made no snapshot.", [.set, .error])
        case .backupDoubtful:
            .init(.warning, "A backup found something that may be a mistake, such as an empty disk.", [.subject])
        case .commandFailed: .init(.error, "The `after` command of a set failed, or did not run.", [.set, .error])
        case .settingsRestored: .init(.info, "A recovery brought back the settings of the lost machine.", [.subject])
        case .keyReleased: .init(.warning, "Trustees disclosed the key to a vault.", [.vault, .person])
        case .mountSkipped:
            .init(
                .warning, "`one_file_system` kept a backup out of a mount or a btrfs subvolume.", [.subject],
                isKept: false)
        case .fileLeftOut: .init(.info, "A file or a folder was left out of a backup.", [.subject], isKept: false)
        case .fileUnread:
            .init(.warning, "A file was not backed up, or not as it was at one moment.", [.subject], isKept: false)
        case .fileUnrestored:
            .init(.warning, "A file was not restored, or not in all as it was saved.", [.subject], isKept: false)
        case .fileListed: .init(.info, "A file that a backup would save.", [.subject], isKept: false)
        case .auditFinished:
            .init(.info, "Holders were asked for proofs.", [.challenged, .valid, .silentNodes, .lost, .seconds])
        case .replicaLost:
            .init(.warning, "A holder does not have a chunk any more.", [.chunkID, .nodeID, .reason], isKept: false)
        case .holderGivenUp:
            .init(.warning, "A holder was silent for too long: its copies are replaced.", [.nodeID, .replicas])
        case .healFinished:
            .init(
                .info, "Lost copies were replaced, as far as that was possible.",
                [.chunks, .replicas, .stillBelow, .unrecoverable, .moved, .toMove, .seconds])
        case .chunkUnhealed: .init(.warning, "A chunk cannot be healed.", [.subject], isKept: false)
        case .placingBehind:
            .init(.warning, "What earlier runs left on too few holders is not complete yet.", [.subject])
        case .placingWeaker:
            .init(.warning, "A backup needs chunks that were placed less safely than it wants.", [.subject])
        case .receiptsVoid: .init(.warning, "Holders sent receipts that do not count.", [.subject])
        case .drillFinished: .init(.info, "Some files were restored for a trial.", [.set, .files, .failed, .seconds])
        case .restoreFinished:
            .init(.info, "Something was restored.", [.snapshotID, .files, .bytes, .problems, .seconds])
        case .restoreOutdated: .init(.warning, "There is something newer than what was restored.", [.subject])
        case .recoveryGap: .init(.warning, "Something could not be recovered.", [.subject])
        case .snapshotsForgotten: .init(.info, "Snapshots were taken out of the history.", [.snapshots])
        case .snapshotsResealed: .init(.info, "Snapshots were sealed with new keys.", [.snapshots, .chunks])
        case .pruneFinished: .init(.info, "What no snapshot needs was let go.", [.chunks, .bytes, .seconds])
        case .shareMade: .init(.info, "Others were given the right to read some files.", [.share, .files, .bytes])
        case .shareEnded: .init(.info, "A share has ended: holders give nobody what was sealed for it.", [.share])
        case .keyAsked:
            .init(
                .warning,
                "Somebody who is entitled to it asks for the key to a vault: to its owner, or to one of its trustees.",
                [.vault, .person])
        case .leasesRenewed: .init(.info, "Holders promised to keep chunks for longer.", [.replicas], isKept: false)
        case .copiesReleased:
            .init(.info, "Holders were told what they need not keep any more.", [.replicas], isKept: false)
        case .logsKept: .init(.info, "Event logs went to holders.", [.batches], isKept: false)
        case .workWaits: .init(.info, "Work waits until other work has ended.", [.subject], isKept: false)
        case .workFailed:
            .init(.warning, "Work that the node does by itself failed; it is tried again.", [.work, .error])
        default: nil
        }
    }

    private var ofHolder: EventMeaning {
        switch self {
        case .chunksExpired: .init(.info, "Chunks whose leases ended were removed.", [.chunks], isKept: false)
        case .leasesExtended: .init(.info, "This node extended the leases of a member.", [.friend, .chunks, .until])
        case .chunksRefused: .init(.warning, "Chunks of others could not be taken.", [.subject])
        case .chunkDamaged:
            .init(.warning, "A stored blob is damaged; its owner replaces it.", [.subject], isKept: false)
        case .chunkMissing: .init(.warning, "A stored blob is gone; its owner replaces it.", [.subject], isKept: false)
        case .chunkRight:
            .init(.info, "A stored blob that seemed damaged is right after all.", [.subject], isKept: false)
        case .scrubFound: .init(.warning, "Reading stored blobs back found damage.", [.chunks])
        case .receiptsUnsent: .init(.warning, "Receipts could not be sent; they are sent again.", [.subject])
        case .questionFailed: .init(.warning, "A question of an owner could not be answered.", [.subject])
        case .questionsDropped: .init(.warning, "Questions were dropped because too many waited.", [.subject])
        case .storeTroubled: .init(.warning, "The store cannot be read just now.", [.subject])
        case .storeReadable: .init(.info, "The store can be read again.", [.subject])
        case .blobUnreadable:
            .init(.warning, "A stored blob cannot be read, and is left alone.", [.subject], isKept: false)
        case .blobUnknown:
            .init(.warning, "A blob that does not open was moved to quarantine.", [.subject], isKept: false)
        case .indexDamaged: .init(.warning, "The index is damaged, and is made anew from the blobs.", [.subject])
        case .indexRebuilding: .init(.info, "How far the index is that is made anew.", [.subject], isKept: false)
        case .indexRebuilt: .init(.info, "The index was made anew from the blobs.", [.subject])
        case .indexGaps:
            .init(.warning, "The index was made anew, without some blobs that could not be read.", [.subject])
        case .deedDamaged:
            .init(.warning, "A part of a friend's key cannot be read: the friend's node gives it again.", [.subject])
        case .missedCommandFailed:
            .init(.warning, "The command in `[holder] when_missed` failed.", [.friend, .output, .error])
        // All others are told above; a test asks each for its meaning.
        default: .init(.error, "")
        }
    }
}
