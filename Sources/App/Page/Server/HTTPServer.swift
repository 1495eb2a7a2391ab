import CMicroHTTPD
import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// HTTP on a listening socket. Each connection has a thread of its own, which waits while the answer is made: none of Swift's pool does.
final class HTTPServer: Sendable {
    typealias Handler = @Sendable (HTTPRequest) async -> HTTPResponse

    /// What is decided before a request's body is read.
    enum Screening: Sendable {
        case refuse(HTTPResponse)
        case read(bodyMax: Int, AccessToken?)
        /// The body goes to a file in this folder.
        case spool(to: String, bodyMax: Int, AccessToken?)
    }
    /// Runs on the connection's thread.
    typealias Screen = @Sendable (HTTPRequest) -> Screening

    struct TLS: Sendable {
        /// In PEM.
        let certificate: String
        let key: String
    }

    static let bodyMax = 64 << 10
    /// For whoever does not say all that it wants to say, in seconds.
    static let patience: UInt32 = 15
    /// While an answer is made and read: holders may take their time.
    static let longPatience: UInt32 = 900

    let answer: Handler
    let screen: Screen
    /// Whether a request's head shows a login. A limited token that `screen` finds counts too.
    let isProved: @Sendable (HTTPRequest) -> Bool
    let hasTLS: Bool
    let connections = ConnectionTable()
    private let tasks = Mutex<(next: Int, running: [Int: Task<Void, Never>], isClosed: Bool)>((0, [:], false))
    // SAFETY: set once, before anybody else has this object; libmicrohttpd may be stopped from any thread.
    private nonisolated(unsafe) var daemon: OpaquePointer?
    private static let stopping = BlockingPool(label: "quloud.page.stop", width: 1)

    /// - Parameter listening: a socket that listens; closed with the server, or when it cannot start.
    init(
        _ listening: FileDescriptor, tls: TLS? = nil, isProved: @escaping @Sendable (HTTPRequest) -> Bool,
        screen: @escaping Screen, answer: @escaping Handler
    )
        throws(Failure)
    {
        (self.screen, self.answer) = (screen, answer)
        self.isProved = isProved
        hasTLS = tls != nil
        let socket = fcntl(listening.number, F_DUPFD_CLOEXEC, 0)
        daemon = socket < 0 ? nil : startLibrary(on: socket, tls)
        guard daemon != nil else {
            close(socket)
            throw Failure(
                .failed, "cannot start the web UI",
                hint: tls == nil
                    ? "see the daemon log for details" : "check that [page] tls_key_file matches tls_cert_file")
        }
    }

    /// Breaks off what is under way, and returns when nobody is served any more.
    func stop() async {
        let running = tasks.withLock { tasks in
            tasks.isClosed = true
            return Array(tasks.running.values)
        }
        for task in running { task.cancel() }
        await Self.stopping.run { [self] in
            guard let daemon else { return }
            self.daemon = nil
            MHD_stop_daemon(daemon)
        }
    }

    /// Runs `work` until it ends, or the server does.
    func begin(_ work: @escaping @Sendable () async -> Void) {
        tasks.withLock { tasks in
            let number = tasks.next
            tasks.next += 1
            let task = Task { [self] in
                await work()
                self.tasks.withLock { _ = $0.running.removeValue(forKey: number) }
            }
            // Made under the lock: it cannot end before it is noted.
            tasks.running[number] = task
            if tasks.isClosed { task.cancel() }
        }
    }
}
