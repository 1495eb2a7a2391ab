import QuloudCore
import QuloudSystem
import Synchronization

/// The page on whatever sockets it is given.
package final class PageServer: Sendable {
    private let service: PageService
    private let servers = Mutex<[HTTPServer]>([])

    package init(_ service: PageService) { self.service = service }

    /// - Parameters:
    ///   - listening: a socket that listens.
    ///   - certificate: in PEM, with its key; nil for plain HTTP.
    package func listen(
        on listening: FileDescriptor, at door: PageService.Door, certificate: (chain: String, key: String)? = nil
    ) throws(Failure) {
        let tls = certificate.map { HTTPServer.TLS(certificate: $0.chain, key: $0.key) }
        let server = try HTTPServer(listening, tls: tls, isProved: service.showsLogin) { [service] in
            // `answer` refuses what the door does not let through.
            door.rule.complaint(about: $0) == nil ? service.screen($0) : .read(bodyMax: HTTPServer.bodyMax, nil)
        } answer: { [service] in
            await service.answer($0, at: door)
        }
        servers.withLock { $0.append(server) }
    }

    /// Returns when nobody is served any more.
    package func stop() async {
        let all = servers.withLock { servers in
            defer { servers = [] }
            return servers
        }
        for server in all { await server.stop() }
        await service.overlook.stop()
    }
}
