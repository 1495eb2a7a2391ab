import Glibc
import QuloudCore
import QuloudSystem

/// The broker's directory: password, port, pid, log, and what is known of the server's store. All of it 0700/0600.
struct BrokerFiles: Sendable {
    let directory: String

    var log: String { directory + "/broker.log" }
    /// The server's own folder, unless a keeper runs it.
    var place: String { directory + "/server" }
    private var confinement: String { directory + "/confinement" }
    private var password: String { directory + "/broker.password" }
    private var port: String { directory + "/broker.port" }
    private var storeVersion: String { directory + "/store.version" }
    private var storeCluster: String { directory + "/store.cluster" }
    private var pid: String { directory + "/broker.pid" }

    func prepare() throws(BrokerError) {
        guard mkdir(directory, 0o700) == 0 || errno == EEXIST else { throw Self.failure("create", directory) }
        guard chmod(directory, 0o700) == 0 else { throw Self.failure("set the permissions of", directory) }
        // Releases up to 0.3 ran the server in this folder.
        unlink(directory + "/broker.conf")
        try remove("store")
    }

    /// The password of the loopback broker: made once, so that other local users cannot use it.
    func loginOrNew(log: FabricLog) throws(BrokerError) -> BrokerConfig.Login {
        if let known = savedLogin() { return known }
        if access(password, F_OK) == 0 {
            log(Note(.stateDamaged, "\(password) is damaged; replacing it with a new password"))
        }
        let fresh = Self.newPassword()
        try write(fresh + "\n", to: password)
        return .init(user: "quloud", password: fresh)
    }

    static func newPassword() -> String {
        let digits = Array("abcdefghijklmnopqrstuvwxyz0123456789")
        return String((0..<40).compactMap { _ in digits.randomElement() })
    }

    func savedLogin() -> BrokerConfig.Login? {
        guard let text = Self.read(password)?.split(separator: "\n").first, text.count >= 20,
            text.allSatisfy({ $0.isASCII && $0 >= " " && !"\"\\\u{7F}".contains($0) })
        else { return nil }
        return .init(user: "quloud", password: String(text))
    }

    func savedPort() -> UInt16? {
        Self.read(port).flatMap { UInt16($0.prefix { $0.isNumber }) }
    }

    func save(port number: UInt16) throws(BrokerError) {
        try write("\(number)\n", to: port)
    }

    /// Whether the server can go on with what is stored. An older server misreads what a newer one wrote, a store is of
    /// use only in its cluster, and another confinement may mean another place or user.
    /// - Parameter cluster: nil for a single server.
    func storeFits(_ version: ServerVersion, cluster: String?, _ confinement: ServerConfinement) -> Bool {
        guard let last = Self.read(storeVersion).flatMap({ ServerVersion(in: $0) }) else { return false }
        guard (version.major, version.minor) >= (last.major, last.minor) else { return false }
        let lastCluster = Self.read(storeCluster) ?? ""
        return lastCluster == cluster ?? "" && savedConfinement() == confinement
    }

    func claimStore(_ version: ServerVersion, cluster: String?, _ confinement: ServerConfinement) throws(BrokerError) {
        let wanted = [
            (storeCluster, cluster ?? ""), (self.confinement, confinement.text + "\n"), (storeVersion, "\(version)\n"),
        ]
        for (path, text) in wanted where Self.read(path) ?? "" != text { try write(text, to: path) }
    }

    func savedConfinement() -> ServerConfinement? { Self.read(confinement).map { ServerConfinement(text: $0) } }

    private func remove(_ name: String) throws(BrokerError) {
        do {
            try FileDescriptor.open(Array(directory.utf8), O_RDONLY | O_DIRECTORY).removeTree(Array(name.utf8))
        } catch {
            guard error.code == ENOENT else {
                throw BrokerError(.files, "cannot delete \(directory)/\(name): \(error)")
            }
        }
    }

    /// The last lines of the server's log, for error messages.
    func logTail() -> String {
        guard let text = Self.read(log, fromEnd: true) else { return "" }
        let lines = text.split(separator: "\n").suffix(40)
        let errors = lines.filter { $0.contains("[FTL]") || $0.contains("[ERR]") || !$0.hasPrefix("[") }
        return (errors.isEmpty ? lines.suffix(2) : errors.suffix(3)).joined(separator: " / ")
    }

    /// Opens the log for appending; one that grew large is set aside first.
    func openLog() throws(BrokerError) -> FileDescriptor {
        var facts = stat()
        if stat(log, &facts) == 0, facts.st_size > 8 << 20 { rename(log, log + ".1") }
        let descriptor = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Self.failure("open", log) }
        return FileDescriptor(descriptor)
    }

    /// What one process has logged lately. After a reboot, an earlier one may have had the same id.
    func lastLines(of id: pid_t) -> String {
        let lines = (Self.read(log, fromEnd: true) ?? "").split(separator: "\n").filter { $0.hasPrefix("[\(id)] ") }
        return lines[(lines.lastIndex { $0.hasSuffix("Starting nats-server") } ?? 0)...].joined(separator: "\n")
    }

    /// Empties a log that grew large while the server runs, and sets its last lines aside.
    func trimLog() {
        var facts = stat()
        guard stat(log, &facts) == 0, facts.st_size > 8 << 20, let tail = Self.read(log, fromEnd: true),
            (try? write(tail, to: log + ".1")) != nil
        else { return }
        truncate(log, 0)
    }

    /// For administrators; the node itself never reads it.
    func save(pid id: pid_t) {
        try? write("\(id)\n", to: pid)
    }

    func removePID() {
        unlink(pid)
    }

    /// Replaces a file as a whole, readable by its owner only.
    func write(_ text: String, to path: String) throws(BrokerError) {
        let fresh = path + ".new"
        unlink(fresh)
        do throws(Errno) {
            let file = try FileDescriptor.open(Array(fresh.utf8), O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
            try file.writeNext(Array(text.utf8))
            try file.sync()
            try file.close()
        } catch {
            throw Self.failure("write", path, error.code)
        }
        guard rename(fresh, path) == 0 else { throw Self.failure("write", path) }
    }

    static func read(_ path: String, fromEnd: Bool = false) -> String? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: 16 * 1024)
        if fromEnd { lseek(descriptor, -off_t(bytes.count), Int32(SEEK_END)) }
        let count = Glibc.read(descriptor, &bytes, bytes.count)
        return count >= 0 ? String(decoding: bytes[..<count], as: UTF8.self) : nil
    }

    private static func failure(_ what: String, _ path: String, _ code: Int32 = errno) -> BrokerError {
        BrokerError(.files, "cannot \(what) \(path): \(strerror(code).map { String(cString: $0) } ?? "")")
    }
}
