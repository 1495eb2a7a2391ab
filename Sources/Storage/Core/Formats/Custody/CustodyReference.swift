/// Chunks that only the custody log leads to, with the thing they belong to.
package struct CustodyReference: Hashable, Sendable {
    package enum Subject: Hashable, Sendable {
        /// The entries of the custody log itself.
        case custodyLog
        case eventLog(LogBatch)
        /// Events from another branch of the history that are not in their log yet.
        case orphanedBatch(LogBatch)
        /// The chunk describes a snapshot, and the share also needs every chunk of that snapshot.
        case share(ShareRecord)
        case vaultList(vault: String)
    }

    package let subject: Subject
    package let chunks: [ChunkRef]

    package init(subject: Subject, chunks: [ChunkRef]) { (self.subject, self.chunks) = (subject, chunks) }

    package var purpose: ChunkPurpose {
        switch subject {
        case .eventLog, .orphanedBatch: .data
        case .custodyLog, .share, .vaultList: .metadata
        }
    }
}

extension CustodyFact {
    /// The only list of the chunks that entries refer to; pruning and recovery both follow it. It has no `default`, so
    /// that a new kind of entry does not compile until it says what it needs. The kind alone decides whether it is nil.
    package var reference: CustodyReference? {
        switch self {
        case .logBatch(let batch): CustodyReference(subject: .eventLog(batch), chunks: batch.chunks)
        case .strayFound(let batch): CustodyReference(subject: .orphanedBatch(batch), chunks: batch.chunks)
        case .shareMade(let share): CustodyReference(subject: .share(share), chunks: [share.start])
        case .vaultListed(let vault, let list): CustodyReference(subject: .vaultList(vault: vault), chunks: [list])
        // These name manifests, which the list of snapshots keeps alive, or not.
        case .snapshotMade, .snapshotResealed, .snapshotForgotten, .snapshotReturned, .snapshotRestored, .pointerMoved:
            nil
        case .epochBegun, .rootChanged, .drillDone, .memberAdmitted, .memberChanged, .memberExpelled, .grantChanged,
            .auditCardGiven, .logTrimmed, .strayAdopted, .shareEnded, .trustMade, .entitled, .entitlementEnded,
            .deedSigned, .keyGiven, .keyVetoed, .settingsSaved:
            nil
        // The known ones refer to nothing, and `Prune` refuses to run beside others.
        case .extended: nil
        }
    }
}
