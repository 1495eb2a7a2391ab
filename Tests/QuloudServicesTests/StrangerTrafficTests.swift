import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudMembership

@Suite(.virtualTime) struct StrangerTrafficTests {
    /// Each connection sends a megabyte. Returns the seconds that each took, and the ports that were closed.
    private func send(from clients: [BrokerClient], unknown: Int = 0, answers: Bool = true) async -> (
        seconds: [Double], closed: Set<Int>
    ) {
        let time = TestTime()
        let traffic = StrangerTraffic(total: { 20_000 }, each: { 10_000 }, time: time)
        let closed = Latest<Set<Int>>([])
        let connections = (0..<clients.count + unknown).map { port in
            traffic.open(port: UInt16(port)) { closed.update { $0.insert(port) } }
        }
        let known = Dictionary(uniqueKeysWithValues: clients.enumerated().map { (UInt16($0.offset), $0.element) })
        let ask: StrangerTraffic.Clients = { _ in
            guard answers else { throw FabricError(.timeout, "no answer") }
            return known
        }
        let watching = Task { await traffic.run(asking: ask) { _ in } }
        defer { watching.cancel() }
        let start = time.uptime
        let tasks = connections.map { connection in
            Task {
                for _ in 0..<100 { await traffic.pay(10_000, on: connection, isUp: true) }
                return (time.uptime - start).inSeconds
            }
        }
        var seconds: [Double] = []
        for task in tasks { seconds.append(await task.value) }
        return (seconds, closed.value)
    }

    @Test func moreConnectionsGiveAStrangerNoMore() async {
        let seconds = await send(from: [.member, .stranger(.numbered(1)), .stranger(.numbered(1))]).seconds
        #expect(seconds[0] < 1 && (190...210).contains(seconds[2]))
    }

    @Test func allButMembersShareTheTotal() async {
        let seconds = await send(from: [.stranger(.numbered(1)), .stranger(.numbered(2)), .alias], unknown: 1).seconds
        #expect(seconds.allSatisfy { (180...210).contains($0) })
    }

    @Test func allVisitorsTogetherGetAsMuchAsOneStranger() async {
        #expect(await send(from: [.visitor, .visitor]).seconds.allSatisfy { (180...210).contains($0) })
    }

    @Test func whoeverDoesNotLogInIsClosed() async {
        #expect(await send(from: [.member], unknown: 1).closed == [1])
    }

    @Test func nobodyIsClosedWhileTheServerDoesNotTell() async {
        #expect(await send(from: [.member], answers: false).closed.isEmpty)
    }

    @Test func surplusConnectionsAndLongVisitsAreClosed() async {
        let many = [BrokerClient](repeating: .stranger(.numbered(1)), count: StrangerTraffic.connectionsEach + 1)
        #expect(await send(from: [.member, .visitor] + many).closed == [1, 2])
    }
}
