extension Finding {
    /// What `quloud status` can find, by names that stay: `[[notify]] on` takes them, and docs/reference/events.md is made from this.
    package enum Name: String, Codable, Sendable, CaseIterable {
        case backupFailed = "backup_failed"
        case backupPartial = "backup_partial"
        case backupLate = "backup_late"
        case backupsOld = "backups_old"
        case nothingBackedUp = "nothing_backed_up"
        case noSnapshot = "no_snapshot"
        case chunksLost = "chunks_lost"
        case chunksBelowQuorum = "chunks_below_quorum"
        case leasesEnded = "leases_ended"
        case replicasSuspect = "replicas_suspect"
        case replicasUnproved = "replicas_unproved"
        case snapshotsUnlearnt = "snapshots_unlearnt"
        case drillFailed = "drill_failed"
        case drillOld = "drill_old"
        case drillUnfinished = "drill_unfinished"
        case rehearsalFailed = "rehearsal_failed"
        case rehearsalUnfinished = "rehearsal_unfinished"
        case rehearsalOld = "rehearsal_old"
        case auditFailed = "audit_failed"
        case headThin = "head_thin"
        case historyOld = "history_old"
        case historyForked = "history_forked"
        case holderSilent = "holder_silent"
        case holderLeaving = "holder_leaving"
        case holderClockOff = "holder_clock_off"
        case holderAvoided = "holder_avoided"
        case clockOff = "clock_off"
        case paused
        case brokerAway = "broker_away"
        case brokerRefuses = "broker_refuses"
        case brokerStuck = "broker_stuck"
        case volumeMissing = "volume_missing"
        case brokerOutdated = "broker_outdated"
        case brokerTwice = "broker_twice"
        case brokerCrowded = "broker_crowded"
        case brokerTakeover = "broker_takeover"
        case clusterDegraded = "cluster_degraded"
        case certificateEnds = "certificate_ends"
        case diskFull = "disk_full"
        case nodeStopped = "node_stopped"
        case nodeWaits = "node_waits"
        case nodeLeaving = "node_leaving"
        case storeTroubled = "store_troubled"
        case storeFull = "store_full"
        case storeDamaged = "store_damaged"
        case bucketCapped = "bucket_capped"
        case friendMissed = "friend_missed"
        case messagesStuck = "messages_stuck"
        case keyAsked = "key_asked"
        case sourceShrunk = "source_shrunk"
        case setUnsaved = "set_unsaved"
        case setSuspended = "set_suspended"
        case commandFailed = "command_failed"
        case notRestorable = "not_restorable"
        case siteOnly = "site_only"
        case redundancyWeak = "redundancy_weak"
        case keyUnobtainable = "key_unobtainable"
        case keyReleased = "key_released"
        case holderFull = "holder_full"
        case grantFull = "grant_full"
        case leasesEnding = "leases_ending"
        case settingsUnsaved = "settings_unsaved"
        case settingsWithheld = "settings_withheld"
        case configurationChanged = "configuration_changed"
        case logsStuck = "logs_stuck"
        case keepAmbiguous = "keep_ambiguous"
        case ownerMissing = "owner_missing"
        case versionIncompatible = "version_incompatible"
        case portUnmapped = "port_unmapped"
        case workerRevoked = "worker_revoked"
        case keysOld = "keys_old"
        case roomWaits = "room_waits"
        case repairTokenEnds = "repair_token_ends"
        case revocationOpen = "revocation_open"
        case delegateBehind = "delegate_behind"
        case delegateLimited = "delegate_limited"
        case delegateStuck = "delegate_stuck"
        case sourceReplaced = "source_replaced"
        case sourceDamaged = "source_damaged"
        case sourceSkipped = "source_skipped"
        case dumpFailed = "dump_failed"
        case serverLive = "server_live"
        case holdsLarge = "holds_large"
        case drillDiffers = "drill_differs"
        case holderStoreFailed = "holder_store_failed"
        case recoveryNeedsMachine = "recovery_needs_machine"
        case recoveryWaits = "recovery_waits"
        case chunksUnchecked = "chunks_unchecked"
        case notChecked = "not_checked"
        case componentFailed = "component_failed"
        case stateDamaged = "state_damaged"
        case restartNeeded = "restart_needed"
        case ownStoreAway = "own_store_away"
        case ownStoreBehind = "own_store_behind"
        case ownStoreFailed = "own_store_failed"
        case ownStoreFull = "own_store_full"
        case ownStoreFilling = "own_store_filling"
        case ownStoreReplacing = "own_store_replacing"
        case ownStoreDamaged = "own_store_damaged"
        case ownStoreOldPhrase = "own_store_old_phrase"
        case ownStoreSameDisk = "own_store_same_disk"
        case bucketRules = "bucket_rules"
        case bucketUnlocked = "bucket_unlocked"
        case bucketCostly = "bucket_costly"
        case strangersOnly = "strangers_only"
    }
}

extension Finding.Name {
    /// One word for what it is about, as it is shown to people.
    package var subject: String { facts.subject }
    /// One sentence.
    package var meaning: String { facts.meaning }

    private var facts: (subject: String, meaning: String) {
        switch self {
        case .backupFailed: ("backups", "The last backup of a set, or of the same paths, failed.")
        case .backupPartial:
            ("backups", "The last backup of a set could not read some files or databases, or not consistently.")
        case .backupLate: ("backups", "A scheduled backup of a set is overdue.")
        case .backupsOld:
            ("backups", "The time since the last backup of a set or of some paths is much longer than usual.")
        case .nothingBackedUp: ("backups", "Nothing has been backed up yet.")
        case .noSnapshot: ("snapshots", "Data has been uploaded, but there is no snapshot.")
        case .chunksLost: ("chunks", "Some chunks have no replica left, or too few pieces to be restored.")
        case .chunksBelowQuorum: ("chunks", "Some chunks have fewer than the required number of replicas.")
        case .leasesEnded: ("leases", "Leases have expired, so holders may delete the data.")
        case .replicasSuspect: ("replicas", "Holders have postponed the proofs for some replicas.")
        case .replicasUnproved: ("replicas", "New replicas have not been verified yet.")
        case .snapshotsUnlearnt: ("snapshots", "The file lists of some snapshots have not been recovered yet.")
        case .drillFailed: ("drill", "A drill could not restore some files correctly.")
        case .drillOld: ("drill", "A drill is overdue.")
        case .drillUnfinished: ("drill", "A drill ended with an error before it had a result.")
        case .rehearsalFailed: ("recovery", "A recovery from a store, or from the holders, failed in a rehearsal.")
        case .rehearsalUnfinished: ("recovery", "The rehearsal of a recovery could not run on this machine.")
        case .rehearsalOld: ("recovery", "The last rehearsal of a recovery passed more than 120 days ago.")
        case .auditFailed: ("audit", "An audit ended with an error before it had a result.")
        case .headThin: ("recovery", "Too few holders have the catalog head, which a recovery starts from.")
        case .recoveryWaits:
            ("recovery", "Backups are on hold until a recovery has heard from a disk, a bucket or a member.")
        case .chunksUnchecked:
            ("chunks", "A recovery has not found some chunks, and has not searched every source yet.")
        case .historyOld: ("history", "This machine does not have the newest snapshot list.")
        case .historyForked:
            ("history", "Another machine uses this recovery phrase, or this machine has lost part of its history.")
        case .holderSilent: ("holders", "A holder is offline or unresponsive.")
        case .holderLeaving: ("holders", "A holder is being drained, and still has replicas of this node's data.")
        case .holderClockOff: ("clock", "A holder's clock is wrong, so its replicas cannot be verified.")
        case .holderAvoided:
            ("holders", "A holder has lost too much data or been offline too often, so new data goes to others first.")
        case .clockOff: ("clock", "This machine's clock is wrong.")
        case .paused: ("pause", "Background work, or a single operation, is paused.")
        case .volumeMissing: ("disk", "The node runs in a container, and one of its folders is not on a volume.")
        case .brokerAway: ("broker", "The broker is unreachable.")
        case .brokerRefuses: ("broker", "The broker rejects this node's login.")
        case .brokerStuck: ("broker", "The broker is reachable, but not working.")
        case .brokerOutdated: ("broker", "The broker's version has known vulnerabilities.")
        case .brokerCrowded: ("broker", "The port of this node's broker has had no room for more connections.")
        case .brokerTwice: ("broker", "Two nodes run a broker for the same network.")
        case .brokerTakeover: ("broker", "A member has started a new broker, and a node has not followed it yet.")
        case .clusterDegraded: ("broker", "A host of the broker cluster is offline, or has not caught up.")
        case .certificateEnds: ("certificate", "A certificate expires soon, or has expired.")
        case .diskFull: ("disk", "The disk with the data directory is nearly full.")
        case .nodeStopped: ("node", "The daemon is not running.")
        case .nodeWaits: ("node", "The node is waiting for its broker, or a part of it is slow to start.")
        case .nodeLeaving: ("store", "This node is being drained, and still stores data for members.")
        case .storeTroubled: ("store", "The store for members' data cannot be used.")
        case .storeFull: ("store", "This node has no space for more data from members.")
        case .storeDamaged: ("store", "Some of the data that this node stores for members is damaged or missing.")
        case .bucketCapped: ("store", "Audits and scrubs have reached their monthly limit for reads from the bucket.")
        case .friendMissed: ("friends", "A member has been offline for longer than its `missed_after` setting.")
        case .keyAsked:
            ("vaults", "A reader has requested the key to a vault, and will get it unless you veto the request.")
        case .roomWaits: ("rooms", "A room waits for you to tally, join, open, answer or close it.")
        case .messagesStuck: ("messages", "Notifications to a `[[notify]]` channel cannot be delivered.")
        case .sourceShrunk: ("backups", "A folder is empty or much smaller than in its last whole snapshot.")
        case .setUnsaved: ("backups", "A set has no snapshot yet.")
        case .setSuspended: ("backups", "The schedule of a set is suspended.")
        case .commandFailed: ("backups", "The `after` command of a set failed, or did not run.")
        case .notRestorable: ("restore", "A restore would fail now, because too many holders are offline.")
        case .strangersOnly:
            ("restore", "A backup could not be recovered without strangers, who may all be one person.")
        case .siteOnly: ("restore", "Some data would not survive the loss of this site.")
        case .redundancyWeak: ("chunks", "Some data of a set has less redundancy than the set requires.")
        case .keyUnobtainable: ("vaults", "A person who is entitled to a vault's key could not obtain it.")
        case .keyReleased: ("vaults", "Trustees have disclosed the key to a vault.")
        case .holderFull: ("holders", "A holder has no space left for this node.")
        case .grantFull: ("store", "A member has used up its quota on this node.")
        case .leasesEnding: ("store", "A member's leases on this node expire soon, or have expired.")
        case .settingsUnsaved: ("recovery", "A recovery would not bring back the current settings.")
        case .settingsWithheld: ("recovery", "The configuration lacks settings that a recovery found.")
        case .configurationChanged: ("node", "The configuration file has been edited, but not reloaded.")
        case .logsStuck:
            ("logs", "Events are not reaching the holders, or the custody log has not been fully recovered.")
        case .keepAmbiguous: ("backups", "A retention policy is ambiguous, so it forgets nothing.")
        case .ownerMissing: ("keys", "The owner role is enabled, but its key is missing or a recovery did not finish.")
        case .versionIncompatible: ("version", "Another node has no protocol version in common with this node.")
        case .workerRevoked:
            ("vaults", "A worker was revoked. It needs attention until the trustees have confirmed that.")
        case .keysOld: ("keys", "The keys of a vault are older than `[owner] rotate_after`.")
        case .repairTokenEnds: ("delegates", "A repair token expires soon, or has expired.")
        case .revocationOpen: ("delegates", "Some holders have not confirmed the revocation of a repair token.")
        case .delegateBehind: ("delegates", "A delegate does not have the current list of chunks.")
        case .delegateLimited: ("delegates", "A delegate cannot repair pieces, or use holders of an older release.")
        case .delegateStuck: ("delegates", "This node cannot repair all chunks of an owner that is away.")
        case .sourceReplaced: ("backups", "Most files of a folder were replaced at once.")
        case .sourceDamaged: ("backups", "A file has new content under an unchanged size and times.")
        case .sourceSkipped: ("backups", "A named path gave no files, or a part of it was left out.")
        case .dumpFailed: ("backups", "A dump or a database has lost most of its content.")
        case .serverLive: ("backups", "The folder of a database server was read while the server ran.")
        case .holdsLarge: ("snapshots", "Held snapshots keep more data than their backup has now.")
        case .drillDiffers: ("drill", "A file differs from its backup, although its size and times are unchanged.")
        case .holderStoreFailed: ("holders", "A holder reports that its store is unusable, read-only or archived.")
        case .recoveryNeedsMachine: ("restore", "Some data is only in a bucket that the recovery phrase cannot open.")
        case .componentFailed: ("node", "A part of the node cannot run. The node keeps trying, and the rest works.")
        case .stateDamaged: ("node", "A file in the data directory is damaged.")
        case .restartNeeded: ("node", "A changed setting takes effect only when the daemon is restarted.")
        case .notChecked: ("holders", "The node has not asked its holders since it started.")
        case .ownStoreAway: ("stores", "An own disk has been unplugged for longer than its `away_max`.")
        case .ownStoreBehind: ("stores", "An own store lacks some data, or the newest catalog head.")
        case .ownStoreFailed: ("stores", "An own store cannot be opened or written to, or a check of it fails.")
        case .ownStoreFull: ("stores", "An own store has no space left.")
        case .ownStoreFilling: ("stores", "An own disk is almost full, or will be full within 30 days.")
        case .ownStoreReplacing: ("stores", "An own store is being replaced by another, or that is held up.")
        case .ownStoreOldPhrase:
            ("stores", "An own store has not been attached since the recovery phrase was replaced.")
        case .ownStoreDamaged:
            ("stores", "An own store has lost or damaged replicas in the last 30 days, or cannot read some.")
        case .ownStoreSameDisk: ("stores", "An own store is on the disk of the data directory or of a backup set.")
        case .bucketRules:
            ("stores", "A bucket's rules delete its objects or never its old versions, or cannot be checked.")
        case .bucketUnlocked: ("stores", "Object Lock does not protect a bucket as `lock_for` asks.")
        case .bucketCostly:
            ("store", "A bucket node downloads everything for checks, or its bucket keeps old versions.")
        case .portUnmapped: ("network", "`[links] map_ports` is on, but the router does not forward a port.")
        }
    }
}
