import QuloudCore
import QuloudCrypto
import Testing

func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(literal: text)) }

func endpoint(_ text: String, port: UInt16 = 4223) throws -> Endpoint { Endpoint(try ip(text), port: port) }

enum Fixture {
    static let now = Timestamp(seconds: 1_800_000_000)

    static func node(_ number: UInt8) throws -> NodeKeys {
        try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
    }

    static func owner(_ number: UInt8 = 1) throws -> OwnerKeys {
        try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
    }

    static func addresses() throws -> [LinkAddress] {
        [
            .endpoint(try endpoint("192.0.2.7")), .endpoint(try endpoint("2001:db8::1")),
            .name("garden.example", port: 14223),
        ]
    }

    static func ticket(
        _ chunk: ChunkID, for holder: NodeID?, by claim: ClaimKeys, issued: Timestamp = Fixture.now
    ) -> StoreRequest {
        StoreRequest(
            chunk: chunk, node: holder, size: 4096, slot: 0, lease: .seconds(86_400), guardFor: .zero,
            retrievalKey: claim.publicPoint, ownershipKey: claim.publicPoint, mailbox: MailboxID(Bytes32()),
            excluded: [], issued: issued, expires: issued.advanced(by: .seconds(900)))
    }
}

extension LinkFrame {
    /// Each with its header, as they travel.
    var fragments: [[UInt8]] {
        var all: [[UInt8]] = []
        var next: Int? = 0
        while let offset = next {
            var bytes: [UInt8] = []
            next = appendFragment(at: offset, to: &bytes)
            all.append(bytes)
        }
        return all
    }
}
