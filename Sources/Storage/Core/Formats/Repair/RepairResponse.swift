import QuloudCrypto

/// The response to a `repair_request`.
package enum RepairResponse: Sendable, Equatable {
    /// A holder's statement about one copy.
    package enum CopyState: UInt8, Sendable {
        case stored, renewed
        /// Unknown, damaged or missing.
        case lost
        /// In the trash, at the owner's request.
        case released
        /// It cannot be read now, which says nothing about the copy.
        case busy
        /// Reading it failed, although the store is in order.
        case unreadable
    }

    case done
    case refused(RepairRefusal)
    /// The bytes that the owner may still store at this holder.
    case space(Int64, label: String)
    case copies([CopyState])
    case marks([RepairPage.Mark])
    case page(RepairPage)
    /// Travels bare, like the response to a retrieval: its id authenticates it.
    case chunk([UInt8])

    package static let domain = "quloud/v1/repair_response"

    package func signed(by identity: Ed25519.KeyPair, at time: Timestamp, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.repairResponse)
        writer.put(identity.publicKey)
        writer.put(time)
        switch self {
        case .chunk(let sealed): return sealed
        case .done: writer.put(UInt8(0))
        case .refused(let reason): writer.put(raw: [1, reason.rawValue])
        case .space(let bytes, let label):
            writer.put(UInt8(2))
            writer.put(UInt64(clamping: bytes))
            writer.put(short: label.asLabel.utf8)
        case .copies(let states):
            writer.put(UInt8(3))
            writer.put(counted: states) { $0.put($1.rawValue) }
        case .marks(let marks):
            writer.put(UInt8(4))
            writer.put(counted: marks) { $1.write(to: &$0) }
        case .page(let page):
            writer.put(UInt8(page.hasRecipes ? 6 : 5))
            page.write(to: &writer)
            page.writeRecipes(to: &writer)
        }
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: identity)
    }

    /// Never returns `chunk`, which only the requester can recognize.
    package static func verified(
        _ bytes: [UInt8], from node: NodeID, request: Bytes32
    ) throws(MessageError) -> RepairResponse {
        do {
            var reader = try WireReader(bytes, expecting: .repairResponse)
            guard try reader.id(NodeID.self) == node else { throw MessageError.misdirected }
            _ = try reader.timestamp()
            let response = try content(from: &reader)
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return response
        } catch { throw MessageError(error) }
    }

    private static func content(from reader: inout WireReader) throws -> RepairResponse {
        switch try reader.integer(UInt8.self) {
        case 0: .done
        case 1: .refused(try reader.enumerated())
        case 2: try .space(Int64(clamping: reader.integer(UInt64.self)), label: reader.text())
        case 3: .copies(try reader.counted(atMost: RepairPage.entriesMax) { try $0.enumerated() })
        case 4: .marks(try reader.counted(atMost: Limits.repairMarksMax, RepairPage.Mark.init(from:)))
        case 5: .page(try RepairPage(from: &reader))
        case 6: .page(try RepairPage(from: &reader, withRecipes: true))
        default: throw MessageError.malformed
        }
    }
}

/// The reason that a node gives for refusing a `repair_request`.
package enum RepairRefusal: UInt8, Error, Sendable, CaseIterable {
    case expired = 1
    case revoked, beyondRights, unknownOwner, overQuota, noSpace, unavailable, notDelegate, declined

    /// As it appears in logs and in JSON.
    package var name: String { facts.name }
    package var text: String { "\(facts.meaning) (\(facts.name))" }

    private var facts: (name: String, meaning: String) {
        switch self {
        case .expired: ("token_expired", "the repair token has expired")
        case .revoked: ("token_revoked", "the repair token was revoked")
        case .beyondRights: ("beyond_rights", "the repair token does not allow this request")
        case .unknownOwner: ("unknown_owner", "the signer of the repair token is not a known owner")
        case .overQuota: ("over_quota", "the owner's quota is used up")
        case .noSpace: ("no_space", "the node has no space for it")
        case .unavailable: ("unavailable", "the node cannot do this at the moment")
        case .notDelegate: ("not_a_delegate", "a delegate needs both the owner role and the holder role")
        case .declined: ("token_declined", "the delegate's operator has declined the repair token")
        }
    }
}
