import CNATS
import Glibc
import QuloudSystem

/// Asks a broker's port who is there. libnats says only "no server" for half a dozen reasons; this tells them apart.
/// Blocks: call it from a queue of its own.
enum InfoProbe {
    private static let lineBytesMax = 64 * 1024
    private static let diagnosisTimeout: Duration = .seconds(2)
    private static let noGreeting = "timed out waiting for its greeting"

    /// - Returns: the server's greeting, which is sent before TLS and before any credentials.
    /// - Throws: `unknownHost`, `connectionRefused`, `unreachable`, `notNATS`.
    static func greet(_ address: BrokerAddress, timeout: Duration) throws(NATSError) -> NATSServerInfo {
        try greet(address, timeout) { info, _ in info }
    }

    /// - Returns: the certificate of the authority that the server shows, in PEM. Whether it is the right one, somebody else has to find out.
    /// - Throws: the same, and `tlsNotOffered`, `tlsFailed`.
    static func authority(_ address: BrokerAddress, timeout: Duration) throws(NATSError) -> [UInt8] {
        try greet(address, timeout) { info, descriptor throws(NATSError) in
            guard info.tlsRequired || info.tlsAvailable else {
                throw NATSError(.tlsNotOffered, "connect to", address.description)
            }
            guard let pem = shownAuthority(descriptor, timeout) else {
                throw NATSError(.tlsFailed, "connect to", address.description)
            }
            return pem
        }
    }

    /// The error line with which the server turns a connection away right after its greeting, if it does.
    static func refusal(_ address: BrokerAddress) -> String? {
        try? greet(address, diagnosisTimeout) { (_: NATSServerInfo, descriptor: Int32) throws(NATSError) -> String in
            let line = try readLine(descriptor, beginning: "-ERR ", .now + .milliseconds(300), address)
            return String(decoding: line, as: UTF8.self)
        }
    }

    /// `tlsFirst` if the server did not greet because it waits for a TLS handshake; otherwise `error`.
    static func diagnosed(_ error: NATSError, at url: String) -> NATSError {
        guard error.kind == .notNATS || error.detail == noGreeting, let address = try? BrokerAddress(url),
            let targets = try? resolve(address)
        else { return error }
        for target in targets {
            guard let socket = try? dial(target, address, .now + diagnosisTimeout) else { continue }
            defer { withExtendedLifetime(socket) {} }
            guard shownAuthority(socket.number, diagnosisTimeout) != nil else { return error }
            return NATSError(.tlsFirst, "connect to", address.description)
        }
        return error
    }

    private static func shownAuthority(_ descriptor: Int32, _ timeout: Duration) -> [UInt8]? {
        var limit = timeval(tv_sec: max(1, Int(timeout.components.seconds)), tv_usec: 0)
        let size = socklen_t(MemoryLayout<timeval>.size)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, size)
        setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &limit, size)
        _ = fcntl(descriptor, F_SETFL, fcntl(descriptor, F_GETFL) & ~O_NONBLOCK)
        var pem = [CChar](repeating: 0, count: 16 << 10)
        let count = quloud_shown_authority(descriptor, &pem, Int32(pem.count))
        return count > 0 ? pem.prefix(Int(count)).map(UInt8.init(bitPattern:)) : nil
    }

    private static func greet<Value>(
        _ address: BrokerAddress, _ timeout: Duration, _ then: (NATSServerInfo, Int32) throws(NATSError) -> Value
    ) throws(NATSError) -> Value {
        var failure = NATSError(.unreachable, "connect to", address.description)
        for target in try resolve(address) {
            do throws(NATSError) {
                return try greet(target, address, timeout, then)
            } catch {
                failure = error
            }
        }
        throw failure
    }

    private static func resolve(_ address: BrokerAddress) throws(NATSError) -> [SocketAddress] {
        do { return try SocketAddress.resolve(address.host, port: address.port) } catch {
            throw NATSError(.unknownHost, "connect to", address.description, detail: error.reason)
        }
    }

    private static func greet<Value>(
        _ target: SocketAddress, _ address: BrokerAddress, _ timeout: Duration,
        _ then: (NATSServerInfo, Int32) throws(NATSError) -> Value
    ) throws(NATSError) -> Value {
        let deadline = ContinuousClock.Instant.now + timeout
        let socket = try dial(target, address, deadline)
        defer { withExtendedLifetime(socket) {} }
        let line = try readLine(socket.number, beginning: "INFO ", deadline, address)
        guard let info = NATSServerInfo(line: line) else {
            throw NATSError(.notNATS, "connect to", address.description)
        }
        return try then(info, socket.number)
    }

    /// A connected socket.
    private static func dial(
        _ target: SocketAddress, _ address: BrokerAddress, _ deadline: ContinuousClock.Instant
    ) throws(NATSError) -> FileDescriptor {
        let socket: FileDescriptor
        do { socket = try FileDescriptor.streamSocket(for: target, isBlocking: false) } catch {
            throw failure(error.code, address)
        }
        var code: Int32 = target.call { connect(socket.number, $0, $1) == 0 ? 0 : errno }
        if code == EINPROGRESS {
            try wait(socket.number, POLLOUT, deadline, address)
            var length = socklen_t(MemoryLayout<Int32>.size)
            getsockopt(socket.number, SOL_SOCKET, SO_ERROR, &code, &length)
        }
        guard code == 0 else { throw failure(code, address) }
        return socket
    }

    /// Leaves what follows the line in the socket.
    private static func readLine(
        _ descriptor: Int32, beginning: String, _ deadline: ContinuousClock.Instant, _ address: BrokerAddress
    ) throws(NATSError) -> [UInt8] {
        var line: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while line.count < lineBytesMax {
            try wait(descriptor, POLLIN, deadline, address)
            let seen = recv(descriptor, &buffer, buffer.count, Int32(MSG_PEEK))
            if seen < 0, errno == EINTR || errno == EAGAIN { continue }
            guard seen > 0 else { throw seen < 0 ? failure(errno, address) : notNATS(address) }
            let wanted = buffer[..<seen].firstIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? seen
            let count = recv(descriptor, &buffer, wanted, 0)
            guard count >= 0 else { throw failure(errno, address) }
            line += buffer[..<count]
            if line.last == UInt8(ascii: "\n") { return Array(line.dropLast()) }
            guard zip(line, beginning.utf8).allSatisfy({ $0.0 == $0.1 }) else { throw notNATS(address) }
        }
        throw notNATS(address)
    }

    private static func wait(
        _ descriptor: Int32, _ events: Int32, _ deadline: ContinuousClock.Instant, _ address: BrokerAddress
    ) throws(NATSError) {
        while true {
            let left = deadline - .now
            guard left > .zero else {
                let detail = events == POLLIN ? noGreeting : "timed out"
                throw NATSError(.unreachable, "connect to", address.description, detail: detail)
            }
            var item = pollfd(fd: descriptor, events: Int16(truncatingIfNeeded: events), revents: 0)
            let count = poll(&item, 1, Int32(clamping: left.milliseconds))
            if count > 0 { return }
            guard count == 0 || errno == EINTR else { throw failure(errno, address) }
        }
    }

    private static func notNATS(_ address: BrokerAddress) -> NATSError {
        NATSError(.notNATS, "connect to", address.description)
    }

    private static func failure(_ code: Int32, _ address: BrokerAddress) -> NATSError {
        let kind: NATSError.Kind = code == ECONNREFUSED ? .connectionRefused : .unreachable
        let why = strerror(code).map { String(cString: $0) } ?? ""
        return NATSError(kind, "connect to", address.description, detail: kind == .connectionRefused ? "" : why)
    }
}
