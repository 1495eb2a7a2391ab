import Foundation
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Overwrites each file of a data directory in turn, and starts the node.
@Suite(.timeLimit(.minutes(30))) struct EveryFileTests {
    /// The one component that each may stop. All other files stop none.
    private static let stopping: [String: ComponentName] = [
        "blobs/format": .holder, "catalog.sqlite": .owner, "owner.key": .owner, "fabric.key": .broker,
        "members.json": .broker, "logs.sqlite": .eventLogs, "page.key": .page, "authority.pem": .connection,
        "login.nk": .connection, "offer.json": .coHost, "repair/revoked": .delegation,
    ]

    /// The node never reads what is in them, or writes them anew at each start. The store is nats-server's.
    private static let unread = [
        "lock", "blobs/lock", "tokens.json.lock", "catalog.closed", "index.closed", "broker/authority.pem",
        "broker/broker.log", "broker/broker.port", "broker/certificate.", "broker/confinement", "broker/server/",
        "broker/store.version", "texts.lock", "node.toml.last", "had-catalog",
    ]

    /// Those that the node reads only when it is asked to, each with a command that does.
    private static let readers = [
        "blobs/": ["scrub"], "texts-": ["vault", "ask", "papers", "plaintext"],
    ]

    @Test(.longForm) func eachIsReportedAndStopsOnlyItsFeature() async throws { try await damage { _ in true } }

    @Test func soAreTheQuotasTheRevocationsAndTheCatalog() async throws {
        try await damage { ["grants", "repair/revoked", "catalog.sqlite"].contains($0) }
    }

    private func damage(_ isChosen: (String) -> Bool) async throws {
        try await Pair.with { pair in
            try await fill(pair)
            var seen: Set<String> = []
            for node in [pair.host, pair.member] {
                await node.stop()
                let whole = node.folder + "/whole"
                try await copy(node.data, to: whole, on: node)
                for file in try files(in: whole) where isChosen(file) && seen.insert(Self.kind(of: file)).inserted {
                    try await check(file, on: node, of: pair)
                    await node.stop()
                    try await copy(whole, to: node.data, on: node)
                }
                try await node.start()
            }
            #expect(seen.isSuperset(of: Self.stopping.keys.filter(isChosen)))
        }
    }

    private func check(_ file: String, on node: Node, of pair: Pair) async throws {
        let path = node.data + "/" + file
        let size = try Data(contentsOf: URL(fileURLWithPath: path)).count
        try Data(SeededEntropy(seed: 7).bytes(max(size, 64))).write(to: URL(fileURLWithPath: path))
        guard file != "node.key" else {
            let outcome = try await node.run("node")
            #expect(outcome.exit == .code(12) && outcome.text.contains(path), "\(outcome)")
            return
        }
        try await node.start()
        let status = try await node.run("status", "--json")
        let failed = try status.object(StatusReport.self).machine.failures?.map(\.component) ?? []
        #expect(failed == [Self.stopping[file]].compactMap(\.self), "\(file): \(status)")
        if file == "grants" { try await expectNothingIsAccepted(by: node, of: pair) }
        guard !Self.unread.contains(where: file.hasPrefix) else { return }

        var said = status.text
        if let reader = Self.readers.first(where: { file.hasPrefix($0.key) }) {
            said += try await node.run(reader.value).text
        }
        let name = String(file.split(separator: "/").last ?? "")
        let sign = file.hasPrefix("blobs/") && name != "format" ? "damaged" : name
        try await eventually("\(file) is reported", within: .seconds(20)) { [said] in (said + node.log).contains(sign) }
    }

    /// The quota of 0 bytes that `fill` has set is unreadable, and the default would allow more.
    private func expectNothingIsAccepted(by node: Node, of pair: Pair) async throws {
        let stored = node.blobs
        let backup = try await pair.host.run("backup", pair.folder.path + "/documents/big 1")
        #expect(backup.exit != .code(0) && node.blobs == stored, "\(backup)")
    }

    /// Uses each feature that keeps a file.
    private func fill(_ pair: Pair) async throws {
        let source = pair.folder.path + "/documents/inside"
        _ = try await pair.reload([
            "page.own_certificate": "true", "backup.paths": "['\(source)']", "backup.after": "'false'",
        ])
        let (host, member) = (pair.host, pair.member)
        _ = try await host.run("backup", "slow")
        try await member.must("backup", source)
        try await host.must("vault", "create", "papers")
        try await host.must("backup", source, "--vault", "papers")
        try await host.must("vault", "trust", "papers", "member")
        try await host.must("vault", "index", "papers")
        try await host.must("log", "append", "house", #"{"door":"open"}"#)
        try await host.must("token", "create", "sensor", "--log", "house", "--append")
        for action in ["add", "revoke", "add"] { try await host.must("delegate", action, "member") }
        try await member.must("grant", "host", "0 B")
        try await member.must("hub", "offer", "127.0.0.77:14222", "--route-port", "14224")
    }

    private func copy(_ folder: String, to target: String, on node: Node) async throws {
        let outcome = try await Program.shell(
            "rm -rf '\(target)' && cp -a '\(folder)' '\(target)'", home: node.folder, [:])
        try #require(outcome.exit == .code(0), "\(outcome)")
    }

    private func files(in folder: String) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: folder).sorted().filter { name in
            try FileManager.default.attributesOfItem(atPath: folder + "/" + name)[.type] as? FileAttributeType
                == .typeRegular
        }
    }

    /// Blobs, and other files that are named by an id, count once.
    private static func kind(of file: String) -> String {
        if file.hasPrefix("broker/server/") { return "broker/server/" }
        return file.replacingOccurrences(of: "(/[0-9a-f]{2}/)?[0-9a-f]{16,}", with: "ID", options: .regularExpression)
    }
}
