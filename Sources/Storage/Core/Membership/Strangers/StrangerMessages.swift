import QuloudCrypto

/// A node id and its login in the strangers' account.
package struct StrangerPass: Sendable, Hashable {
    package let node: NodeID
    package let login: Bytes32

    package init(node: NodeID, login: Bytes32) {
        self.node = node
        self.login = login
    }
}

/// What the host of an open network is asked.
package enum StrangerRequest: Sendable, Equatable {
    case join(StrangerPass, seat: Bytes32, ProofOfWork)
    /// For the second identity under which a member or a stranger deals with strangers.
    case alias(StrangerPass, of: NodeID)
    /// Asks for the holders. A seat replaces the one that the host has.
    case check(seat: Bytes32?)
    /// A holder asks which ids share one quota with this one.
    case quota(of: NodeID)

    private static let domain = Array("quloud/v1/stranger".utf8)

    /// - Parameter network: the link's authority. It is signed, so that a host cannot spend a visitor's work elsewhere.
    package static func joining(_ network: [UInt8], as keys: NodeKeys, seat: Bytes32, _ work: ProofOfWork)
        throws(CryptoError) -> [UInt8]
    {
        var writer = WireWriter(.strangerJoin)
        writer.put(seat)
        writer.put(work.challenge)
        writer.put(work.nonce)
        return try signed(writer, for: network, by: keys)
    }

    package static func enrolling(_ alias: NodeKeys, of node: NodeID) throws(CryptoError) -> [UInt8] {
        var writer = WireWriter(.strangerAlias)
        writer.put(node)
        return try signed(writer, by: alias)
    }

    package static func checking(seat: Bytes32?) -> [UInt8] {
        WireWriter(.strangerCheck).bytes + (seat ?? Bytes32()).bytes
    }

    package static func askingQuota(of node: NodeID) -> [UInt8] { WireWriter(.strangerQuota).bytes + node.value.bytes }

    package static func isAlias(_ bytes: [UInt8]) -> Bool { bytes.starts(with: WireWriter(.strangerAlias).bytes) }

    package init(verifying bytes: [UInt8], in network: [UInt8]) throws(MessageError) {
        do {
            if var reader = try? WireReader(bytes, expecting: .strangerCheck) {
                let seat = try reader.bytes32()
                try reader.finish()
                self = .check(seat: seat == Bytes32() ? nil : seat)
            } else if var reader = try? WireReader(bytes, expecting: .strangerQuota) {
                let node: NodeID = try reader.id()
                try reader.finish()
                self = .quota(of: node)
            } else if var reader = try? WireReader(bytes, expecting: .strangerAlias) {
                let node: NodeID = try reader.id()
                self = .alias(try Self.pass(&reader, ending: bytes), of: node)
            } else {
                var reader = try WireReader(bytes, expecting: .strangerJoin)
                let seat = try reader.bytes32()
                let work = ProofOfWork(challenge: try reader.bytes32(), nonce: try reader.integer())
                self = .join(try Self.pass(&reader, ending: bytes, for: network), seat: seat, work)
            }
        } catch { throw MessageError(error) }
    }

    /// Both keys sign, so nobody can claim another's id or login.
    private static func signed(_ fields: WireWriter, for network: [UInt8] = [], by keys: NodeKeys) throws(CryptoError)
        -> [UInt8]
    {
        let login = try Ed25519.KeyPair(seed: keys.login)
        var writer = fields
        writer.put(keys.id)
        writer.put(login.publicKey)
        let message = domain + writer.bytes + network
        writer.put(raw: keys.identity.sign(message))
        writer.put(raw: login.sign(message))
        return writer.bytes
    }

    private static func pass(_ reader: inout WireReader, ending bytes: [UInt8], for network: [UInt8] = []) throws
        -> StrangerPass
    {
        let pass = StrangerPass(node: try reader.id(), login: try reader.bytes32())
        let message = domain + bytes.dropLast(2 * Ed25519.signatureCount) + network
        for key in [pass.node.value, pass.login] {
            let signature = try reader.raw(Ed25519.signatureCount)
            guard Ed25519.verify(signature: signature, message: message, publicKey: key) else {
                throw MessageError.badSignature
            }
        }
        try reader.finish()
        return pass
    }
}

package enum StrangerAnswer: Sendable, Equatable {
    /// A check gets the holders, and a question about a quota the ids that share it.
    case admitted(holders: [NodeID])
    case work(bits: Int, challenge: Bytes32)
    case refused(StrangerRefusal)

    package var encoded: [UInt8] {
        var writer = WireWriter(.strangerAnswer)
        switch self {
        case .admitted(let holders):
            writer.put(UInt8(0))
            writer.put(holders.count, as: UInt16.self)
            for holder in holders { writer.put(holder) }
        case .work(let bits, let challenge):
            writer.put(UInt8(1))
            writer.put(bits, as: UInt8.self)
            writer.put(challenge)
        case .refused(let refusal): writer.put(refusal.rawValue)
        }
        return writer.bytes
    }

    package init(encoded bytes: [UInt8]) throws(MessageError) {
        do {
            var reader = try WireReader(bytes, expecting: .strangerAnswer)
            switch try reader.integer(UInt8.self) {
            case 0:
                var holders: [NodeID] = []
                for _ in 0..<(try reader.integer(UInt16.self)) { holders.append(try reader.id()) }
                self = .admitted(holders: holders)
            case 1:
                let bits = Int(try reader.integer(UInt8.self))
                guard bits <= ProofOfWork.bitsMax else { throw MessageError.oversized }
                self = .work(bits: bits, challenge: try reader.bytes32())
            case let code:
                guard let refusal = StrangerRefusal(rawValue: code) else { throw MessageError.malformed }
                self = .refused(refusal)
            }
            try reader.finish()
        } catch { throw MessageError(error) }
    }
}

package enum StrangerRefusal: UInt8, ExplainedError, CaseIterable {
    case notOpen = 2
    case closed, full, busy, expelled

    package var failure: Failure {
        let recover = "if this machine replaces a lost one, join with --recover; otherwise ask its host"
        return switch self {
        case .notOpen:
            Failure(
                .failed, "this network is not open to strangers",
                hint: "the broker host opens it with `quloud strangers open`; to do without, run "
                    + "`quloud strangers offer 0 --now` and `quloud strangers store off`")
        case .closed: Failure(.failed, "this network accepts no new strangers", hint: recover)
        case .full: Failure(.failed, "this network has as many strangers as it allows", hint: recover)
        case .busy: Failure(.failed, "this network has had too many joins in the last hour", hint: "try again later")
        case .expelled:
            Failure(
                .failed, "the host has expelled this node from its network",
                hint:
                    "ask the host to readmit it, or back up elsewhere; a node that is still in this network first needs `quloud leave --force`"
            )
        }
    }
}

extension QuestionKind {
    /// Strangers only store. Links, witnesses and extensions would tell them who the other side is.
    package var isForStrangers: Bool {
        [.retrieve, .prove, .renew, .release, .commit, .keep, .locate, .announce, .head, .presence, .hello].contains(
            self)
    }
}
