import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore

@Suite struct HolderHostTests {
    private let time = ManualTime()
    /// What the index and the medium were told, in order.
    private let calls = Shared<[String]>([])

    private func index(_ state: StoreIndex.State, _ inner: InMemoryChunkIndex = InMemoryChunkIndex()) -> StoreIndex {
        StoreIndex(inner, state) { [calls] in
            calls.withLock { $0.append("complete") }
        } close: { [calls] isWhole in
            calls.withLock { $0.append(isWhole ? "close whole" : "close unchecked") }
        }
    }

    private func host(_ state: StoreIndex.State, onClose: Promise<Void> = Promise()) throws -> HolderHost {
        let inner = InMemoryChunkIndex()
        var medium = HolderMedium(blobs: InMemoryBlobStore(), heads: inner)
        medium.recallHeads = { [calls] in calls.withLock { $0.append("recall") } }
        medium.close = { [calls] in
            calls.withLock { $0.append("release") }
            onClose.fulfil(.success(()))
        }
        let context = HolderContext(
            keys: try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: 1, count: 32))), index: inner,
            heads: inner, blobs: medium.blobs, fabric: SimulatedFabric(time: time).holder(), time: time,
            entropy: SeededEntropy(seed: 1), settings: HolderSettings(), isOwn: { _ in false }, note: { _ in })
        return HolderHost(index(state, inner), medium, context)
    }

    @Test func anIndexIsWholeOnlyOnceItWasCompared() async throws {
        try await host(.mayLackRows).close()
        #expect(calls.value == ["release", "close unchecked"])
        calls.withLock { $0 = [] }
        let host = try host(.new)
        try await host.completeIndex()
        await host.close()
        await host.close()
        #expect(calls.value == ["complete", "recall", "release", "close whole"])
    }

    @Test func aFailedComparisonIsRepeatedAtTheNextOpening() async throws {
        let host = try host(.whole)
        await #expect(throws: BlobStoreError.self) {
            try await host.completeIndex { _ -> Void in throw BlobStoreError(.absent, "unplugged") }
        }
        await host.close()
        #expect(calls.value == ["release", "close unchecked"])
    }

    @Test func aMediumThatCannotBeOpenedLeavesTheIndexAsItWas() async throws {
        let context = try host(.whole).context
        await #expect(throws: BlobStoreError.self) {
            try await HolderHost.open(index(.whole)) {
                throw BlobStoreError(.absent, "not mounted")
            } context: { _ in
                context
            }
        }
        #expect(calls.value == ["close whole"])
    }

    @Test func closingDoesNotWaitForACallThatIsStuck() async throws {
        let (call, released) = (Promise<Void>(), Promise<Void>())
        let host = try host(.whole, onClose: released)
        // Like a system call, it ignores cancellation.
        host.start { await Task { try? await call.value() }.value }
        async let closed: Void = host.close()
        await time.waitForSleepers(1)
        time.advance(by: HolderHost.closingPatience)
        await closed
        #expect(calls.value == ["close unchecked"], "the medium stays claimed")
        call.fulfil(.success(()))
        try await released.value()
    }

    @Test func causesAreAppendedToTheReleasedStateOfAStore() throws {
        var state = StoreState()
        state.condition = .unusable
        let released = state.encoded
        #expect(released.count == 41)
        state.fault = .hung
        #expect(state.encoded == released + [0, 1])
        state.limit = .reserve
        #expect(state.encoded == released + [0, 1, 3])
        #expect(try StoreState(encoded: state.encoded) == state)
        #expect(try StoreState(encoded: released + [0, 200, 200]) == StoreState(encoded: released))
    }
}
