import Foundation
import QuloudTestKit
import Testing

@testable import QuloudNATS

/// The threat model's table of nats-server's vulnerabilities, against what `quloud doctor` reports.
@Suite struct KnownWeaknessTests {
    private let rows: [(name: String, fixedIn: [String])]

    init() throws {
        let text = try String(contentsOfFile: Checkout.path("docs/spec/threat-model/README.md"), encoding: .utf8)
        rows = text.matches(of: #/\| (CVE-[\d-]+): [^|]*\| ([\d., ]+) \|/#).map {
            (String($0.1), $0.2.components(separatedBy: ", "))
        }
    }

    private func reported(for version: String) -> Set<String> {
        Set(BrokerDoctor.version(version).text.matches(of: #/CVE-[\d-]+/#).map { String($0.output) })
    }

    @Test func doctorNamesEachUntilItsFix() throws {
        #expect(reported(for: "2.9.10") == Set(rows.map(\.name)) && !rows.isEmpty)
        for (name, versions) in rows {
            for version in versions {
                #expect(!reported(for: version).contains(name), "\(version)")
                let parts = version.split(separator: ".").compactMap { Int($0) }
                guard parts[2] > 0 else { continue }
                #expect(reported(for: "\(parts[0]).\(parts[1]).\(parts[2] - 1)").contains(name), "before \(version)")
            }
        }
    }

    @Test func theBundledServerHasEveryFix() throws {
        let pin = try String(contentsOfFile: Checkout.path("scripts/lib/nats-servers.sh"), encoding: .utf8)
        let version = try #require(pin.firstMatch(of: #/quloud_nats_version=(\S+)/#))
        #expect(BrokerDoctor.version(String(version.1)).level == .good)
    }
}
