/// Everything that a node tells of, by names that stay: in its log, its journal and its messages. What each means stands in `meaning`, and
/// docs/reference/events.md is made from it.
package enum NodeEvent: String, Sendable, Equatable, CaseIterable, Codable {
    // The node.
    case nodeStarted = "node.started"
    case nodeReady = "node.ready"
    case nodeSignalled = "node.signalled"
    case nodeStopping = "node.stopping"
    case nodeStopped = "node.stopped"
    case nodeTwin = "node.twin"
    case nodePaused = "node.paused"
    case nodeResumed = "node.resumed"
    case configurationApplied = "configuration.applied"
    case configurationRefused = "configuration.refused"
    case componentFailed = "component.failed"
    case componentRecovered = "component.recovered"
    case stateDamaged = "state.damaged"
    case operationCancelled = "operation.cancelled"
    case databaseChecked = "database.checked"
    case keyUnlocked = "key.unlocked"
    case wordsChanged = "words.changed"
    case wordsKept = "words.kept"
    case clockOff = "clock.off"
    case pageServed = "page.served"
    case pageMoved = "page.moved"
    case pageFailed = "page.failed"

    // What `quloud status` finds, and who is told.
    case findingBegan = "finding.began"
    case findingEnded = "finding.ended"
    case messageFailed = "message.failed"
    case messageSent = "message.sent"

    // The broker, and who may use it.
    case brokerAwaited = "broker.awaited"
    case brokerAnswered = "broker.answered"
    case brokerLost = "broker.lost"
    case brokerBack = "broker.back"
    case brokerStuck = "broker.stuck"
    case brokerWorking = "broker.working"
    case brokerMoved = "broker.moved"
    case clusterChanged = "cluster.changed"
    case clusterFailed = "cluster.failed"
    case brokerEmptied = "broker.emptied"
    case brokerDiffers = "broker.differs"
    case brokerDelayed = "broker.delayed"
    case brokerLetsIn = "broker.lets_in"
    case brokerFilled = "broker.filled"
    case certificateFailed = "certificate.failed"
    case rosterFailed = "roster.failed"
    case strangersDeleted = "strangers.deleted"
    case guestRefused = "guest.refused"
    case guestGarbled = "guest.garbled"
    case guestsUnheard = "guests.unheard"
    case memberUnheard = "member.unheard"

    // Direct links.
    case linkOpened = "link.opened"
    case linkClosed = "link.closed"
    case linkPortFailed = "link.port_failed"
    case portMapped = "port.mapped"
    case portMappingFailed = "port.mapping_failed"

    // The owner's work.
    case backupFinished = "backup.finished"
    case backupFailed = "backup.failed"
    case backupDoubtful = "backup.doubtful"
    case commandFailed = "command.failed"
    case settingsRestored = "settings.restored"
    case keyReleased = "key.released"
    case fileLeftOut = "file.left_out"
    case mountSkipped = "mount.skipped"
    case fileUnread = "file.unread"
    case fileUnrestored = "file.unrestored"
    case fileListed = "file.listed"
    case auditFinished = "audit.finished"
    case replicaLost = "replica.lost"
    case holderGivenUp = "holder.given_up"
    case healFinished = "heal.finished"
    case chunkUnhealed = "chunk.unhealed"
    case placingBehind = "placing.behind"
    case placingWeaker = "placing.weaker"
    case receiptsVoid = "receipts.void"
    case drillFinished = "drill.finished"
    case rehearsalPassed = "rehearsal.passed"
    case rehearsalFailed = "rehearsal.failed"
    case restoreFinished = "restore.finished"
    case restoreOutdated = "restore.outdated"
    case holderSlow = "holder.slow"
    case recoveryGap = "recovery.gap"
    case sourceHeard = "recovery.source_heard"
    case sourceGivenUp = "recovery.source_given_up"
    case historyForked = "history.forked"
    case witnessDoubtful = "witness.doubtful"
    case snapshotsForgotten = "snapshots.forgotten"
    case snapshotsResealed = "snapshots.resealed"
    case pruneFinished = "prune.finished"
    case shareMade = "share.made"
    case shareEnded = "share.ended"
    case keyAsked = "key.asked"
    case keyTransferred = "key.transferred"
    case jobEnded = "job.ended"
    case leasesRenewed = "leases.renewed"
    case delegateRepaired = "delegate.repaired"
    case delegateCopiesProved = "delegate.copies_proved"
    case delegateRefused = "delegate.refused"
    case copiesReleased = "copies.released"
    case copiesFound = "copies.found"
    case logsKept = "logs.kept"
    case workWaits = "work.waits"
    case workFailed = "work.failed"

    // What is kept for others.
    case chunksExpired = "chunks.expired"
    case leasesExtended = "leases.extended"
    case chunksRefused = "chunks.refused"
    case chunkDamaged = "chunk.damaged"
    case chunkMissing = "chunk.missing"
    case chunkRight = "chunk.right"
    case scrubFound = "scrub.found"
    case receiptsUnsent = "receipts.unsent"
    case questionFailed = "question.failed"
    case questionsDropped = "questions.dropped"
    case requestOversized = "request.oversized"
    case ownStoreAttached = "own_store.attached"
    case ownStoreDetached = "own_store.detached"
    case ownStoreCaughtUp = "own_store.caught_up"
    case ownStoreReplaced = "own_store.replaced"
    case ownStoreFailed = "own_store.failed"
    case storeTroubled = "store.troubled"
    case storeReadable = "store.readable"
    case blobUnreadable = "blob.unreadable"
    case blobUnknown = "blob.unknown"
    case indexDamaged = "index.damaged"
    case indexRebuilding = "index.rebuilding"
    case indexRebuilt = "index.rebuilt"
    case indexGaps = "index.gaps"
    case deedDamaged = "deed.damaged"
    case missedCommandFailed = "missed_command.failed"
}

/// What an event means, for people and for programs that read it.
package struct EventMeaning: Sendable {
    /// How much an event matters. In the order of systemd's priorities, backwards.
    package enum Severity: String, Sendable, Equatable, CaseIterable, Codable, Comparable {
        case debug, info, warning, error

        package static func < (left: Self, right: Self) -> Bool {
            (allCases.firstIndex(of: left) ?? 0) < (allCases.firstIndex(of: right) ?? 0)
        }
    }
    package let severity: Severity
    /// One sentence.
    package let text: String
    package let fields: [EventField]
    /// It is worth a line in the journal that the node keeps. Never one that names a file.
    package let isKept: Bool

    init(_ severity: Severity, _ text: String, _ fields: [EventField] = [], isKept: Bool = true) {
        (self.severity, self.text, self.fields, self.isKept) = (severity, text, fields, isKept)
    }
}
