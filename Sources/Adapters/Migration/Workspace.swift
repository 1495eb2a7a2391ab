import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// The private folder of a migration: one snapshot at a time is mounted or extracted in it. What a killed migration left
/// there is removed by the next.
package final class Workspace: Sendable {
    let path: String
    let pool = BlockingPool(label: "quloud.migration", width: 3)
    private let folder: FileDescriptor
    private let reserve: Int64
    private let server = Mutex<ChildProcess?>(nil)

    var mountPoint: String { path + "/mount" }

    /// - Parameters:
    ///   - parent: absolute.
    ///   - reserve: bytes that stay free on its disk.
    ///   - user: the node's, if that is another one.
    package init(in parent: String, reserve: Int64, for user: UInt32?) async throws {
        guard let resolved = realpath(parent, nil) else {
            throw Failure(
                .usage, "cannot use \(parent) for scratch space: \(Errno(errno, "open").message)",
                hint: "check --scratch")
        }
        defer { free(resolved) }
        (path, self.reserve) = (String(cString: resolved) + "/quloud-migration", reserve)
        do throws(Errno) {
            guard mkdir(path, 0o711) == 0 || errno == EEXIST else { throw Errno(errno, "mkdir") }
            folder = try FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY | O_NOFOLLOW)
            // Somebody else could swap what is in a folder of theirs for a link, while root works in it.
            guard try folder.status().user == geteuid() else { throw Errno(EPERM, "use") }
            try folder.setOwner(user: nil, group: user.flatMap { getpwuid($0)?.pointee.pw_gid })
            try folder.setPermissions(user == nil ? 0o700 : 0o750)
            // Extracted files would inherit it.
            try? folder.removeXattr(Array("system.posix_acl_default".utf8))
        } catch {
            throw Failure(
                .failed, "cannot use \(path) for scratch space: \(error.message)",
                hint: "choose another folder with --scratch")
        }
        do { try folder.lock() } catch {
            throw Failure(.locked, "another migration is running in \(path)", hint: "wait for it to finish")
        }
        try await clear(keeping: [])
    }

    /// Removes the folder.
    package func close() async throws {
        try await clear(keeping: [])
        rmdir(path)
    }

    func space() throws -> (folder: SystemPath, bytes: Int64) { (Array(path.utf8), try folder.room().free - reserve) }

    /// Makes a folder in it, and returns its path.
    func make(_ name: String) throws -> String {
        try folder.makeDirectory(Array(name.utf8), mode: 0o755)
        try folder.setPermissions(of: Array(name.utf8), 0o755)
        return path + "/" + name
    }

    /// Starts a program that serves a mount until it is unmounted, and waits for the mount.
    func mount(_ program: ForeignProgram, _ arguments: [String]) async throws -> Result<String, Failure> {
        let child = try await program.start(arguments + [try make("mount")], in: self)
        server.withLock { $0 = child }
        while !isMounted {
            guard child.exit == nil else {
                return .failure(
                    Failure(.failed, "\(program.name) cannot mount the snapshot: \(program.complaint(in: self))"))
            }
            try await Task.sleep(for: .milliseconds(50))
        }
        return .success(mountPoint)
    }

    private var isMounted: Bool { MountTable.read().contains { $0.folder == Array(mountPoint.utf8) } }

    /// Ends the mount, and removes everything but the named entries. It also runs to its end after an interrupt.
    func clear(keeping kept: Set<String>) async throws {
        if isMounted {
            let helper = ["/usr/bin/fusermount3", "/usr/bin/fusermount"].first(where: FileAccess.exists)
            _ = try? await CapturedRun.run(
                helper ?? "/usr/bin/umount", (helper == nil ? ["-l"] : ["-u", "-z"]) + [mountPoint])
        }
        if let child = server.withLock({ $0.take() }) {
            child.end()
            _ = await child.wait()
        }
        guard !isMounted else {
            throw Failure(.usage, "cannot unmount \(mountPoint)", hint: "unmount it, and run the command again")
        }
        try await Task { [self] in
            try await pool.run { [folder] in
                for name in try folder.names() where !kept.contains(String(decoding: name, as: UTF8.self)) {
                    try Self.remove(name, in: folder)
                }
            }
        }.value
    }

    /// Extracted folders have their original modes, which may forbid the removal of what is in them.
    private static func remove(_ name: [UInt8], in parent: FileDescriptor) throws(Errno) {
        guard try parent.status(of: name).kind == .directory else { return try parent.unlink(name) }
        if geteuid() != 0 { try parent.setPermissions(of: name, 0o700) }
        let directory = try parent.openForReading(name, O_DIRECTORY)
        for inner in try directory.names() { try remove(inner, in: directory) }
        try parent.removeDirectory(name)
    }
}
