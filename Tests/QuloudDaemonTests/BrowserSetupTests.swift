import FoundationEssentials
import QuloudCore
import QuloudPage
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct BrowserSetupTests {
    private func plan(_ fields: String, environment: [String: String] = [:]) throws -> [String: String] {
        var page = Configuration.Page()
        (page.listen, page.ownCertificate) = ("0.0.0.0:7856", true)
        let request = try JSONDecoder().decode(SetupRequest.self, from: Data("{\(fields)}".utf8))
        let plan = try SetupPlan(request, page: page, hasJoined: false, environment: environment)
        return Dictionary(uniqueKeysWithValues: plan.overrides.map { ($0.key, $0.value) })
    }

    @Test func theLANIsAChoice() throws {
        #expect(try plan(#""action":"create","allowsLAN":false"#) == ["broker.listen": "0.0.0.0:4222"])
        let open = try plan(
            #""action":"create","allowsLAN":true"#, environment: ["QULOUD_BROKER_LISTEN": "127.0.0.1:1"])
        #expect(
            open == ["broker.listen": "127.0.0.1:1", "page.listen": "0.0.0.0:7856", "page.own_certificate": "true"])
    }

    @Test func theNameAndTheBrowsersAddressAreKept() throws {
        let fields = #""allowsLAN":true,"name":"attic nas","address":"nas.example:14222","pageHost":"nas.example""#
        let host = try plan(#""action":"create","# + fields)
        #expect(host["node.name"] == "attic nas" && host["page.hosts"] == "nas.example")
        #expect(host["broker.public_host"] == "nas.example:14222" && host["links.public_host"] == "nas.example")
        let member = try plan(#""action":"join","invitation":"hub.example 7-river-ladder","# + fields)
        #expect(member["broker.public_host"] == nil && member["links.public_host"] == "nas.example")
        #expect(try plan(#""action":"create","allowsLAN":true,"pageHost":"192.0.2.1""#)["page.hosts"] == nil)
    }

    @Test(arguments: [
        "hub.example:4222 7-river-ladder", "  hub.example\u{A0}7 River Ladder\n",
        "sudo quloud join hub.example:4222 7-river-ladder --quorum 1",
    ])
    func anInvitationIsReadAsItWasPasted(text: String) throws {
        let invitation = try SetupPlan.invitation(text)
        let address = HostAndPort("hub.example:4222", allowingPortZero: false)
        #expect(invitation == .invitation(address: address, try InviteCode(typed: "7-river-ladder")))
    }

    @Test(arguments: ["", "quloud join", "hub.example", "hub.example 7-river"])
    func halfAnInvitationIsRefused(text: String) {
        #expect(throws: (any Error).self) { try SetupPlan.invitation(text) }
    }

    @Test func noKeyOfTheBrowserNamesACommandOrAFile() {
        for (name, key) in BrowserKeys.general + BrowserKeys.set + BrowserKeys.channel {
            #expect(!key.documentation.contains("shell command"), "\(name)")
            if case .path = key.kind { Issue.record("\(name) names a file") }
        }
    }

    @Test(arguments: ["before", "after", "exclude_file", "name"]) func hooksAreRefused(key: String) {
        #expect(throws: Failure.self) { try BrowserKeys.toml([key: ["true"]], among: BrowserKeys.set) }
    }

    @Test func aValueCannotAddAKey() throws {
        let toml = try BrowserKeys.toml(["paths": ["/a\"]\nbefore = \"true"]], among: BrowserKeys.set)
        let entries = try TOMLDocument.entries(of: Array("paths = \(toml[0].toml ?? "")\n".utf8))
        #expect(entries.map(\.path) == ["paths"])
    }
}
