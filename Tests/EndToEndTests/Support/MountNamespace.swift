import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit

/// A mount namespace of one test's own, with the fleet's owner running in it. Its mounts end with it.
final class MountNamespace {
    private let fleet: Fleet
    private let keeper: ChildProcess
    private var children: [ChildProcess] = []

    /// Whether this machine lets the tests mount, and has these programs and kernel file systems.
    static func isPossible(programs: [String], fileSystems: [String]) async -> Bool {
        let checks =
            (programs + ["nsenter"]).map { "command -v \($0)" }
            + fileSystems.map { "grep -qw \($0) /proc/filesystems" }
            + [fileSystems.contains("fuse") ? ": <>/dev/fuse" : "losetup --find", "unshare --mount true"]
        let ended = try? await CapturedRun.run(
            "/bin/sh", ["-c", checks.joined(separator: " && ")], environment: ["PATH=/usr/sbin:/usr/bin:/sbin:/bin"],
            timeout: .seconds(60))
        return ended?.exit == .code(0)
    }

    /// The fleet's owner is stopped; `startOwner` starts it in the namespace.
    static func with(_ body: (Fleet, MountNamespace) async throws -> Void) async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            await fleet.owner.stop()
            let space = try await MountNamespace(fleet)
            var failure: (any Error)?
            do { try await body(fleet, space) } catch { failure = error }
            // All at once: a process that waits for a stopped FUSE server ends only after it.
            let all = space.children + [space.keeper]
            for child in all { child.signal(SIGKILL) }
            for child in all { _ = await child.wait() }
            if let failure { throw failure }
        }
    }

    private init(_ fleet: Fleet) async throws {
        self.fleet = fleet
        // Copies of other tests' mounts would keep those alive.
        let script = "umount -a -c -l -t fuse.quloud; echo ready; exec sleep infinity"
        keeper = try await Program.start(
            ["--mount", "sh", "-c", script], output: fleet.folder.path + "/namespace.log", home: fleet.folder.path, [:],
            program: "/usr/bin/unshare")
        try await eventually("the namespace is there") { fleet.folder.read("namespace.log").contains("ready") }
    }

    /// Runs shell commands in the fleet's folder; the first that fails throws.
    func run(_ script: String) async throws {
        let child = try await start(["bash", "-ec", "cd \(fleet.folder.path)\n\(script)"], log: "script.log")
        guard await child.wait() == .code(0) else { throw Failure("\(script): \(fleet.folder.read("script.log"))") }
    }

    /// Shows one folder of the fleet's at another through FUSE. Stopping the returned process makes the mount hang.
    @discardableResult
    func bindfs(_ source: String, at target: String, _ options: String...) async throws -> ChildProcess {
        let folder = fleet.folder.path
        try await run("mkdir -p \(source) \(target)")
        let child = try await start(
            ["bindfs", "-f", "-o", "attr_timeout=0,entry_timeout=0"] + options
                + ["\(folder)/\(source)", "\(folder)/\(target)"], log: "bindfs.log")
        try await eventually("\(target) is mounted") {
            guard child.exit == nil else { throw Failure(self.fleet.folder.read("bindfs.log")) }
            return (try? await self.run("mountpoint -q \(target)")) != nil
        }
        return child
    }

    /// - Parameter sets: added to the configuration.
    @discardableResult
    func startOwner(sets: String = "", _ settings: [String: String] = [:]) async throws -> ChildProcess {
        try fleet.folder.write("owner/node.toml", fleet.folder.read("owner/node.toml") + "\n\(sets)\n")
        let child = try await start(
            [Program.path, "node", "--config", fleet.owner.configuration], log: "owner/log",
            fleet.owner.settings.merging(settings) { $1 })
        try await eventually("the owner serves") {
            guard child.exit == nil else { throw Failure(self.fleet.owner.log) }
            return self.fleet.owner.log.contains("node started")
        }
        return child
    }

    private func start(_ command: [String], log: String, _ settings: [String: String] = [:]) async throws
        -> ChildProcess
    {
        let child = try await Program.start(
            ["--mount", "--target", "\(keeper.id)"] + command, output: "\(fleet.folder.path)/\(log)",
            home: fleet.owner.folder, settings, program: "/usr/bin/nsenter")
        children.append(child)
        return child
    }
}
