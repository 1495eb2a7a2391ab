import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// Has a `BrokerKeeper` run the server, so that it is another user's process although the node is not root.
actor KeptPlace: ServerPlace {
    /// Deleting a large store takes longest.
    private static let patience: Duration = .seconds(300)

    private let executor = SerialQueueExecutor(label: "quloud.broker")
    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private let path: String
    /// Tells the keeper one broker from another.
    private let name: String
    private var socket: PacketSocket?
    private var confinement = ServerConfinement([])

    init(socket: String, directory: String) {
        path = socket
        name = String(SHA256.hash(Array(directory.utf8)).hex.prefix(16))
    }

    /// Whether a keeper was set up for this process's group. It need not be running.
    static func isInstalled(at socket: String) -> Bool {
        var status = stat()
        return stat(socket, &status) == 0 && status.st_gid == getegid()
    }

    func open() throws(BrokerError) -> ServerConfinement {
        _ = try ask(.hasStore)
        return confinement
    }

    func put(_ file: ServerFile, _ content: [UInt8]) throws(BrokerError) {
        let copy: FileDescriptor
        do { copy = try .inMemory(content) } catch { throw failure(error) }
        _ = try ask(.put, [file.rawValue], files: [copy])
    }

    func start(_ launch: ServerLaunch) throws(BrokerError) -> any ServerProcess {
        let ends: (own: PacketSocket, keeper: PacketSocket)
        do { ends = try PacketSocket.pair() } catch { throw failure(error) }
        let files = [launch.program, launch.output, ends.keeper.descriptor]
        let id = try ask(.start, [launch.path, String(launch.bindsLowPorts)] + launch.environment, files: files)
        return KeptProcess(id: pid_t(id) ?? 0, ends.own)
    }

    func hasStore() -> Bool { (try? ask(.hasStore)) == "true" }

    func removeStore() throws(BrokerError) { _ = try ask(.removeStore) }

    func close() {
        if socket != nil { _ = try? ask(.close) }
        socket = nil
    }

    /// A keeper that has ended since the last request is replaced by connecting again.
    private func ask(
        _ request: KeeperRequest, _ words: [String] = [], files: [FileDescriptor] = []
    ) throws(BrokerError) -> String {
        let words = [request.rawValue] + words
        if let known = socket, let reply = try? Self.exchange(words, files, over: known) {
            return try KeeperReply.value(of: reply)
        }
        socket = nil
        let fresh: PacketSocket
        let greeting: [String]
        do throws(Errno) {
            fresh = try .connect(to: path, patience: Self.patience)
            greeting = try Self.exchange([KeeperRequest.open.rawValue, name], [], over: fresh)
        } catch {
            throw failure(error)
        }
        confinement = ServerConfinement(text: try KeeperReply.value(of: greeting))
        let reply: [String]
        do { reply = try Self.exchange(words, files, over: fresh) } catch { throw failure(error) }
        socket = fresh
        return try KeeperReply.value(of: reply)
    }

    private static func exchange(
        _ words: [String], _ files: [FileDescriptor], over socket: PacketSocket
    ) throws(Errno) -> [String] {
        try socket.send(words, files: files)
        return try socket.receive().words
    }

    private func failure(_ error: Errno) -> BrokerError {
        BrokerError(.noKeeper, "the broker's service does not answer at \(path): \(error)")
    }
}

/// A keeper's server. Its connection carries signals one way and its end the other; it is killed when that closes.
private final class KeptProcess: ServerProcess {
    let id: pid_t
    private let socket: PacketSocket
    private let ending: Task<ChildProcess.Exit, Never>
    private let ended = Latest<ChildProcess.Exit?>(nil)

    init(id: pid_t, _ socket: PacketSocket) {
        (self.id, self.socket) = (id, socket)
        ending = Task { [ended] in
            let words = await BlockingPool(label: "quloud.broker.end", width: 1).run { try? socket.receive().words }
            let exit = KeeperReply.exit(in: words ?? [])
            ended.set(exit)
            return exit
        }
    }

    deinit { socket.hangUp() }

    var exit: ChildProcess.Exit? { ended.value }

    func wait() async -> ChildProcess.Exit { await ending.value }

    func signal(_ number: Int32) { try? socket.send([String(number)]) }
}
