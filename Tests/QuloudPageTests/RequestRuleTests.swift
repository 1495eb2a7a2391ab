import QuloudPage
import Testing

@Suite struct RequestRuleTests {
    private let rule = RequestRule(hosts: ["NAS.example"])

    private func allows(
        _ headers: [String: String], _ target: String = "/", _ method: HTTPRequest.Method = .get,
        by rule: RequestRule? = nil
    ) -> Bool {
        guard let request = HTTPRequest(method, target, headers: headers) else { return false }
        return (rule ?? self.rule).complaint(about: request) == nil
    }

    @Test(arguments: [
        "127.0.0.1:7856", "localhost", "LOCALHOST:1", "[::1]:7856", "[::1]", "nas.example", "nas.example:443",
    ])
    func namesThatLeadHereAreServed(host: String) { #expect(allows(["host": host])) }

    @Test(arguments: [
        "", "evil.example", "evil.example:7856", "127.0.0.1.evil.example", "localhost.evil.example", "0.0.0.0:7856",
        "192.168.1.2", "localhost, evil.example", "evil.example@localhost", "localhost:80:90", "[::1].evil.example",
    ])
    func namesOfOthersAreNot(host: String) { #expect(!allows(["host": host])) }

    @Test func withoutANameNothingIsServed() { #expect(!allows([:])) }

    @Test func aServerForOtherMachinesHasAddresses() {
        let open = RequestRule(allowsNumbers: true)
        #expect(allows(["host": "192.168.1.2:7856"], by: open))
        #expect(allows(["host": "[fd00::2]:7856"], by: open))
        #expect(!allows(["host": "192.168.1.2.evil.example"], by: open))
    }

    @Test func otherPagesMayNotAsk() {
        let host = "localhost:7856"
        #expect(allows(["host": host, "origin": "http://localhost:7856"], "/api/v1/audit", .post))
        for origin in [
            "http://localhost:9999", "http://evil.example", "null", "", "http://localhost:7856.evil.example",
        ] {
            #expect(!allows(["host": host, "origin": origin], "/api/v1/audit", .post), "\(origin)")
        }
        // Another port is the same site.
        for site in ["cross-site", "same-site"] {
            #expect(!allows(["host": host, "sec-fetch-site": site, "sec-fetch-mode": "cors"], "/api/v1/status"))
        }
    }

    @Test func aLinkMayLeadToTheFrontDoorAlone() {
        let visit = [
            "host": "localhost", "sec-fetch-site": "cross-site", "sec-fetch-mode": "navigate",
            "sec-fetch-dest": "document",
        ]
        #expect(allows(visit))
        #expect(!allows(visit, "/download/abc"))
        #expect(!allows(visit, "/", .post))
        #expect(!allows(visit.merging(["sec-fetch-dest": "iframe"]) { $1 }))
    }
}
