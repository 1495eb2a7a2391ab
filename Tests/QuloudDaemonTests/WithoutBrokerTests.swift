import QuloudCore
import QuloudServices
import Testing

@testable import QuloudDaemon

@Suite struct WithoutBrokerTests {
    @Test func onlyCommandsThatWaitSaySo() {
        let waiting = OperationEvent(Note(.brokerStuck, "the broker is unreachable; waiting"))
        let linked = OperationEvent(
            Note(.brokerStuck, "the broker is unreachable; only directly linked holders can be asked"))
        #expect(OutageNotes.adapt(waiting, to: ListRequest.self, isLinked: { true }) == linked)
        #expect(OutageNotes.adapt(waiting, to: AuditRequest.self, isLinked: { true }) == linked)
        #expect(OutageNotes.adapt(waiting, to: AuditRequest.self, isLinked: { false }) == waiting)
        #expect(OutageNotes.adapt(waiting, to: RestoreRequest.self, isLinked: { true }) == waiting)
    }

    @Test func aRescuedNodeIsToldToJoin() {
        let failure = RescuedNode.explaining(RescuedNode.noBroker.failure)
        #expect(failure.kind == .fabricUnreachable)
        #expect(failure.message.hasSuffix("has no broker yet"))
        #expect(failure.hint?.hasPrefix("run `quloud join`") == true)
        let other = FabricError(.unreachable, "connection refused").failure
        #expect(RescuedNode.explaining(other) == other)
    }

    @Test(arguments: [true, false]) func onlyADialledPeerIsShownWithItsPort(isIncoming: Bool) throws {
        let node = try #require(NodeID(hex: String(repeating: "ab", count: 32)))
        let endpoint = Endpoint(try #require(IPAddress(literal: "192.0.2.1")), port: 4223)
        let paths: [NodeID: PeerPath] = [node: .direct(endpoint, isLocal: false, isIncoming: isIncoming)]
        var status = LinksStatus(port: 4223, addresses: [], paths: paths, advice: ReachAdvice())
        status.dropSourcePorts(of: paths)
        let expected = isIncoming ? "192.0.2.1" : "192.0.2.1:4223"
        #expect(status.peers.first?.address == expected)
    }
}
