import QuloudCore
import QuloudOwner

/// An entry of the custody log. What an entry of its kind does not say is nil.
package struct CustodyEntryReport: Codable, Sendable, Equatable {
    /// Counted from 0; nil while it waits for the next head.
    package var number: UInt64?
    package var at: Int64
    /// Such as "snapshot.made".
    package var kind: String
    package var about: String
    package var hash: String?
    package var snapshot: String?
    package var files: UInt64?
    package var bytes: UInt64?
    package var failed: UInt64?
    package var node: String?
    /// Of a pointer, of a vault's keys; of trustees, how many are needed.
    package var version: UInt64?
    /// SHA-256 of what a pointer leads to.
    package var sha256: String?
    /// The numbers of events.
    package var firstEvent: UInt64?
    package var lastEvent: UInt64?
    /// Of a share, or an entitlement.
    package var recipient: String?
    /// That an entitlement is to.
    package var vault: String?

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
        case .entitled(let vault, let entitlement): (self.vault, recipient) = (vault, entitlement.name)
        case .keyGiven(_, let trustee, _): node = trustee.description
        }
    }
}
