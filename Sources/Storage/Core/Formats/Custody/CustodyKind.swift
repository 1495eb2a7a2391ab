import QuloudCrypto

/// What entries are told apart by, and the first byte of each.
package enum CustodyKind: UInt8, Sendable, CaseIterable {
    case epochBegun = 1
    case rootChanged = 2
    case snapshotMade = 3
    case snapshotResealed = 4
    case snapshotForgotten = 5
    case snapshotReturned = 6
    case snapshotRestored = 7
    case drillDone = 8
    case memberAdmitted = 9
    case memberChanged = 10
    case memberExpelled = 11
    case grantChanged = 12
    case auditCardGiven = 13
    case pointerMoved = 14
    case logBatch = 15
    case logTrimmed = 16
    case shareMade = 17
    case shareEnded = 18
    case trustMade = 19
    case entitled = 20
    case entitlementEnded = 21
    case deedSigned = 22
    case vaultListed = 23
    case keyGiven = 24
    case strayFound = 25
    case strayAdopted = 26
    case keyVetoed = 27
    case settingsSaved = 28
    case extended = 29

    /// For programs: it stays.
    package var name: String {
        switch self {
        case .epochBegun: "epoch.begun"
        case .rootChanged: "root.changed"
        case .snapshotMade: "snapshot.made"
        case .snapshotResealed: "snapshot.resealed"
        case .snapshotForgotten: "snapshot.forgotten"
        case .snapshotReturned: "snapshot.returned"
        case .snapshotRestored: "snapshot.restored"
        case .drillDone: "drill.done"
        case .memberAdmitted: "member.admitted"
        case .memberChanged: "member.changed"
        case .memberExpelled: "member.expelled"
        case .grantChanged: "grant.changed"
        case .auditCardGiven: "audit_card.given"
        case .pointerMoved: "pointer.moved"
        case .logBatch: "log.batch"
        case .logTrimmed: "log.trimmed"
        case .shareMade: "share.made"
        case .shareEnded: "share.ended"
        case .trustMade: "trust.made"
        case .entitled: "entitlement.given"
        case .entitlementEnded: "entitlement.ended"
        case .deedSigned: "deed.signed"
        case .vaultListed: "vault.listed"
        case .keyGiven: "key.given"
        case .keyVetoed: "key.vetoed"
        case .strayFound: "stray.found"
        case .strayAdopted: "stray.adopted"
        case .settingsSaved: "settings.saved"
        case .extended: "extended"
        }
    }
}

extension CustodyFact {
    package var kind: CustodyKind {
        switch self {
        case .epochBegun: .epochBegun
        case .rootChanged: .rootChanged
        case .snapshotMade: .snapshotMade
        case .snapshotResealed: .snapshotResealed
        case .snapshotForgotten: .snapshotForgotten
        case .snapshotReturned: .snapshotReturned
        case .snapshotRestored: .snapshotRestored
        case .drillDone: .drillDone
        case .memberAdmitted: .memberAdmitted
        case .memberChanged: .memberChanged
        case .memberExpelled: .memberExpelled
        case .grantChanged: .grantChanged
        case .auditCardGiven: .auditCardGiven
        case .pointerMoved: .pointerMoved
        case .logBatch: .logBatch
        case .logTrimmed: .logTrimmed
        case .shareMade: .shareMade
        case .shareEnded: .shareEnded
        case .trustMade: .trustMade
        case .entitled: .entitled
        case .entitlementEnded: .entitlementEnded
        case .deedSigned: .deedSigned
        case .vaultListed: .vaultListed
        case .keyGiven: .keyGiven
        case .keyVetoed: .keyVetoed
        case .strayFound: .strayFound
        case .strayAdopted: .strayAdopted
        case .settingsSaved: .settingsSaved
        case .extended: .extended
        }
    }

    package var subject: String {
        switch self {
        case .epochBegun(let vault, _, _, _): vault
        case .rootChanged(let key): key.description
        case .snapshotMade(let snapshot), .snapshotResealed(let snapshot), .snapshotForgotten(let snapshot),
            .snapshotReturned(let snapshot), .snapshotRestored(let snapshot, _, _, _):
            snapshot.set
        case .drillDone(let set, _, _, _): set
        case .memberAdmitted(let member), .memberChanged(let member), .memberExpelled(let member): member.name
        case .grantChanged(_, let name, _): name
        case .auditCardGiven(let card, _): card.hex
        case .pointerMoved(let pointer): pointer.name
        case .logBatch(let batch), .strayFound(let batch): batch.name
        case .logTrimmed(let name, _), .strayAdopted(let name, _): name
        case .shareMade(let share): share.id
        case .shareEnded(let epoch): epoch.hex
        case .trustMade(let trust): trust.vault
        case .entitled(_, let entitlement): entitlement.id.hex
        case .entitlementEnded(let id), .keyVetoed(let id), .keyGiven(let id, _, _): id.hex
        case .deedSigned(let vault, _), .vaultListed(let vault, _): vault
        case .settingsSaved: SettingsPart.subject
        case .extended(let name, _): name
        }
    }
}
