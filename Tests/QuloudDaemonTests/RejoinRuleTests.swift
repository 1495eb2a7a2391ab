import QuloudCore
import QuloudCrypto
import QuloudPresentation
import QuloudServices
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct RejoinRuleTests {
    private static let (lost, heir) = (NodeID(SHA256.hash([1])), NodeID(SHA256.hash([2])))

    private func network(_ kind: NetworkRole.Kind, at address: String, publicHost: String = "") -> FormerNetwork? {
        RejoinRule.network(of: NetworkRole(kind, of: Self.lost, at: address), publicHost: publicHost)
    }

    @Test(arguments: [
        ("0.0.0.0:4333", "", "0.0.0.0:4333"), ("[::]:4222", "", "[::]:4222"), ("192.0.2.7:4222", "", "0.0.0.0:4222"),
        ("127.0.0.1:4222", "hub.example", "127.0.0.1:4222"), ("", "", "0.0.0.0:4222"),
        ("", "hub.example:14222", "0.0.0.0:14222"), ("0.0.0.0:1\"\nserver = \"/tmp/x", "", "0.0.0.0:4222"),
    ])
    func aHostTakesOnlyThePortFromTheRecord(recorded: String, publicHost: String, listen: String) {
        #expect(network(.host, at: recorded, publicHost: publicHost)?.address == listen)
    }

    @Test func aPrivilegedPortAndATrialAreLeftToTheOperator() throws {
        let low = try #require(HostAndPort("0.0.0.0:1023", allowingPortZero: false))
        let high = try #require(HostAndPort("0.0.0.0:1024", allowingPortZero: false))
        #expect(RejoinRule.objection(toHostingAt: low, beside: nil) != nil)
        #expect(RejoinRule.objection(toHostingAt: high, beside: nil) == nil)
        #expect(RejoinRule.objection(toHostingAt: high, beside: "/etc/quloud/node.toml") != nil)
    }

    @Test func aMemberIsToldWhomToAskForWhat() throws {
        var role = NetworkRole(.member, of: Self.lost, at: "hub.example:4222")
        (role.name, role.hostName) = ("the garden", "hub")
        let remedy = try #require(RejoinRule.network(of: role, publicHost: "")).remedy
        #expect(remedy.contains("administrator of hub") && remedy.contains("`quloud invite 'the garden' --replace`"))
        #expect(remedy.contains("`quloud join hub.example:4222 CODE --recover`"))
    }

    @Test(
        arguments: [NetworkRole.Kind.member, .stranger, .external],
        ["a; rm -rf /", "--force", "`id`", "quloud://$(id)/"])
    func forgedTextReachesNoPrintedCommand(kind: NetworkRole.Kind, text: String) throws {
        var role = NetworkRole(
            kind, of: Self.lost, at: text.hasSuffix("/") ? text + String(repeating: "0", count: 64) : text)
        (role.name, role.hostName) = (text, text)
        let network = try #require(RejoinRule.network(of: role, publicHost: ""))
        #expect(network.address == nil && network.name == nil && network.hostName == nil)
    }

    @Test func aRecoveredMachineKeepsTheRecordUntilItHasARole() {
        let member = NetworkRole(.member, of: Self.lost, at: "hub.example:4222")
        #expect(NetworkRole(.alone, of: Self.heir).update(over: member) == nil)
        #expect(NetworkRole(.alone, of: Self.lost).update(over: member)?.kind == .alone)
        #expect(NetworkRole(.alone, of: Self.lost).update(over: nil) == nil)
        #expect(member.update(over: member) == nil && member.update(over: nil) == member)
    }

    @Test func theRecordIsReadBackAndMayGrow() {
        var role = NetworkRole(.host, of: Self.lost, at: "0.0.0.0:4222")
        (role.name, role.hostName, role.escrow) = ("gärten", "hub", [1, 2, 3])
        #expect(NetworkRole(role.encoded) == role && NetworkRole(role.encoded + [7]) == role)
        #expect(role.encoded.indices.allSatisfy { NetworkRole(Array(role.encoded[..<$0])) == nil })
        #expect(NetworkRole([9] + role.encoded.dropFirst()) == nil)
    }
}
