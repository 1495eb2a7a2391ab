import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudDelegation

/// What other members can make a node remember about repair tokens.
@Suite struct TokenLimitTests {
    private func token(_ number: Int, of owner: UInt8, _ bench: TokenBench) throws -> RepairToken {
        let secret = SHA256.hash(Array("\(number)".utf8))
        return try RepairToken(bench.token.terms, revokedBy: secret, signedBy: TokenBench.keys(owner).identity)
    }

    @Test func aDelegateHoldsTwoTokensOfAnOwnerAnd64InAll() async throws {
        let bench = try TokenBench(at: 2)
        let held = HeldTokens(RepairRecords(bench.store, keys: bench.holder.keys))
        func offer(_ number: Int, of owner: UInt8) async throws {
            _ = try await held.accept(token(number, of: owner, bench), head: [], bySection: true, now: bench.time.now)
        }
        for number in 0..<5 { try await offer(number, of: 1) }
        #expect(try await held.all().count == 2)
        for owner in 10..<72 as Range<UInt8> { try await offer(0, of: owner) }
        await #expect(throws: RepairRefusal.noSpace) { try await offer(0, of: 72) }
        try await offer(5, of: 1)
        #expect(try await held.all().count == 64)
    }

    @Test func aSenderThatUsesUpItsRevocationsTakesNoneFromOthers() async throws {
        let bench = try TokenBench()
        let revoked = RevokedTokens(RepairRecords(bench.store, keys: bench.holder.keys))
        let (flooder, now) = (NodeID.numbered(9), bench.time.now)
        for number in 0..<256 { try await revoked.add(token(number, of: 9, bench), from: flooder, now: now) }
        await #expect(throws: RepairRefusal.noSpace) {
            try await revoked.add(token(256, of: 9, bench), from: flooder, now: now)
        }
        try await revoked.add(bench.token, from: bench.owner.id, now: now)
        #expect(try await revoked.contains(bench.token.id))
        #expect(try await revoked.contains(token(0, of: 9, bench).id))
    }
}
