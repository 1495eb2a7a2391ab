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
    private static let connectionsMax: UInt32 = 64
    /// For whoever does not say all that it wants to say, in seconds.
    static let patience: UInt32 = 15
    /// While an answer is made and read: holders may take their time.
    static let longPatience: UInt32 = 900
    private static let headMax = 32 << 10

    let answer: Handler
    let screen: Screen
    private let tasks = Mutex<(next: Int, running: [Int: Task<Void, Never>], isClosed: Bool)>((0, [:], false))
    // SAFETY: set once, before anybody else has this object; libmicrohttpd may be stopped from any thread.
    private nonisolated(unsafe) var daemon: OpaquePointer?
    private static let stopping = BlockingPool(label: "quloud.page.stop", width: 1)

    /// - Parameter listening: a socket that listens; closed with the server, or when it cannot start.
    init(_ listening: FileDescriptor, tls: TLS? = nil, screen: @escaping Screen, answer: @escaping Handler)
        throws(Failure)
    {
        (self.screen, self.answer) = (screen, answer)
        var http = quloud_http()
        (http.connections, http.patience, http.memory) = (Self.connectionsMax, Self.patience, Self.headMax)
        // The server's threads end before `stop` returns, and whoever starts one stops it.
        http.context = Unmanaged.passUnretained(self).toOpaque()
        http.begin = { server, target, _ in Exchange.begin(server, target) }
        http.handle = { _, connection, _, method, _, body, size, exchange in
            Exchange.handle(exchange, connection, method, body, size)
        }
        http.completed = { _, connection, exchange, _ in Exchange.end(exchange, connection) }
        http.greet = { PlainRequest.redirect(on: $0) }
        http.listening = dup(listening.number)
        _ = fcntl(http.listening, F_SETFD, FD_CLOEXEC)
        daemon = Self.start(&http, tls)
        guard daemon != nil else {
            close(http.listening)
            throw Failure(
                .failed, "cannot start the web UI",
                hint: tls == nil
                    ? "see the daemon log for details" : "check that [page] tls_key_file matches tls_cert_file")
        }
    }

    private static func start(_ http: inout quloud_http, _ tls: TLS?) -> OpaquePointer? {
        guard let tls else { return quloud_http_start(&http) }
        return tls.certificate.withCString { certificate in
            tls.key.withCString { key in
                (http.certificate, http.key) = (certificate, key)
                return quloud_http_start(&http)
            }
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
