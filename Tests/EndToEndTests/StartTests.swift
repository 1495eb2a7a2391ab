import Foundation
import Glibc
import QuloudDaemon
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// How a node starts when something is not as it should be.
@Suite(.serialized) struct StartTests {
    private func status(_ node: Node) async throws -> StatusReport {
        try await node.run("status", "--json").object(StatusReport.self)
    }

    /// Begins to run a node, and returns once it has its data directory: before that, a command may have it.
    private func begin(_ node: Node) async throws -> Running {
        let running = try await node.begin("node")
        try await eventually("it has its data directory") { access(node.data + "/control.sock", F_OK) == 0 }
        return running
    }

    // MARK: The broker is away

    @Test(.timeLimit(.minutes(10))) func aNodeThatStartsBeforeItsBrokerWaitsAndSaysSo() async throws {
        // The holder may find the broker seconds after the owner does, and must not be declared lost meanwhile.
        // A node with links would not wait, but work over them.
        try await Fleet.with(holders: 1, quorum: 1, login: .password, owner: ["QULOUD_AUDIT_GRACE": "1h"]) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            try require(try await fleet.owner.run("backup", documents.path).exit == .code(0), "no first backup")
            for node in [fleet.owner, fleet.holders[0], fleet.hub] { await node.stop() }

            let strict = try await fleet.holders[0].run("node", "--require-broker")
            try require(strict.exit == .code(20), "\(strict)")
            let holder = try await begin(fleet.holders[0])
            let owner = try await begin(fleet.owner)
            try await eventually("status says what it waits for") {
                (try? await self.status(fleet.owner))?.waiting?.contains("broker") == true
            }
            let text = try await fleet.owner.run("status").text
            try require(text.contains("waiting for its broker"), text)
            let items = try await status(fleet.owner).owner?.recoverability?.items ?? []
            try require(!items.isEmpty && !items.contains { $0.isRestorable }, "no holder is within reach: \(items)")
            let backup = try await fleet.owner.run("backup", documents.path)
            try require(backup.exit == .code(20), "\(backup)")
            try require(backup.text.contains("the node is waiting for its broker"), "\(backup)")
            // What needs no broker is done meanwhile.
            let snapshots = try await fleet.owner.run("snapshots")
            try require(snapshots.exit == .code(0) && snapshots.text.contains("documents"), "\(snapshots)")

            try await fleet.hub.start()
            try await eventually("it goes on by itself") {
                let report = try? await self.status(fleet.owner)
                return report?.isRunning == true && report?.waiting == nil
            }
            try await eventually("the holder is back") {
                guard try await fleet.owner.run("audit", "--all").exit == .code(0) else { return false }
                let owner = try await self.status(fleet.owner).owner
                return owner?.valid == owner?.chunks
            }
            try require(try await fleet.owner.run("backup", documents.path).exit == .code(0), "no backup afterwards")
            for running in [owner, holder] { running.process.signal(SIGTERM) }
            let log = await owner.outcome()
            try require(log.exit == .code(0), "\(log)")
            try require(log.text.contains("waiting for the broker"), "\(log)")
            try require(await holder.outcome().exit == .code(0), "the holder does not stop")
        }
    }

    @Test(.timeLimit(.minutes(10))) func aNodeThatWaitsCanBeStopped() async throws {
        let folder = try TestFolder()
        let node = Node("node", in: folder, ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"])
        try await node.make("--broker", "nats://127.0.0.1:1")
        let waiting = try await begin(node)
        try await eventually("it waits") { (try? await self.status(node))?.waiting != nil }
        waiting.process.signal(SIGTERM)
        #expect(await waiting.outcome().exit == .code(0))
        let offline = try await status(node)
        #expect(!offline.isRunning && offline.waiting == nil)
    }

    // MARK: The same node twice

    /// A copy of a node's data directory, with a configuration of its own.
    private func twin(of node: Node, in folder: TestFolder) throws -> Node {
        let twin = Node("twin", in: folder, node.settings)
        let files = FileManager.default
        mkdir(twin.data, 0o700)
        for name in try files.contentsOfDirectory(atPath: node.data) where !name.hasSuffix(".sock") {
            try files.copyItem(atPath: node.data + "/" + name, toPath: twin.data + "/" + name)
        }
        try String(contentsOfFile: node.configuration, encoding: .utf8)
            .replacingOccurrences(of: node.data, with: twin.data)
            .write(toFile: twin.configuration, atomically: true, encoding: .utf8)
        return twin
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func theSameNodeASecondTimeStops() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            try require(try await fleet.owner.run("backup", documents.path).exit == .code(0), "no backup")
            let first = fleet.holders[0]
            await first.stop()
            let twin = try twin(of: first, in: fleet.folder)
            try await first.start()

            let second = try await twin.run("node")
            try require(second.exit == .code(11), "\(second)")
            try require(second.text.contains("another process is running as node"), "\(second)")
            try require(second.text.contains("quloud init"), "it does not say what to do: \(second)")
            try require(first.isAlive, "the first has ended: \(first.log)")
            try require(try await fleet.owner.run("audit").exit == .code(0), "the first does not work any more")

            // Nobody is kept from starting again, nor from moving: whoever is dead says nothing.
            await first.stop(SIGKILL)
            try await twin.start()
            try require(try await fleet.owner.run("audit").exit == .code(0), "the moved one does not work")
            await twin.stop()

            // Both at once: one stays.
            let both = [try await first.begin("node"), try await twin.begin("node")]
            try await eventually("one of them stops") { both.contains { $0.process.exit != nil } }
            try await Task.sleep(for: .seconds(6))
            let alive = both.filter { $0.process.exit == nil }
            try require(alive.count == 1, "\(alive.count) of two stay")
            for running in both where running.process.exit != nil {
                let outcome = await running.outcome()
                try require(outcome.exit == .code(11), "\(outcome)")
            }
            for running in alive {
                running.process.signal(SIGTERM)
                _ = await running.outcome()
            }
        }
    }
}
