import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A tallier's part of the tally key. Its node signs it, because members know talliers by their nodes.
package struct TallyKey: Signable {
    package static let domain = "quloud/v1/room_tally_key"

    package var room: Bytes32
    package var node: NodeID
    package var card: ContactCard
    package var key: Bytes32
    /// Without it, the last tallier could choose a part that cancels all others.
    package var possession: Blob

    package init(room: Bytes32, node: NodeID, card: ContactCard, secret: Scalar, hedge: [UInt8]) throws {
        let point = try Point.base(times: secret)
        (self.room, self.node, self.card, key, possession) = (room, node, card, point.encoded, Blob([]))
        possession.bytes = try Schnorr.prove(
            secret: secret, publicPoint: point, domain: Self.domain, transcript: context, hedge: hedge
        ).encoded
    }

    private var context: [UInt8] { room.bytes + node.value.bytes + card.signingKey.bytes }

    var isPossessed: Bool {
        guard let point = try? Point(validating: key), let proof = Schnorr.Proof(encoded: possession.bytes) else {
            return false
        }
        return Schnorr.verify(proof, publicPoint: point, domain: Self.domain, transcript: context)
    }

    package func write(to writer: inout WireWriter) { writer.put(all: room, node, card, key, possession) }

    package init(from reader: inout WireReader) throws {
        (room, node, card) = (try reader.value(), try reader.value(), try reader.value())
        (key, possession) = (try reader.value(), try reader.value())
    }
}

/// One tallier's partial decryption of each total, with a proof. Only the owner of the key can make it, so it has no
/// signature.
package struct TallyShare: WireValue {
    private static let partCount = Bytes32.count + OneOfProof.countPerClaim

    /// The node that the definition names.
    package var tallier: NodeID
    package var parts: Blob

    /// - Parameter closing: the digest of the statement that closed the room.
    package init(of totals: [ElGamal.Ciphertext], closing: Bytes32, by own: TallyKey, secret: Scalar, hedge: [UInt8]) {
        let key = Element.base(times: secret)
        let parts = totals.enumerated().flatMap { position, total in
            let share = total.alpha.times(secret)
            return share.encoded.bytes
                + OneOfProof.prove(
                    [total.isDecrypted(by: share, of: key)], true: 0, secret: secret,
                    context: Self.context(closing, own, position), hedge: hedge)
        }
        (tallier, self.parts) = (own.node, Blob(parts))
    }

    func holds(for totals: [ElGamal.Ciphertext], closing: Bytes32, by own: TallyKey) -> Bool {
        let shares = shares
        guard parts.bytes.count == totals.count * Self.partCount, shares.count == totals.count,
            let key = Element(validating: own.key.bytes)
        else { return false }
        return totals.indices.allSatisfy { position in
            OneOfProof.verify(
                parts.bytes[position * Self.partCount..<(position + 1) * Self.partCount].dropFirst(Bytes32.count),
                of: [totals[position].isDecrypted(by: shares[position], of: key)],
                context: Self.context(closing, own, position))
        }
    }

    var shares: [Element] {
        stride(from: 0, to: parts.bytes.count, by: Self.partCount).compactMap {
            Element(validating: parts.bytes[$0...].prefix(Bytes32.count))
        }
    }

    private static func context(_ closing: Bytes32, _ own: TallyKey, _ position: Int) -> [UInt8] {
        proofContext("quloud/v1/room_tally_share", closing, own.card.signingKey, position)
    }

    package func write(to writer: inout WireWriter) { writer.put(all: tallier, parts) }
    package init(from reader: inout WireReader) throws { (tallier, parts) = (try reader.value(), try reader.value()) }
}
