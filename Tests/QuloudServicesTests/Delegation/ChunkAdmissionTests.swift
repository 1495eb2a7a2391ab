import QuloudCore
import QuloudHolder
import QuloudTestKit
import Testing

/// A delegate's copies and an import meet the same check as store requests.
@Suite struct ChunkAdmissionTests {
    private func chunk(_ number: UInt8) -> [UInt8] { [UInt8](repeating: number, count: 20_000) }

    /// A holder with one chunk, and no space for another.
    private func fullBench() async throws -> TokenBench {
        let bench = try TokenBench()
        bench.holder.liveSettings.update { $0.capacityBytes = 30_000 }
        #expect(try await bench.put(chunk(1)) == .copies([.stored]))
        return bench
    }

    private func change(_ sealed: [UInt8], at bench: TokenBench, _ edit: (inout Holding) -> Void) async throws {
        var holding = try await bench.holding(sealed)
        edit(&holding)
        try await bench.holder.index.commit([holding])
    }

    private func expire(_ sealed: [UInt8], at bench: TokenBench) async throws {
        try await change(sealed, at: bench) { $0.leaseUntil = bench.time.now.advanced(by: TokenBench.day * -30) }
    }

    private func importing(_ sealed: [UInt8], into bench: TokenBench) async throws -> TakenOver {
        let source = try TokenBench(at: 4)
        try await source.put(sealed)
        return try await TakeOver(bench.holder, from: source.blobs, of: source.holder.keys).run()
    }

    @Test(arguments: [true, false])
    func withoutHolesExpiredChunksMakeRoomTogether(punches: Bool) async throws {
        let bench = try TokenBench()
        if !punches { bench.blobs.stopPunching() }
        bench.holder.liveSettings.update { $0.capacityBytes = 90_000 }
        for number in UInt8(1)...4 { #expect(try await bench.put(chunk(number)) == .copies([.stored])) }
        for number in UInt8(1)...3 { try await expire(chunk(number), at: bench) }
        #expect(try await bench.put(chunk(5)) == .copies([.stored]))
        #expect(try await bench.holder.index.usage().chunks == (punches ? 4 : 2))
    }

    @Test func expiredChunksMakeWayForADelegate() async throws {
        let bench = try await fullBench()
        #expect(try await bench.put(chunk(2)) == .refused(.noSpace))
        #expect(bench.holder.owners.limit(of: bench.owner.id) == .capacity)
        try await expire(chunk(1), at: bench)
        #expect(try await bench.ask(.probe) == .space(30_000, label: ""))
        #expect(try await bench.put(chunk(2)) == .copies([.stored]))
        #expect(try await bench.holder.index.usage().chunks == 1)
    }

    @Test func anOwnersExpiredChunksMakeWayWithinItsQuota() async throws {
        let bench = try TokenBench()
        try bench.holder.grants.set(Grant(bytes: 30_000), for: bench.owner.id)
        try await bench.put(chunk(1))
        #expect(try await bench.put(chunk(2)) == .refused(.overQuota))
        try await expire(chunk(1), at: bench)
        #expect(try await bench.put(chunk(2)) == .copies([.stored]))
    }

    @Test func expiredChunksMakeWayForAnImport() async throws {
        let bench = try await fullBench()
        let failure = await #expect(throws: Failure.self) { try await importing(chunk(2), into: bench) }
        #expect(failure?.message.contains("capacity") == true)
        try await expire(chunk(1), at: bench)
        #expect(try await importing(chunk(2), into: bench).chunks == 1)
    }

    @Test(arguments: [false, true]) func onlyAnOwnStoreEmptiesItsTrashEarly(isOwnStore: Bool) async throws {
        let bench = try await fullBench()
        bench.holder.liveSettings.update { $0.emptiesTrashEarly = isOwnStore }
        try await change(chunk(1), at: bench) {
            ($0.state, $0.trashedUntil) = (.trashed, bench.time.now.advanced(by: TokenBench.day * 6))
        }
        #expect(try await bench.put(chunk(2)) == (isOwnStore ? .copies([.stored]) : .refused(.noSpace)))
        #expect(try await bench.holder.index.usage().trashedChunks == (isOwnStore ? 0 : 1))
    }

    @Test func aLeavingHolderSaysSo() async throws {
        let bench = try TokenBench()
        try bench.holder.departure.set(bench.time.now.advanced(by: TokenBench.day))
        #expect(try await bench.put(chunk(1)) == .refused(.noSpace))
        let failure = await #expect(throws: Failure.self) { try await importing(chunk(1), into: bench) }
        #expect(failure?.message.contains("drained") == true)
    }

    @Test func anAbsentStoreIsNotCalledFull() async throws {
        let bench = try TokenBench()
        bench.blobs.setAbsent(true)
        #expect(try await bench.put(chunk(1)) == .refused(.unavailable))
        let failure = await #expect(throws: Failure.self) { try await importing(chunk(1), into: bench) }
        #expect(failure?.message.contains("the store is not there") == true)
        #expect(bench.holder.watch.fault == .absent)
        bench.blobs.setAbsent(false)
        #expect(try await bench.put(chunk(1)) == .copies([.stored]))
        #expect(bench.holder.watch.fault == nil)
    }

    @Test func anUnreadableStoreRecoversWithoutBeingAsked() async throws {
        let bench = try TokenBench()
        for number: UInt8 in 1...2 { try await bench.put(chunk(number)) }
        bench.blobs.setUnreadable(true)
        #expect(try await bench.ask(.fetch(bench.permit(for: chunk(1)))) == .copies([.busy]))
        bench.time.advance(by: .seconds(61))
        #expect(try await bench.holder.freeBytes() == 0)
        #expect(bench.holder.watch.fault == .unreadable)
        bench.blobs.setUnreadable(false)
        bench.time.advance(by: .seconds(61))
        #expect(try await bench.holder.freeBytes() > 0)
    }

    @Test func anImportIsNotBoundByTheOwnersQuota() async throws {
        let bench = try TokenBench()
        try bench.holder.grants.set(Grant(bytes: 0), for: bench.owner.id)
        #expect(try await importing(chunk(1), into: bench).chunks == 1)
    }
}
