import QuloudCore
import QuloudCrypto
import Testing

/// The vectors in `hosting.txt` were computed from the protocol's tables, without this code.
@Suite struct HostingVectorTests {
    @Test func messagesMatchTheirVectors() throws {
        let signer = try Ed25519.KeyPair(seed: SecretBytes(copying: TokenBench.bytes(3)))
        let coHosts = try zip(1..., ["192.168.1.21", "attic.example"]).map { (number: UInt8, host: String) in
            CoHost(
                NodeID(TokenBench.bytes(number)),
                at: try #require(CoHostAddress(host: host, port: 4222, routePort: 4224)))
        }
        let plan = ClusterPlan(
            rosterNumber: 7, issued: Timestamp(milliseconds: 1_700_000_000_000), generation: TokenBench.bytes(4),
            coHosts: coHosts)
        var offer = HostOffer(coHosts[0].address, replyKey: TokenBench.bytes(5))
        (offer.equipped, offer.version, offer.problem) = (plan.generation, "2.9.10", "no space")
        offer.plan = plan.signed(by: signer)
        let notice = TakeoverNotice(
            formerKey: TokenBench.bytes(6), formerNumber: 7, fabricKey: TokenBench.bytes(8),
            authority: TokenBench.bytes(9), addresses: ["attic.example:4222"])
        let messages: [String: [UInt8]] = [
            "cluster_request": ClusterPlan.request, "cluster_plan": offer.plan, "host_offer": offer.encoded,
            "host_assignment": try HostAssignment(plan: offer.plan, credentials: nil).signed(
                by: signer, for: offer.replyKey),
            "takeover_request": TakeoverNotice.request(for: notice.formerKey),
            "takeover_notice": notice.signed(by: signer),
        ]
        #expect(try readVectors("hosting.txt") == messages)
    }
}
