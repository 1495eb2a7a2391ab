import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct LinksTextTests {
    private let time = TimeText(now: Samples.now, isUTC: true)

    /// One peer is unreachable, and another has dialled from `address`.
    private func links(dialledFrom address: String, isLocal: Bool) throws -> LinksStatus {
        let (one, other) = (try #require(NodeID(hex: Samples.id)), try #require(NodeID(hex: Samples.other)))
        let endpoint = Endpoint(try #require(IPAddress(literal: address)), port: 50_000)
        var advice = ReachAdvice()
        (advice.mainAddress, advice.seenAddress) = ("192.168.1.5", "203.0.113.1")
        let paths: [NodeID: PeerPath] = [
            one: .direct(endpoint, isLocal: isLocal, isIncoming: true), other: .relayed(.unreachable),
        ]
        return LinksStatus(port: 4223, addresses: [], paths: paths, advice: advice)
    }

    @Test func statusShowsEachPathAndNoFinding() throws {
        var machine = MachineStatus()
        machine.links = try links(dialledFrom: "192.168.1.7", isLocal: true)
        let report = StatusReport(
            node: Samples.id, dataDirectory: "/d", isRunning: true, owner: Samples.owner, holder: nil, machine: machine
        ).examined(time)
        #expect(report.findings.isEmpty)
        #expect(report.text(time).contains("3f9c0a1b2c3d  direct (LAN)  192.168.1.7:50000\n"))
        #expect(report.text(time).contains("8b1f00112233  relayed       neither side can connect"))
        machine.isBrokerAway = true
        #expect(machine.findings(time).first?.text.hasSuffix("reach only 1 linked holder") == true)
        // Own stores need no broker.
        #expect(machine.findings(time).first?.text.contains("backups cannot reach members") == true)
        machine.links = nil
        #expect(machine.findings(time).first?.text.hasSuffix("restores cannot reach members") == true)
    }

    @Test func onlyALinkFromTheInternetClearsThePort() throws {
        let closed = try links(dialledFrom: "192.168.1.7", isLocal: true).diagnosis
        #expect(closed.worst == .note)
        #expect(closed.text.contains("may be closed"))
        #expect(closed.text.contains("forward TCP port 4223 on the router to 192.168.1.5"))
        let open = try links(dialledFrom: "203.0.113.7", isLocal: false).diagnosis
        #expect(!open.text.contains("may be closed"))
        #expect(open.text.contains("run `quloud doctor` on the other side"))
    }

    @Test func aListenerOnLoopbackIsNamedAsTheCause() throws {
        var status = try links(dialledFrom: "192.168.1.7", isLocal: true)
        status.addresses = ["home.example:4223", "127.0.0.1:4223"]
        #expect(!status.diagnosis.text.contains("loopback"))
        status.advice.ownAddresses = ["192.168.1.5"]
        #expect(status.diagnosis.first?.severity == .note)
        #expect(status.diagnosis.text.contains("loopback address 127.0.0.1:4223"))
        #expect(!status.diagnosis.text.contains("forward"))
    }

    @Test func aTemporaryPortIsANoteUnlessTheRouterMapsIt() throws {
        var status = try links(dialledFrom: "192.168.1.7", isLocal: true)
        status.port = 40_000
        status.advice.isPortTemporary = true
        // Without addresses of its own, the node has its broker on loopback.
        #expect(status.diagnosis.first?.severity == .good)
        status.advice.ownAddresses = ["192.168.1.5"]
        let finding = try #require(status.diagnosis.first)
        #expect(finding.severity == .note)
        #expect(finding.text.contains("port 40000, which changes at each start"))
        status.advice.mappings = [ReachAdvice.Mapping(.links, port: 40_000, externalPort: 40_000)]
        #expect(status.diagnosis.first?.severity == .good)
    }

    @Test func troubleWithTheRouterIsANote() throws {
        var status = try links(dialledFrom: "192.168.1.7", isLocal: true)
        status.advice.routerAddress = "100.64.0.9"
        status.advice.mappings = [ReachAdvice.Mapping(.links, port: 4223, problem: "refused")]
        status.advice.discovery = .unavailable
        #expect(status.findings.first?.name == .portUnmapped)
        let all = status.findings + status.diagnosis
        #expect(all.shortfall == nil)
        #expect(all.text.contains("CGNAT") && all.text.contains("avahi-daemon"))
    }
}
