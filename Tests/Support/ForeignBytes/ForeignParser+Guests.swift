import QuloudCore
import QuloudCrypto

extension ForeignParser {
    /// What comes from strangers at the door of a broker, and what people type to get in.
    static let guests =
        [doorMessage, inviteCode, roster, rosterDelta, rosterNotice, fabricEscrow] + hosting + strangers

    private static let invitation = Invitation(
        code: InviteCode(number: 7, words: ["river", "ladder"]), name: "garden",
        expires: ForeignKeys.now.advanced(by: .seconds(600)))

    private static let doorMessage = ForeignParser("door-message") {
        let visit = [UInt8](repeating: 3, count: JoinHello.visitCount)
        return [JoinHello(visit: visit, invitation: 7, share: Point.generator.encoded).encoded]
    } parse: { bytes in
        let door = Door([invitation], over: JoinChannel(authority: ForeignKeys.requestHash))
        switch try door.answer(bytes, now: ForeignKeys.now) {
        case .reply: return .taken
        case .guest, .guessed: return .broken("somebody is let in, or heard, without a visit")
        }
    }

    private static let roster = ForeignParser("roster") {
        let fabric = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 3, count: 32)))
        let node = NodeID(ForeignKeys.requestHash)
        let member = Member(name: "garden", node: node, login: node.value, joined: ForeignKeys.now)
        return [
            Roster(
                number: 7, issued: ForeignKeys.now, host: node, hostName: "attic", addresses: ["attic:4222"],
                members: [member]
            ).signed(by: fabric)
        ]
    } parse: { bytes in
        let fabric = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 3, count: 32)))
        let roster = try Roster.verified(bytes, by: fabric.publicKey)
        return .canonical(roster.signed(by: fabric), bytes)
    }

    private static let rosterDelta = ForeignParser("roster-delta") {
        [RosterDelta.make(from: Array(0...255), to: Array(9...99) + Array(120...255))]
    } parse: { bytes in
        let old: [UInt8] = Array(0...255)
        guard let new = RosterDelta.apply(bytes, to: old) else { return .refused }
        return .promise(RosterDelta.apply(RosterDelta.make(from: old, to: new), to: old) == new, "a delta loses bytes")
    }

    private static let rosterNotice = ForeignParser("roster-notice") {
        let fabric = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 4, count: 32)))
        let node = NodeID(ForeignKeys.requestHash)
        let roster = Roster(number: 7, issued: ForeignKeys.now, host: node, hostName: "a", addresses: [], members: [])
        return [RosterNotice(roster).signed(by: fabric)]
    } parse: { bytes in
        let fabric = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 4, count: 32)))
        guard let notice = RosterNotice(pushed: bytes, by: fabric.publicKey) else { return .refused }
        return .canonical(notice.signed(by: fabric), bytes)
    }

    private static let fabricEscrow = ForeignParser("fabric-escrow") {
        let keys = try ForeignKeys.all().owner
        return [
            try FabricKeyEscrow.seal(OwnerKeys.fabricSecret(root: SecretBytes(copying: [UInt8](0..<32))), under: keys)
        ]
    } parse: { bytes in
        let keys = try ForeignKeys.all().owner
        guard let secret = FabricKeyEscrow.open(bytes, with: keys) else { return .refused }
        return .promise(!FabricKeyEscrow.isNeeded(for: secret, under: keys), "a forged escrow was opened")
    }

    private static let inviteCode = ForeignParser("invite-code") {
        ["7-river-ladder", "7 River ladder"].map { Array($0.utf8) }
    } parse: { bytes in
        let code = try InviteCode(typed: String(decoding: bytes, as: UTF8.self))
        return .promise(try InviteCode(typed: code.description) == code, "read again it is another code")
    }
}
