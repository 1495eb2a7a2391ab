import CMicroHTTPD

/// How libmicrohttpd is started, and calls back.
extension HTTPServer {
    /// A browser also sends the cookies of every other program on this host, whatever its port. libmicrohttpd keeps
    /// them twice, so this admits about 250 KB of them. It is the memory of each connection.
    private static let headMax = 512 << 10

    /// The server's threads end before `stop` returns, which the caller must call.
    func startLibrary(on listening: Int32, _ tls: TLS?) -> OpaquePointer? {
        var http = quloud_http()
        http.listening = listening
        // A connection that has had to make room counts until its thread has ended.
        http.connections = UInt32(2 * ConnectionTable.countMax)
        http.patience = Self.patience
        http.memory = Self.headMax
        http.context = Unmanaged.passUnretained(self).toOpaque()
        http.begin = { server, target, _ in Exchange.begin(server, target) }
        http.handle = { _, connection, _, method, _, body, size, exchange in
            Exchange.handle(exchange, connection, method, body, size)
        }
        http.completed = { _, connection, exchange, _ in Exchange.end(exchange, connection) }
        http.notify = { server, connection, _, code in
            guard let server, let connection else { return }
            Unmanaged<HTTPServer>.fromOpaque(server).takeUnretainedValue().note(code, of: connection)
        }
        guard let tls else { return quloud_http_start(&http) }
        return tls.certificate.withCString { certificate in
            tls.key.withCString { key in
                (http.certificate, http.key) = (certificate, key)
                return quloud_http_start(&http)
            }
        }
    }

    private func note(_ code: MHD_ConnectionNotificationCode, of connection: OpaquePointer) {
        guard code == .CONNECTION_NOTIFY_STARTED else { return connections.remove(connection) }
        let socket = quloud_http_socket(connection)
        connections.add(connection, socket: socket)
        if hasTLS { PlainRequest.redirect(on: socket) }
    }
}
