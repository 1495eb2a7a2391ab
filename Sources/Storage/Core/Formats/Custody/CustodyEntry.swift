import QuloudCrypto

/// One thing that happened, as the custody log has it for ever: a leaf of its tree. What the owner's machine says of it, at the time of its clock.
package struct CustodyEntry: Hashable, Sendable {
    package let at: Timestamp
    package let fact: CustodyFact

    package init(_ fact: CustodyFact, at moment: Timestamp) { (self.fact, at) = (fact, moment) }

    package var kind: CustodyKind { fact.kind }
    /// What it is about, by the name that people give it: a backup set, a vault, a log, a member. Entries are found again by it.
    package var subject: String { fact.subject.plain(sizeMax: Self.nameMax) }
    /// Chunks that nothing else leads to. They are wanted as long as the entry counts.
    package var chunks: [ChunkRef] { fact.reference?.chunks ?? [] }
}

/// What an entry can say.
package enum CustodyFact: Hashable, Sendable {
    /// A vault has new keys; with its first ones it begins.
    case epochBegun(vault: String, number: UInt32, id: EpochID, commitment: Bytes32)
    /// The owner has other words; its heads and checkpoints are signed with this key from here on.
    case rootChanged(HeadKey)
    case snapshotMade(SnapshotRecord)
    /// Its data was moved to new keys, so that another manifest leads to it.
    case snapshotResealed(SnapshotRecord)
    case snapshotForgotten(SnapshotRecord)
    /// It was forgotten, and is part of the history again.
    case snapshotReturned(SnapshotRecord)
    /// Files of it were written to a disk.
    case snapshotRestored(SnapshotRecord, files: UInt64, bytes: UInt64, failed: UInt64)
    /// Files drawn from the newest snapshot of a set were restored for a trial; `failed` did not come back as they were.
    case drillDone(set: String, files: UInt64, bytes: UInt64, failed: UInt64)
    case memberAdmitted(MemberRecord)
    case memberChanged(MemberRecord)
    case memberExpelled(MemberRecord)
    /// How much of this node's disk a member may fill; `nil` for what everybody may.
    case grantChanged(NodeID, name: String, bytes: UInt64?)
    /// Whoever has the card with this hash may ask holders for proofs in the owner's place.
    case auditCardGiven(Bytes32, chunks: UInt64)
    case pointerMoved(Pointer)
    case logBatch(LogBatch)
    /// Events with smaller numbers are let go of, as far as whole batches are.
    case logTrimmed(name: String, before: UInt64)
    /// Another branch of the history has this batch: its numbers mean nothing here.
    case strayFound(LogBatch)
    /// The log has all events of the stray with that root, in batches of its own.
    case strayAdopted(name: String, root: Bytes32)
    /// Others may read a part of a snapshot.
    case shareMade(ShareRecord)
    case shareEnded(EpochID)
    /// Nodes hold the key to a vault together from here on, or nobody does.
    case trustMade(TrustRecord)
    /// Somebody may have the key to a vault. What is said of an entitlement last counts.
    case entitled(vault: String, Entitlement)
    case entitlementEnded(EntitlementID)
    /// The hash of the deed that counts.
    case deedSigned(vault: String, Bytes32)
    /// Where whoever has the key to a vault finds what is in it.
    case vaultListed(vault: String, ChunkRef)
    /// A trustee gave its part of a key.
    case keyGiven(EntitlementID, by: NodeID, at: Timestamp)
    /// The owner said no to a request for a key.
    case keyVetoed(EntitlementID)
    /// A part of the settings that a recovery brings back.
    case settingsSaved(SettingsPart)
    /// A record that a restore can do without. Nothing is pruned while there is one that `ExtensionRecord` does not know.
    case extended(name: String, content: [UInt8])
}

/// What the log says of a snapshot.
package struct SnapshotRecord: Hashable, Sendable {
    package let id: SnapshotID
    package let set: String
    /// The manifest's root chunk.
    package let manifest: ChunkID
    package let files: UInt64
    package let bytes: UInt64

    package init(id: SnapshotID, set: String, manifest: ChunkID, files: UInt64, bytes: UInt64) {
        (self.id, self.set, self.manifest, self.files, self.bytes) = (id, set, manifest, files, bytes)
    }

    package init(_ snapshot: Snapshot) {
        self.init(
            id: snapshot.id, set: snapshot.notes.storedSet, manifest: snapshot.manifest.id,
            files: UInt64(clamping: snapshot.files), bytes: UInt64(clamping: snapshot.bytes))
    }
}

/// What the log says of a member of this node's fabric.
package struct MemberRecord: Hashable, Sendable {
    package let node: NodeID
    package let name: String
    package let roles: Set<MemberRole>

    package init(node: NodeID, name: String, roles: Set<MemberRole>) {
        (self.node, self.name, self.roles) = (node, name, roles)
    }

    package init(_ member: Member) { self.init(node: member.node, name: member.name, roles: member.roles) }
}

/// Where a name leads from now on: the newest pointer of a name is its state.
package struct Pointer: Hashable, Sendable {
    /// A backup set, or the path of a database.
    package let name: String
    /// Where it leads: the id of a manifest's root chunk, or the hash of what else says where the content lies.
    package let content: Bytes32
    /// SHA-256 of the plain bytes.
    package let digest: Bytes32
    /// Counted from 1 for each name; 0 until the pointer is in the log, which gives it its place.
    package private(set) var version: UInt64 = 0
    /// The hash of the entry that moved the pointer before; zero for the first.
    package private(set) var previous = Bytes32()

    package init(name: String, content: Bytes32, digest: Bytes32) {
        (self.name, self.content, self.digest) = (name.plain(sizeMax: CustodyEntry.nameMax), content, digest)
    }

    init(name: String, content: Bytes32, digest: Bytes32, version: UInt64, previous: Bytes32) {
        self.init(name: name, content: content, digest: digest)
        (self.version, self.previous) = (version, previous)
    }

    /// The same behind the last one of its name.
    package func following(_ last: (pointer: Pointer, hash: Bytes32)?) -> Pointer {
        Pointer(
            name: name, content: content, digest: digest, version: (last?.pointer.version ?? 0) + 1,
            previous: last?.hash ?? Bytes32())
    }
}

/// Events of a log that lie in chunks, one behind the other.
package struct LogBatch: Hashable, Sendable {
    /// Of the log.
    package let name: String
    /// Counted from 1 for each log.
    package let number: UInt64
    /// The numbers of its events.
    package let events: ClosedRange<UInt64>
    /// The earliest and the latest of their times.
    package let times: ClosedRange<Timestamp>
    /// Of the tree over the events.
    package let root: Bytes32
    /// Placed before the batch is proposed. At most `chunksMax`.
    package let chunks: [ChunkRef]
    package static let chunksMax = 32

    package init(
        name: String, number: UInt64, events: ClosedRange<UInt64>, times: ClosedRange<Timestamp>, root: Bytes32,
        chunks: [ChunkRef]
    ) {
        self.name = name.plain(sizeMax: CustodyEntry.nameMax)
        self.number = number
        self.events = events
        self.times = times
        self.root = root
        self.chunks = chunks
    }

    package var count: UInt64 { events.upperBound - events.lowerBound + 1 }
}
