import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What owners, trustees and readers of vaults tell each other. The inputs have no signatures: they get them here.
extension ForeignParser {
    static let trusts = [vaultTrust, deed, deedPut, deedHeld, keyRequest, keyAnswer]

    private static func trust() throws -> VaultTrust {
        let (keys, seed) = (try ForeignKeys.all(), SecretBytes(copying: [UInt8](repeating: 1, count: 32)))
        let (key, _) = try ThresholdKey.deal(from: seed, needed: 2, total: 2)
        return VaultTrust(
            owner: keys.owner.contact.card(of: "ada").card, headKey: keys.owner.headKey, readerHead: keys.owner.headKey,
            vault: "photos",
            epoch: EpochID(3), trustees: [keys.node.id, NodeID(ForeignKeys.requestHash)], key: key,
            box: try ThresholdBox.seal(seed, to: key, label: [], from: seed))
    }

    private static func entitlement() throws -> Entitlement {
        Entitlement(
            id: EntitlementID(5), to: "mia", key: try ForeignKeys.all().owner.contact.card(of: "").card.signingKey,
            from: ForeignKeys.now, until: nil, delay: .seconds(60), isTransferable: true)
    }

    private static func unsigned(_ message: [UInt8]) -> [UInt8] { Array(message.dropLast(Ed25519.signatureCount)) }
    private static func signed(_ bytes: [UInt8], for domain: String) throws -> [UInt8] {
        bytes + (try ForeignKeys.all().owner.contact.sign(bytes, for: domain))
    }

    private static let vaultTrust = ForeignParser("vault-trust") {
        [unsigned(try trust().signed(by: ForeignKeys.all().owner.contact))]
    } parse: { bytes in
        let trust = try VaultTrust.verified(signed(bytes, for: VaultTrust.domain))
        return .promise(trust.needed <= trust.trustees.count, "more are needed than there are")
    }

    private static let deed = ForeignParser("deed") {
        let keys = try ForeignKeys.all().owner.contact
        return [unsigned(Deed(try trust(), [try entitlement()], by: keys).signed(by: keys))]
    } parse: { bytes in
        let deed = try Deed.verified(signed(bytes, for: Deed.domain))
        return .promise(deed.entitlements.count <= Deed.entitlementsMax, "too many entitlements")
    }

    private static let deedPut = ForeignParser("deed-put") {
        let keys = try ForeignKeys.all()
        let contents = [
            nil,
            DeedPut.Content(
                deed: [1, 2], proof: DeedProof(entry: [3], index: 4, note: [5], hashes: [ForeignKeys.requestHash]),
                part: [6]),
        ]
        return contents.map { content in
            let put = DeedPut(
                context: ForeignKeys.context(for: keys.node.id), owner: keys.owner.contact.card(of: "ada").card,
                vault: "photos", content: content)
            return unsigned(put.signed(by: keys.owner.contact))
        }
    } parse: { bytes in
        _ = try DeedPut.verified(signed(bytes, for: DeedPut.domain))
        return .taken
    }

    private static let deedHeld = ForeignParser("deed-held") {
        let keys = try ForeignKeys.all()
        let held = DeedHeld(
            node: keys.node.id, time: ForeignKeys.now, outcome: .held,
            cases: [KeyCase(entitlement: EntitlementID(5), askedAt: ForeignKeys.now)])
        return [unsigned(held.signed(by: keys.node.identity, request: ForeignKeys.requestHash))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: DeedHeld.domain)
        let held = try DeedHeld.verified(message, from: node.id, request: ForeignKeys.requestHash)
        for one in held.cases { _ = one.successor(of: try entitlement(), in: try trust()) }
        return .canonical(held.signed(by: node.identity, request: ForeignKeys.requestHash), message)
    }

    private static let keyRequest = ForeignParser("key-request") {
        let keys = try ForeignKeys.all()
        let card = keys.owner.contact.card(of: "mia").card
        return try KeyRequest.Wish.allCases.map { wish in
            let request = KeyRequest(
                context: ForeignKeys.context(for: keys.node.id), person: card, wish: wish, owner: card.signingKey,
                vault: "photos", answerKey: ForeignKeys.requestHash,
                handover: KeyRequest.Handover(of: try entitlement(), to: card))
            return unsigned(request.signed(by: keys.owner.contact))
        }
    } parse: { bytes in
        _ = try KeyRequest.verified(signed(bytes, for: KeyRequest.domain))
        return .taken
    }

    private static let keyAnswer = ForeignParser("key-answer") {
        let keys = try ForeignKeys.all()
        let states: [KeyState] = [
            .early(ForeignKeys.now), .over(ForeignKeys.now), .unasked, .waits(until: ForeignKeys.now), .ready,
        ]
        let offers = try states.map {
            KeyOffer(trust: [1, 2], entitlement: try entitlement(), state: $0, contribution: [7])
        }
        let answer = KeyAnswer(node: keys.node.id, time: ForeignKeys.now, offers: offers)
        return [unsigned(answer.signed(by: keys.node.identity, request: ForeignKeys.requestHash))]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let message = try signed(bytes, domain: KeyAnswer.domain)
        _ = try KeyAnswer.verified(message, from: node.id, request: ForeignKeys.requestHash)
        return .taken
    }
}
