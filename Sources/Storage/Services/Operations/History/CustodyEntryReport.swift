import QuloudCore
import QuloudOwner

/// An entry of the custody log. What an entry of its kind does not say is nil.
package struct CustodyEntryReport: Codable, Sendable, Equatable {
    /// The entry's number, starting at 0; nil until it is written with the next catalog head.
    package var number: UInt64?
    package var at: Int64
    /// The kind of entry, such as "snapshot.made".
    package var kind: String
    package var about: String
    package var hash: String?
    package var snapshot: String?
    package var files: UInt64?
    package var bytes: UInt64?
    package var failed: UInt64?
    package var node: String?
    /// The version of a pointer or of a vault's keys; for trustees, how many are needed.
    package var version: UInt64?
    /// The SHA-256 of the content that a pointer refers to.
    package var sha256: String?
    /// The number of the first event in a batch.
    package var firstEvent: UInt64?
    package var lastEvent: UInt64?
    /// The recipient of a share or an entitlement.
    package var recipient: String?
    /// The vault that an entitlement is for.
    package var vault: String?
    /// True for an entitlement that never gives the key.
    package var isJobsOnly: Bool?

    init(_ entry: CustodyEntry, _ leaf: CustodyLeaf?) {
        (number, at, kind, about) = (leaf?.index, entry.at.milliseconds, entry.kind.name, entry.subject)
        hash = leaf?.name
        switch entry.fact {
        case .epochBegun(_, let epoch, _, _): version = UInt64(epoch)
        case .rootChanged: break
        case .snapshotMade(let made), .snapshotResealed(let made), .snapshotForgotten(let made),
            .snapshotReturned(let made):
            (snapshot, files, bytes) = (made.id.description, made.files, made.bytes)
        case .snapshotRestored(let made, let files, let bytes, let failed):
            (snapshot, self.files, self.bytes, self.failed) = (made.id.description, files, bytes, failed)
        case .drillDone(_, let files, let bytes, let failed):
            (self.files, self.bytes, self.failed) = (files, bytes, failed)
        case .memberAdmitted(let member), .memberChanged(let member), .memberExpelled(let member):
            node = member.node.description
        case .grantChanged(let member, _, let bytes): (node, self.bytes) = (member.description, bytes)
        case .auditCardGiven: break
        case .pointerMoved(let pointer):
            (version, sha256) = (pointer.version > 0 ? pointer.version : nil, pointer.sha256)
        case .logBatch(let batch), .strayFound(let batch):
            (firstEvent, lastEvent) = (batch.events.lowerBound, batch.events.upperBound)
        case .logTrimmed(_, let before): firstEvent = before
        case .shareMade(let share):
            (snapshot, files, bytes) = (share.snapshot.description, share.files, share.bytes)
            recipient = share.name
        case .shareEnded, .entitlementEnded, .deedSigned, .vaultListed, .strayAdopted, .keyVetoed, .settingsSaved,
            .extended:
            break
        case .trustMade(let trust): version = UInt64(trust.needed)
        case .entitled(let vault, let entitlement):
            (self.vault, recipient) = (vault, entitlement.name)
            isJobsOnly = entitlement.isJobsOnly ? true : nil
        case .keyGiven(_, let trustee, _): node = trustee.description
        }
    }
}
