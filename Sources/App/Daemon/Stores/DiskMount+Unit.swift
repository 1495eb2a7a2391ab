import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudSystem

/// The unit's file, and what root has systemd do with it.
extension DiskMount {
    private static let folder = "/etc/systemd/system"
    private static let searchPath = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"

    private var file: SystemPath { Array("\(Self.folder)/\(unitName)".utf8) }

    /// Whether disks can be mounted in this way: systemd runs, and Quloud's units are installed.
    static var isAvailable: Bool {
        FileAccess.exists("/run/systemd/system")
            && [folder, "/usr/lib/systemd/system", "/lib/systemd/system"].contains {
                FileAccess.exists($0 + "/quloud-eject@.path")
            }
    }

    /// The units serve the machine's own node, and no other.
    package static func isForService(with file: String) -> Bool {
        ConfigurationPaths.dataDirectory(ofServiceWith: file) == ConfigurationPaths.machineDataDirectory
    }

    /// Those that nothing needs without this store. If it is gone already, they are found by its name or place: the
    /// web UI cannot delete one, and a setup may have been given up.
    package static func installed(onlyFor name: String, among stores: [Configuration.Store]) -> [DiskMount] {
        installed.filter { mount in
            let users = stores.filter { ($0.place + "/").hasPrefix(mount.place + "/") }.map(\.name)
            return users == [name] || users.isEmpty && (mount.place == name || mount.store == name)
        }
    }

    /// Those that have a unit.
    package static var installed: [DiskMount] {
        let names = try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names()
        return (names ?? []).compactMap { DiskMount(unitName: String(decoding: $0, as: UTF8.self)) }
    }

    /// The one whose unit mounts a disk on `place`.
    package static func installed(on place: String) -> DiskMount? {
        DiskMount(place: place).flatMap { $0.content == nil ? nil : $0 }
    }

    /// The name that `stores add` was given.
    package var store: String? { content.flatMap { Self.store(inUnit: String(decoding: $0, as: UTF8.self)) } }

    var content: [UInt8]? { try? AtomicFile.read(file, sizeMax: 1 << 16) }
    package var isMounted: Bool { MountTable.read().contains { $0.folder == Array(place.utf8) } }

    /// For an owner who has removed a store without root's rights. It names the place: a new store may get the name.
    package var leftoverAdvice: String {
        "its disk is still mounted whenever it is plugged in; to end that, run "
            + "`sudo quloud stores remove \(Wording.argument(place))`"
    }

    /// Writes the unit, and mounts the disk unless it is mounted.
    func install(_ unit: [UInt8]) async throws {
        try await enable(unit)
        try await Self.systemctl("start", unitName)
    }

    func enable(_ unit: [UInt8]) async throws {
        do { try AtomicFile.write(unit, to: file) } catch {
            throw Failure(.failed, "cannot write \(Self.folder)/\(unitName): \(error.message)")
        }
        // It also has systemd read the file.
        try await Self.systemctl("enable", unitName)
    }

    func stop() async throws { try await Self.systemctl("stop", unitName) }

    /// Unmounts the disk if it can, and deletes the unit and the mount point. `isMounted` tells whether it could.
    package func remove() async throws {
        try? await stop()
        try await Self.systemctl("disable", "--no-reload", unitName)
        _ = try AtomicFile.remove(file)
        try await Self.systemctl("daemon-reload")
        try? await Self.systemctl("reset-failed", unitName)
        rmdir(place)
    }

    private static func systemctl(_ words: String...) async throws {
        let run = try await CapturedRun.run(
            "/usr/bin/env", ["systemctl", "--quiet"] + words, environment: [searchPath], timeout: .seconds(300))
        guard run.exit != .code(0) else { return }
        let reason = run.output.split(separator: "\n").first.map(String.init) ?? "it \(run.exit.summary)"
        throw Failure(.failed, "`systemctl \(words.first ?? "")` failed: \(reason)")
    }
}
