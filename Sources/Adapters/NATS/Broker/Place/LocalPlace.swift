import Glibc
import QuloudSystem

/// Runs a server as a child of this process, in a sandbox. Root runs it as another user.
actor LocalPlace: ServerPlace {
    /// Debian and systemd assign this id to nobody.
    private static let serverUser: UInt32 = 60999
    private static let store = "store"
    private static let lockMax: Duration = .seconds(10)
    /// With the folders where a script in `[broker] server` finds the server.
    private static let systemFiles = ServerSandbox.systemFiles + ["/usr/sbin", "/usr/local/bin", "/usr/local/sbin"]

    private let executor = SerialQueueExecutor(label: "quloud.broker")
    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private let path: String
    private var user: UInt32?

    /// - Parameter path: its folder, whose parent only this user can enter.
    init(path: String) { self.path = path }

    func open() async throws(BrokerError) -> ServerConfinement {
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else { throw failure(Errno(errno, "create")) }
        _ = try await lock()
        do throws(Errno) {
            try folder().setPermissions(0o711)
            try makeStore()
        } catch {
            throw failure(error)
        }
        var means: Set<ServerConfinement.Means> = user == nil ? [] : [.user]
        if ServerSandbox.hasLandlock { means.insert(.landlock) }
        if ServerSandbox.hasSeccomp { means.insert(.seccomp) }
        return ServerConfinement(means)
    }

    /// Root cannot give files away in a user namespace with one user, or on some file systems.
    private func makeStore() throws(Errno) {
        let (folder, name) = (try folder(), Array(Self.store.utf8))
        if (try? folder.status(of: name)) == nil { try folder.makeDirectory(name, mode: 0o700) }
        guard ProcessUser.isRoot else { return }
        try? folder.setOwner(of: name, user: Self.serverUser, group: Self.serverUser)
        user = try folder.status(of: name).user == Self.serverUser ? Self.serverUser : nil
    }

    /// A server inherits the lock, and so holds it for as long as it lives.
    private func lock() async throws(BrokerError) -> FileDescriptor {
        let file: FileDescriptor
        do { file = try folder().open(Array("lock".utf8), O_RDONLY | O_CREAT, mode: 0o600) } catch {
            throw failure(error)
        }
        let deadline = ContinuousClock.now + Self.lockMax
        while (try? file.lock()) == nil {
            guard ContinuousClock.now < deadline else {
                throw BrokerError(.portTaken, "another nats-server is still running in \(path)")
            }
            guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { throw BrokerError(.stopped, "stopped") }
        }
        return file
    }

    func put(_ file: ServerFile, _ content: [UInt8]) throws(BrokerError) {
        let (name, fresh) = (Array(file.rawValue.utf8), Array((file.rawValue + ".new").utf8))
        do throws(Errno) {
            let folder = try folder()
            try? folder.unlink(fresh)
            let copy = try folder.open(fresh, O_WRONLY | O_CREAT | O_EXCL, mode: 0o400)
            try copy.write(content)
            if let user { try copy.setOwner(user: user, group: user) }
            try copy.close()
            try folder.rename(fresh, in: folder, to: name)
        } catch {
            throw failure(error)
        }
    }

    func start(_ launch: ServerLaunch) async throws(BrokerError) -> any ServerProcess {
        let lock = try await lock()
        var (program, arguments) = (launch.path, ["-c", ServerFile.configuration.rawValue])
        var (descriptors, readable) = ([launch.program, lock], Self.systemFiles)
        do throws(Errno) {
            try makeStore()
            if let bundle = ServerBinary.bundle(of: launch.path) {
                program = OwnProgram.loader(in: bundle)
                descriptors[0] = try FileDescriptor.open(Array(program.utf8), O_RDONLY)
                descriptors.append(try FileDescriptor.open(Array(bundle.utf8), O_RDONLY | O_DIRECTORY))
                // The archive may lie below a folder that the server's user cannot enter.
                let reachable = "/proc/self/fd/5"
                arguments = ["--library-path", reachable, reachable + "/nats-server"] + arguments
                readable.append(bundle)
            }
        } catch {
            throw failure(error)
        }
        var sandbox = ServerSandbox(folder: path, writable: Self.store, readable: readable, user: user)
        sandbox.bindsLowPorts = launch.bindsLowPorts
        do {
            return try await sandbox.start(
                program, arguments, environment: launch.environment, descriptors: descriptors, output: launch.output)
        } catch {
            let isHidden = user != nil && ((try? descriptors[0].status().permissions) ?? 0o005) & 0o005 != 0o005
            let remedy =
                isHidden ? "; the broker runs as another user, so run `chmod -R a+rX` on the program's folder" : ""
            throw BrokerError(.cannotStart, error.description + remedy)
        }
    }

    func hasStore() -> Bool { (try? folder().status(of: Array("\(Self.store)/jetstream".utf8))) != nil }

    func removeStore() throws(BrokerError) {
        do throws(Errno) { try folder().removeTree(Array(Self.store.utf8)) } catch {
            guard error.code == ENOENT else { throw failure(error) }
        }
    }

    func close() {
        for file in ServerFile.allCases { try? folder().unlink(Array(file.rawValue.utf8)) }
    }

    private func folder() throws(Errno) -> FileDescriptor { try .open(Array(path.utf8), O_RDONLY | O_DIRECTORY) }

    private func failure(_ error: Errno) -> BrokerError { BrokerError(.files, "cannot use \(path): \(error)") }
}
