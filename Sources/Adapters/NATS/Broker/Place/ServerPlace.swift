import Glibc
import QuloudSystem

/// Where a nats-server runs. It faces the network, so it gets a folder of its own with a copy of what it needs, and no
/// access to the node's keys, sockets or sources.
protocol ServerPlace: Sendable {
    /// Waits until the last server that ran there has ended.
    func open() async throws(BrokerError) -> ServerConfinement
    func put(_ file: ServerFile, _ content: [UInt8]) async throws(BrokerError)
    func start(_ launch: ServerLaunch) async throws(BrokerError) -> any ServerProcess
    func hasStore() async -> Bool
    func removeStore() async throws(BrokerError)
    /// Deletes the files that were put there. The store stays.
    func close() async
}

/// The files that a server reads, by their names in its working directory.
enum ServerFile: String, CaseIterable, Sendable {
    case configuration = "broker.conf"
    case certificate = "certificate.pem"
    case key = "certificate.key"
    case routeCertificate = "route.pem"
    case routeKey = "route.key"
    case routeAuthority = "route-ca.pem"
}

struct ServerLaunch: Sendable {
    let path: String
    /// The file at `path`, which the place may be unable to reach.
    let program: FileDescriptor
    let environment: [String]
    let output: FileDescriptor
    let bindsLowPorts: Bool
}

protocol ServerProcess: Sendable {
    var id: pid_t { get }
    /// nil while it runs.
    var exit: ChildProcess.Exit? { get }
    func wait() async -> ChildProcess.Exit
    func signal(_ number: Int32)
}

extension ChildProcess: ServerProcess {}
