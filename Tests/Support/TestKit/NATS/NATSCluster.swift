import FoundationEssentials
import Glibc

/// Three servers that are one broker.
package struct NATSCluster: Sendable {
    package let servers: [NATSServerProcess]

    /// Returns once all three know each other, and can place streams on all of them.
    /// - Parameter extra: more lines for the configuration file of each.
    package static func start(_ binary: String, extra: String = "") async throws -> NATSCluster {
        let routes = try (0..<3).map { _ in try NATSServerProcess.freePort() }
        let monitors = try (0..<3).map { _ in try NATSServerProcess.freePort() }
        let list = routes.map { "\"nats://127.0.0.1:\($0)\"" }.joined(separator: ", ")
        var servers: [NATSServerProcess] = []
        for (number, route) in routes.enumerated() {
            servers.append(
                try await .start(
                    binary,
                    extra: """
                        server_name: broker\(number)
                        http: "127.0.0.1:\(monitors[number])"
                        cluster { name: brokers, listen: "127.0.0.1:\(route)", routes: [\(list)] }
                        \(extra)
                        """))
        }
        let deadline = ContinuousClock.now + .seconds(120)
        while !monitors.contains(where: leadsTwo) {
            guard .now < deadline else { throw NATSServerProcess.Failure(description: "the brokers stay apart") }
            try await Task.sleep(for: .milliseconds(100))
        }
        return NATSCluster(servers: servers)
    }

    package var urls: [String] {
        get async {
            var urls: [String] = []
            for server in servers { urls.append(await server.url) }
            return urls
        }
    }

    package func stop() async {
        for server in servers { await server.stop() }
    }

    /// Whether this server leads, and both others follow it.
    private static func leadsTwo(_ monitor: UInt16) -> Bool {
        struct State: Decodable {
            struct Group: Decodable {
                struct Member: Decodable { let current: Bool }
                let replicas: [Member]?
            }
            let meta_cluster: Group?
        }
        // The first brace is behind the headers.
        let body = get("/jsz", from: monitor).drop { $0 != "{" }
        let state = try? JSONDecoder().decode(State.self, from: Data(body.utf8))
        return state?.meta_cluster?.replicas?.filter(\.current).count == 2
    }

    /// The whole answer, or nothing.
    private static func get(_ path: String, from port: UInt16) -> String {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        defer { close(descriptor) }
        var address = NATSServerProcess.address(port)
        let connected = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
        guard connected else { return "" }
        let request = Array("GET \(path) HTTP/1.0\r\n\r\n".utf8)
        guard send(descriptor, request, request.count, Int32(MSG_NOSIGNAL)) == request.count else { return "" }
        var (answer, buffer): ([UInt8], [UInt8]) = ([], Array(repeating: 0, count: 4096))
        while case let count = read(descriptor, &buffer, buffer.count), count > 0 { answer += buffer[..<count] }
        return String(decoding: answer, as: UTF8.self)
    }
}
