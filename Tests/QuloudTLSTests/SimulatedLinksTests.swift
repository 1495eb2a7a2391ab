import QuloudCore
import QuloudTestKit
import Synchronization
import Testing

@Suite(.timeLimit(.minutes(10))) struct SimulatedLinksTests {
    private let time: ManualTime
    private let network: SimulatedLinks
    private let first: SimulatedCarrier
    private let second: SimulatedCarrier
    private let reception: LinkReception

    init() throws {
        time = ManualTime()
        network = SimulatedLinks(time: time)
        first = try network.machine(1)
        second = try network.machine(2)
        reception = try LinkReception(second)
    }

    private func linked() async throws -> (near: LinkRecorder, far: LinkRecorder) {
        let (near, far) = try await reception.link(from: first)
        return (LinkRecorder(near), LinkRecorder(far))
    }

    private func requireSilentDial() async throws {
        let (node, endpoint) = (first, reception.endpoint)
        let dial = Task { await dialFailure(node, endpoint) }
        await time.waitForSleepers(1)
        time.advance(by: SimulatedLinks.dialTimeout)
        #expect(await dial.value == .silent)
    }

    /// Moves the clock whenever all `links` wait for their line.
    private func carry(links: Int, slices: Int) async {
        for _ in 0..<slices {
            await time.waitForSleepers(links)
            time.advanceToNextSleeper()
        }
    }

    @Test func machineBehindNATOnlyDials() async throws {
        first.isReachable = false
        _ = try await linked()
        second.isReachable = false
        try await requireSilentDial()
        #expect(network.dials.map { $0.endpoint } == [reception.endpoint, reception.endpoint])
    }

    @Test func namesResolve() async {
        network.setAddresses([second.address], for: "friend.example")
        #expect(await first.resolve("friend.example") == [second.address])
        #expect(await first.resolve("other.example").isEmpty)
    }

    @Test func slowerLineSetsThePace() async throws {
        first.setRates(upload: 1_000_000, download: nil)
        second.setRates(upload: nil, download: 65_536)
        let (near, far) = try await linked()
        near.link.post(.sample(1, size: 4 * LinkFrame.fragmentMax))
        await carry(links: 1, slices: 2)
        await time.waitForSleepers(1)
        #expect(near.link.progress == 32_768)
        await carry(links: 1, slices: 2)
        _ = try await far.frames(1)
        #expect(far.record.durations == [.seconds(1)])
        #expect(first.bytesSent == 65_536)
        #expect(second.bytesReceived == 65_536)
        #expect(near.record.endings.isEmpty)
    }

    @Test func linksShareTheirMachinesLine() async throws {
        first.setRates(upload: 65_536, download: nil)
        let links = [try await linked(), try await linked()]
        for link in links { link.near.link.post(.sample(1, size: 500_000)) }
        await carry(links: 2, slices: 8)
        await time.waitForSleepers(2)
        #expect(time.uptime == .seconds(2))
        let progress: [UInt64] = links.map { $0.far.link.progress }
        #expect(progress == [65_536, 65_536])
        network.close()
        time.advance(by: .seconds(1))
    }

    @Test func stalledFramesArriveAfterMending() async throws {
        let (near, far) = try await linked()
        network.stall(from: first.node, to: second.node)
        near.link.post(.sample(1, size: 10))
        far.link.post(.sample(2, size: 10))
        _ = try await near.frames(1)
        try await requireSilentDial()
        #expect(far.link.progress == 0)
        #expect(time.sleeperCount == 0)
        network.mend(between: first.node, and: second.node)
        #expect(try await far.frames(1) == [.sample(1, size: 10)])
        #expect(near.record.endings.isEmpty)
    }

    @Test func brokenLinkClosesAtBothEnds() async throws {
        let (near, far) = try await linked()
        network.stall(between: first.node, and: second.node)
        network.breakLinks(between: first.node, and: second.node)
        #expect(try await near.ending().kind == .closed)
        #expect(try await far.ending().kind == .closed)
    }

    @Test func endOfAProcessIsNoticed() async throws {
        let (near, far) = try await linked()
        second.close()
        #expect(try await near.ending().kind == .closed)
        #expect(try await far.ending().kind == .closed)
        #expect(await dialFailure(first, reception.endpoint) == .refused)
    }

    @Test func powerCutIsSilentUntilTheMachineIsBack() async throws {
        let (near, far) = try await linked()
        second.powerOff()
        second.close()
        near.link.post(.sample(1, size: 10))
        try await requireSilentDial()
        #expect(near.record.endings.isEmpty)
        _ = try network.machine(2)
        #expect(try await near.ending().kind == .closed)
        #expect(far.record.frames.isEmpty)
    }

    @Test func interceptedFramesMeetTheirFate() async throws {
        final class Seen: Sendable { let ids = Mutex<[UInt32]>([]) }
        let seen = Seen()
        let fates: [LinkFate] = [.delay(.seconds(1)), .drop, .duplicate, .replace(.sample(9, size: 10)), .pass]
        network.intercept { fates[Int($0.frame.id)] }
        network.tap { crossing in seen.ids.withLock { $0.append(crossing.frame.id) } }
        let (near, far) = try await linked()
        for id in 0..<5 { try await near.link.send(.sample(UInt32(id), size: 10)) }
        await carry(links: 1, slices: 1)
        let arrived: [UInt32] = try await far.frames(5).map { $0.id }
        let tapped: [UInt32] = seen.ids.withLock { $0 }
        #expect(arrived == [2, 2, 9, 4, 0])
        #expect(tapped == [0, 1, 2, 3, 9, 4])
        #expect(near.record.endings.isEmpty)
    }
}
