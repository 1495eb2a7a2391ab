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
        case brokerOutdated = "broker_outdated"
        case brokerTwice = "broker_twice"
        case certificateEnds = "certificate_ends"
        case diskFull = "disk_full"
        case nodeStopped = "node_stopped"
        case nodeWaits = "node_waits"
        case nodeLeaving = "node_leaving"
        case storeTroubled = "store_troubled"
        case storeFull = "store_full"
        case storeDamaged = "store_damaged"
        case friendMissed = "friend_missed"
        case messagesStuck = "messages_stuck"
        case keyAsked = "key_asked"
        case sourceShrunk = "source_shrunk"
        case setUnsaved = "set_unsaved"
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
        case configurationChanged = "configuration_changed"
        case logsStuck = "logs_stuck"
        case keepAmbiguous = "keep_ambiguous"
        case ownerMissing = "owner_missing"
        case versionIncompatible = "version_incompatible"
    }
}

extension Finding.Name {
    /// One word for what it is about, as it is shown to people.
    package var subject: String { facts.subject }
    /// One sentence.
    package var meaning: String { facts.meaning }

    private var facts: (subject: String, meaning: String) {
        switch self {
        case .backupFailed: ("backups", "The last backup of a set failed.")
        case .backupPartial:
            ("backups", "The last backup of a set could not save some files or databases as they were.")
        case .backupLate: ("backups", "A set was not backed up when its schedule asked for it.")
        case .backupsOld: ("backups", "The last backup is much older than they used to be.")
        case .nothingBackedUp: ("backups", "Nothing is backed up yet.")
        case .noSnapshot: ("snapshots", "There is no snapshot, though there are chunks.")
        case .chunksLost: ("chunks", "Chunks are on no holder, or on too few to come back.")
        case .chunksBelowQuorum: ("chunks", "Chunks are on fewer holders than wanted.")
        case .leasesEnded: ("leases", "Leases ended: holders may delete what they keep.")
        case .replicasSuspect: ("replicas", "Holders owe proofs.")
        case .replicasUnproved: ("replicas", "New copies were not proved yet.")
        case .snapshotsUnlearnt: ("snapshots", "Since a recovery the files of some snapshots are not known yet.")
        case .drillFailed: ("drill", "Files did not come back in a drill.")
        case .drillOld: ("drill", "No drill was made for too long.")
        case .headThin: ("recovery", "Too few holders keep what the recovery words lead to.")
        case .historyOld: ("history", "This machine does not have the newest list of snapshots.")
        case .historyForked: ("history", "Somebody else signs with this owner's key, or signed what this machine lost.")
        case .holderSilent: ("holders", "A holder does not answer.")
        case .holderLeaving: ("holders", "A holder is leaving, and has copies still.")
        case .holderClockOff: ("clock", "The clock of a holder is off: its proofs do not count.")
        case .holderAvoided: ("holders", "A holder lost too much, or was away too often, to get new chunks first.")
        case .clockOff: ("clock", "The clock of this machine is off.")
        case .paused: ("pause", "The node does nothing by itself for a while.")
        case .brokerAway: ("broker", "The broker is away.")
        case .brokerRefuses: ("broker", "The broker does not let this node in.")
        case .brokerStuck: ("broker", "The broker is there, and cannot work.")
        case .brokerOutdated: ("broker", "The broker's version has known holes.")
        case .brokerTwice: ("broker", "Two nodes run a broker for the same friends.")
        case .certificateEnds: ("certificate", "A certificate ends soon, or has ended.")
        case .diskFull: ("disk", "The disk with the data directory is nearly full.")
        case .nodeStopped: ("node", "The node does not run.")
        case .nodeWaits: ("node", "The node cannot start before its broker answers.")
        case .nodeLeaving: ("store", "This node is leaving, and keeps chunks of others still.")
        case .storeTroubled: ("store", "The store cannot be used.")
        case .storeFull: ("store", "There is no room for new chunks of others.")
        case .storeDamaged: ("store", "Chunks of others went bad on this machine.")
        case .friendMissed: ("friends", "Nothing was heard of a friend who wants to be missed.")
        case .keyAsked: ("vaults", "Somebody asked trustees for the key to a vault, and gets it unless you say no.")
        case .messagesStuck: ("messages", "Messages of a `[[notify]]` do not get through.")
        case .sourceShrunk: ("backups", "A folder is empty or much smaller than in its last whole snapshot.")
        case .setUnsaved: ("backups", "A set has no snapshot yet.")
        case .commandFailed: ("backups", "The `after` command of a set failed, or did not run.")
        case .notRestorable: ("restore", "A restore would fail now, because too many holders are offline.")
        case .siteOnly: ("restore", "Some data would not survive the loss of this site.")
        case .redundancyWeak: ("chunks", "Some data of a set survives fewer lost holders than the set asks for.")
        case .keyUnobtainable: ("vaults", "A person who is entitled to a vault's key could not obtain it.")
        case .keyReleased: ("vaults", "Trustees have disclosed the key to a vault.")
        case .holderFull: ("holders", "A holder has no space left for this node.")
        case .grantFull: ("store", "A member has used up its quota on this node.")
        case .leasesEnding: ("store", "A member's leases on this node expire soon, or have expired.")
        case .settingsUnsaved: ("recovery", "A recovery would not bring back the current settings.")
        case .configurationChanged: ("node", "The configuration file was edited, but not reloaded.")
        case .logsStuck: ("logs", "Events do not reach the holders, or the custody log is not fully recovered.")
        case .keepAmbiguous: ("backups", "A retention policy is ambiguous, so it forgets nothing.")
        case .ownerMissing: ("keys", "The owner role is on, but its key is missing or a recovery did not finish.")
        case .versionIncompatible: ("version", "Another node shares no protocol version with this one.")
        }
    }
}
