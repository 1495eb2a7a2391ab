import CMicroHTTPD
import Glibc
import Synchronization

/// How libmicrohttpd is started, and calls back.
extension HTTPServer {
    private typealias Begin =
        @convention(c) (UnsafeMutableRawPointer?, UnsafePointer<CChar>?, OpaquePointer?) ->
        UnsafeMutableRawPointer?

    private static let headMax = 32 << 10
    private static let lookup = Mutex(())
    private static let foundSocket = Atomic<Int32>(-1)

    /// The server's threads end before `stop` returns, and whoever starts one stops it.
    func startLibrary(on listening: Int32, _ tls: TLS?) -> OpaquePointer? {
        var flags = [MHD_USE_THREAD_PER_CONNECTION, MHD_USE_INTERNAL_POLLING_THREAD, MHD_USE_POLL, MHD_USE_ITC]
        var options = callbacks
        options.append(Self.option(.LISTEN_SOCKET, Int(listening)))
        // A connection that has had to make room counts until its thread has ended.
        options.append(Self.option(.CONNECTION_LIMIT, 2 * ConnectionTable.countMax))
        options.append(Self.option(.CONNECTION_TIMEOUT, Int(Self.patience)))
        options.append(Self.option(.CONNECTION_MEMORY_LIMIT, Self.headMax))
        let priorities = "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"
        let settings: [String] = tls.map { [$0.certificate, $0.key, priorities] } ?? []
        let texts = settings.map { strdup($0) }
        defer { for text in texts { free(text) } }
        for (name, text) in zip([MHD_OPTION.HTTPS_MEM_CERT, .HTTPS_MEM_KEY, .HTTPS_PRIORITIES], texts) {
            options.append(Self.option(name, 0, text))
        }
        options.append(Self.option(.END, 0))
        if tls != nil { flags.append(MHD_USE_TLS) }
        // The kernel hands over a connection once its first bytes are there, so that `PlainRequest` can look at them.
        var seconds: Int32 = tls == nil ? 0 : 3
        setsockopt(listening, Int32(IPPROTO_TCP), TCP_DEFER_ACCEPT, &seconds, socklen_t(MemoryLayout<Int32>.size))
        let handle: MHD_AccessHandlerCallback = { _, connection, _, method, _, body, size, exchange in
            Exchange.handle(exchange, connection, method, body, size)
        }
        return options.withUnsafeBytes { list in
            withVaList([MHD_OPTION.ARRAY.rawValue, UInt(bitPattern: list.baseAddress), MHD_OPTION.END.rawValue]) {
                MHD_start_daemon_va(flags.reduce(0) { $0 | $1.rawValue }, 0, nil, nil, handle, nil, $0)
            }
        }
    }

    private var callbacks: [MHD_OptionItem] {
        let begin: Begin = { server, target, _ in Exchange.begin(server, target) }
        let completed: MHD_RequestCompletedCallback = { _, connection, exchange, _ in Exchange.end(exchange, connection)
        }
        let notify: MHD_NotifyConnectionCallback = { server, connection, _, code in
            guard let server, let connection else { return }
            Unmanaged<HTTPServer>.fromOpaque(server).takeUnretainedValue().note(code, of: connection)
        }
        let context = Unmanaged.passUnretained(self).toOpaque()
        return [
            Self.option(.URI_LOG_CALLBACK, unsafeBitCast(begin, to: Int.self), context),
            Self.option(.NOTIFY_COMPLETED, unsafeBitCast(completed, to: Int.self), context),
            Self.option(.NOTIFY_CONNECTION, unsafeBitCast(notify, to: Int.self), context),
        ]
    }

    private func note(_ code: MHD_ConnectionNotificationCode, of connection: OpaquePointer) {
        guard code == .CONNECTION_NOTIFY_STARTED else { return connections.remove(connection) }
        let socket = Self.socket(of: connection)
        connections.add(connection, socket: socket)
        if hasTLS { PlainRequest.redirect(on: socket) }
    }

    /// Swift cannot call `MHD_get_connection_info`, and the shim tells the socket to a function without a context.
    private static func socket(of connection: OpaquePointer) -> Int32 {
        let keep: @convention(c) (Int32) -> Void = { HTTPServer.foundSocket.store($0, ordering: .relaxed) }
        return lookup.withLock { _ in
            quloud_http_connected(
                unsafeBitCast(keep, to: UnsafeMutableRawPointer.self), connection, nil, .CONNECTION_NOTIFY_STARTED)
            return foundSocket.exchange(-1, ordering: .relaxed)
        }
    }

    private static func option(_ name: MHD_OPTION, _ value: Int, _ pointer: UnsafeMutableRawPointer? = nil)
        -> MHD_OptionItem
    {
        MHD_OptionItem(option: name, value: value, ptr_value: pointer)
    }
}
