import QuloudCore
import QuloudCrypto

/// What a trustee keeps of one vault.
package struct HeldDeed: Sendable {
    /// The second has the proof, and is written only for vaults with jobs.
    private static let (plainVersion, jobsVersion): (UInt8, UInt8) = (1, 2)

    package let deed: Deed
    /// As its owner signed it.
    package let bytes: [UInt8]
    /// Where it stands in the owner's log.
    let index: UInt64
    /// A scalar: this node's part of the key.
    let part: SecretBytes
    /// The tag of the member who brought it.
    let member: [UInt8]
    var cases: [KeyCase]
    /// That the deed is in its owner's log, for the proofs of jobs; nil for a vault without them.
    package internal(set) var proof: DeedProof?

    /// The same for one owner's vault, whatever the deed says.
    static func name(_ vault: String, of owner: Bytes32) -> Bytes32 {
        SHA256.hash(parts: Array("quloud/v1/deed-name".utf8), owner, Array(vault.utf8))
    }
    var name: Bytes32 { Self.name(deed.trust.vault, of: deed.trust.owner.signingKey) }

    func sealed(by keys: NodeKeys) throws(CryptoError) -> [UInt8] {
        var writer = WireWriter(capacity: bytes.count + 256)
        writer.put(proof == nil ? Self.plainVersion : Self.jobsVersion)
        writer.put(long: bytes)
        writer.put(index)
        part.withUnsafeBytes { writer.put(raw: $0) }
        writer.put(short: member)
        writer.put(cases.count, as: UInt8.self)
        for one in cases { one.write(to: &writer) }
        proof?.write(to: &writer)
        return try keys.seal(writer.bytes, associatedData: name.bytes)
    }

    init(deed: Deed, bytes: [UInt8], index: UInt64, part: SecretBytes, member: [UInt8], cases: [KeyCase]) {
        (self.deed, self.bytes, self.index, self.part) = (deed, bytes, index, part)
        (self.member, self.cases) = (member, cases)
    }

    /// - Throws: `CryptoError`, `WireError`, `MessageError`.
    init(opening sealed: [UInt8], as name: Bytes32, by keys: NodeKeys) throws {
        var reader = WireReader(try keys.open(sealed[...], associatedData: name.bytes))
        let version = try reader.integer(UInt8.self)
        guard version == Self.plainVersion || version == Self.jobsVersion else { throw WireError.newerVersion(version) }
        let bytes = try reader.long(limit: Deed.sizeMax)
        let (index, part) = (try reader.integer(UInt64.self), SecretBytes(copying: try reader.raw(32)))
        let member = try reader.short()
        let cases = try reader.items(0...Deed.entitlementsMax) { try KeyCase(from: &$0) }
        let proof = version == Self.jobsVersion ? try DeedProof(from: &reader) : nil
        try reader.finish()
        self.init(
            deed: try Deed.verified(bytes), bytes: bytes, index: index, part: part, member: member, cases: cases)
        self.proof = proof
    }

    /// Cases that a newer deed leaves open: a veto ends them, and so does handing on.
    func cases(under newer: Deed) -> [KeyCase] {
        cases.filter { one in
            guard let before = deed.entitlements.first(where: { $0.id == one.entitlement }),
                let after = newer.entitlements.first(where: { $0.id == one.entitlement })
            else { return false }
            return before.changes == after.changes && before.key == after.key
        }
    }
}

extension HeldDeed {
    /// This trustee's contribution to the vault's key, proved and sealed for one request.
    package func contribution(of node: NodeID, to answerKey: Bytes32, request: Bytes32, _ entropy: any Entropy) throws
        -> [UInt8]
    {
        guard let place = deed.trust.place(of: node) else { return [] }
        let transcript = KeyRequest.transcript(request: request, trust: deed.signedTrust, place: place)
        let given = try deed.trust.box.contribution(of: part, transcript: transcript, hedge: entropy.bytes(32))
        return try HPKE.seal(given.encoded, to: answerKey, info: transcript)
    }
}
