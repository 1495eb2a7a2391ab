import Glibc
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudPage
import QuloudReachability
import QuloudRuntime
import QuloudServices
import QuloudSystem
import Synchronization

/// The page of a running node, wired: where it listens, and who is let in.
final class PageHost: Sendable {
    private struct Place {
        let address: String
        let listening: FileDescriptor
        let port: UInt16
    }

    private let configuration: Configuration.Page
    private let access: Access
    private let administration: (any Administration)?
    private let directory: DataDirectory
    private let logger: Logger
    private let tokens: TokenFile
    /// The last attempt had the same settings.
    private let isRetry: Bool
    private let listener: Result<Place, Failure>?
    private var place: Place? { try? listener?.get() }
    private let socket: (path: String, listening: FileDescriptor)?
    private let server = Mutex<PageServer?>(nil)
    /// Of the node's own certificate.
    private let fingerprint = Mutex<String?>(nil)

    /// - Parameters:
    ///   - access: outlives the node's configuration, so that nobody is shut out by a reload.
    ///   - last: what served the page until then. Its port is never free in between: another user of the machine would take it, and get
    ///     from open pages the keys that they send.
    init(
        _ configuration: Configuration.Page, in directory: DataDirectory, access: Access,
        administration: (any Administration)? = nil, hasSocket: Bool = true, after last: PageHost? = nil, logger: Logger
    ) async {
        (self.configuration, self.access, self.logger) = (configuration, access, logger)
        (self.administration, self.directory, tokens) = (administration, directory, TokenFile(directory))
        isRetry = last?.configuration == configuration
        let kept = configuration.enabled && last?.configuration.listen == configuration.listen ? last?.place : nil
        // The same port at another address is only free once the old socket is.
        if kept == nil { try? last?.place?.listening.close() }
        let reused = kept.flatMap { Self.place($0.listening, $0.port, configuration) }
        listener = configuration.enabled ? reused.map { .success($0) } ?? Self.place(configuration, logger) : nil
        let port = try? listener?.get().port
        let wanted = HostAndPort(configuration.listen, allowingPortZero: true)?.port
        // Another program may listen where open pages send their keys.
        if kept == nil, last?.place != nil || configuration.enabled && port != wanted {
            do { try await access.endAll() } catch {
                logger.tell(.pageFailed, "cannot end the web UI's sessions", [.error: .string("\(error)")])
            }
        }
        guard configuration.enabled, hasSocket else {
            socket = nil
            return
        }
        let path = directory.pageSocket
        do {
            socket = (path, FileDescriptor(try ControlSocket.listen(at: path, waitingMax: 16)))
        } catch {
            socket = nil
            logger.tell(
                .pageFailed, "cannot create the web UI's socket \(path)",
                [.address: .string(path), .error: .string("\(error)")])
        }
    }

    /// Lets somebody in; nil where no page is served.
    func invite(goodFor span: Duration = Access.codeGoodFor) -> (@Sendable () -> PageInvitation)? {
        guard place != nil || socket != nil else { return nil }
        return { [self] in
            var invitation = PageInvitation(
                address: place?.address, socket: socket?.path, code: access.newCode(goodFor: span), goodFor: span)
            invitation.fingerprint = fingerprint.withLock { $0 }
            invitation.isInContainer = Container.isHere ? true : nil
            return invitation
        }
    }

    /// Begins to answer, with what the node says.
    /// - Parameters:
    ///   - isClosed: shows strangers nothing, even on loopback.
    ///   - host: what the page calls this machine.
    func serve(
        _ node: any OperationRunner, jobs: PageJobs? = nil, firstRun: (any FirstRun)? = nil, isClosed: Bool = false,
        as host: @escaping @Sendable () -> String
    ) throws {
        do {
            _ = try listener?.get()
            var service = PageService(
                node, access: access, time: SystemTime(), version: ProgramVersion.text, host: host, jobs: jobs,
                administration: administration, firstRun: firstRun, token: try token(),
                tokens: { [tokens] in try tokens.read() })
            service.uploadFolder = directory.copies
            let server = PageServer(service)
            self.server.withLock { $0 = server }
            if let socket {
                try server.listen(on: socket.listening, at: PageService.Door(RequestRule(hosts: configuration.hosts)))
            }
            if let place {
                let hosts = configuration.hosts + (configuration.hasOwnCertificate ? OwnCertificate.names : [])
                var rule = RequestRule(hosts: hosts, allowsNumbers: configuration.isOpenToOthers)
                rule.allowsAnyName = firstRun != nil && configuration.usesTLS
                try server.listen(
                    on: place.listening, at: PageService.Door(rule, isClosed: isClosed || configuration.isOpenToOthers),
                    certificate: try certificate())
                logger.tell(.pageServed, "serving the web UI at \(place.address)", [.address: .string(place.address)])
            }
        } catch {
            if !isRetry { logger.tell(.pageFailed, "cannot start the web UI", because: error) }
            throw error
        }
    }

    func stop() async {
        let server = server.withLock { $0.take() }
        await server?.stop()
        if let socket { unlink(socket.path) }
    }

    // MARK: Where

    /// Where the configuration says; where another program is there already, on another port of this machine.
    private static func place(_ configuration: Configuration.Page, _ logger: Logger) -> Result<Place, Failure>? {
        guard let wanted = HostAndPort(configuration.listen, allowingPortZero: true) else { return nil }
        do {
            return .success(try open(wanted, configuration))
        } catch {
            let mayMove = error.code == EADDRINUSE && wanted.isLoopback
            if mayMove, let other = HostAndPort("\(wanted.bracketedHost):0", allowingPortZero: true),
                let place = try? open(other, configuration)
            {
                logger.tell(
                    .pageMoved, "port \(wanted.port) is in use; the web UI uses \(place.address) instead",
                    [.address: .string(place.address)])
                return .success(place)
            }
            return .failure(
                Failure(
                    .failed, "cannot listen on \(configuration.listen): \(error.message)",
                    hint: "set [page] listen to an address of this machine and a free port, 1024 or above"))
        }
    }

    private static func open(_ wanted: HostAndPort, _ configuration: Configuration.Page) throws(Errno) -> Place {
        let (listening, port) = try ListeningSocket.network(wanted)
        return place(listening, port, wanted, configuration)
    }

    /// A socket that was there already. The server that had it may have told it to listen no more.
    private static func place(
        _ listening: FileDescriptor, _ port: UInt16, _ configuration: Configuration.Page
    ) -> Place? {
        guard let wanted = HostAndPort(configuration.listen, allowingPortZero: true),
            listen(listening.number, ListeningSocket.waitingMax) == 0
        else { return nil }
        return place(listening, port, wanted, configuration)
    }

    private static func place(
        _ listening: FileDescriptor, _ port: UInt16, _ wanted: HostAndPort, _ configuration: Configuration.Page
    ) -> Place {
        let isAny = wanted.host == "0.0.0.0" || wanted.host == "::"
        // With the node's own certificate, the names are those of proxies, which listen on other ports.
        let named = configuration.hasOwnCertificate ? nil : configuration.hosts.first
        let host = named ?? (isAny ? NetworkAddress.own ?? HostName.current : wanted.bracketedHost)
        let scheme = configuration.usesTLS ? "https" : "http"
        return Place(
            address: "\(scheme)://\(configuration.isOpenToOthers ? host : wanted.bracketedHost):\(port)/",
            listening: listening, port: port)
    }

    // MARK: Secrets

    private func certificate() throws -> (chain: String, key: String)? {
        if configuration.hasOwnCertificate {
            let own = try OwnCertificate(in: directory, hosts: configuration.hosts)
            fingerprint.withLock { $0 = Certificates.fingerprint(pem: own.chain)?.hex }
            return (String(decoding: own.chain, as: UTF8.self), String(decoding: own.key, as: UTF8.self))
        }
        guard !configuration.tlsCertificateFile.isEmpty else { return nil }
        let chain = try BoundedFile.read(configuration.tlsCertificateFile, sizeMax: 1 << 20)
        let key = try BoundedFile.readSecret(configuration.tlsKeyFile)
        return (String(decoding: chain, as: UTF8.self), String(decoding: key, as: UTF8.self))
    }

    private func token() throws -> Bytes32? {
        guard !configuration.tokenFile.isEmpty else { return nil }
        let token = TextFile.secret(try BoundedFile.readSecret(configuration.tokenFile))
        guard token.utf8.count >= 32 else {
            throw Failure(
                .usage, "the token in \(configuration.tokenFile) is shorter than 32 characters",
                hint: "generate a new one with `openssl rand -hex 32 > \(Wording.argument(configuration.tokenFile))`")
        }
        return SHA256.hash(Array(token.utf8))
    }
}
