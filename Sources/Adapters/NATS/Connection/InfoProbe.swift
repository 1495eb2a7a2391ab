import CNATS
import Glibc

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
            guard let descriptor = try? dial(target, address, .now + diagnosisTimeout) else { continue }
            defer { close(descriptor) }
            guard shownAuthority(descriptor, diagnosisTimeout) != nil else { return error }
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

    private struct Target {
        var storage: sockaddr_storage
        var length: socklen_t
    }

    private static func resolve(_ address: BrokerAddress) throws(NATSError) -> [Target] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(address.host, String(address.port), &hints, &list)
        guard code == 0, let first = list else {
            let why = gai_strerror(code).map { String(cString: $0) } ?? ""
            throw NATSError(.unknownHost, "connect to", address.description, detail: why)
        }
        defer { freeaddrinfo(first) }
        var targets: [Target] = []
        var next: UnsafeMutablePointer<addrinfo>? = first
        while let entry = next {
            var target = Target(storage: sockaddr_storage(), length: entry.pointee.ai_addrlen)
            if let source = entry.pointee.ai_addr, Int(target.length) <= MemoryLayout<sockaddr_storage>.size {
                memcpy(&target.storage, source, Int(target.length))
                targets.append(target)
            }
            next = entry.pointee.ai_next
        }
        return targets
    }

    private static func greet<Value>(
        _ target: Target, _ address: BrokerAddress, _ timeout: Duration,
        _ then: (NATSServerInfo, Int32) throws(NATSError) -> Value
    ) throws(NATSError) -> Value {
        let deadline = ContinuousClock.Instant.now + timeout
        let descriptor = try dial(target, address, deadline)
        defer { close(descriptor) }
        let line = try readLine(descriptor, beginning: "INFO ", deadline, address)
        guard let info = NATSServerInfo(line: line) else {
            throw NATSError(.notNATS, "connect to", address.description)
        }
        return try then(info, descriptor)
    }

    /// A connected socket, which the caller closes.
    private static func dial(
        _ target: Target, _ address: BrokerAddress, _ deadline: ContinuousClock.Instant
    ) throws(NATSError) -> Int32 {
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        let descriptor = socket(Int32(target.storage.ss_family), kind, 0)
        guard descriptor >= 0 else { throw failure(errno, address) }
        var storage = target.storage
        let result = withUnsafePointer(to: &storage) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { connect(descriptor, $0, target.length) }
        }
        guard result != 0 else { return descriptor }
        do throws(NATSError) {
            guard errno == EINPROGRESS else { throw failure(errno, address) }
            try wait(descriptor, POLLOUT, deadline, address)
            var code: Int32 = 0
            var length = socklen_t(MemoryLayout<Int32>.size)
            getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length)
            guard code == 0 else { throw failure(code, address) }
            return descriptor
        } catch {
            close(descriptor)
            throw error
        }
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
