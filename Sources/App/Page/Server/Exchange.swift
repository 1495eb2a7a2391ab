import CMicroHTTPD
import Dispatch
import QuloudCore
import Synchronization

/// One request on its way through libmicrohttpd, which calls in from the connection's thread: never from two at once.
final class Exchange {
    private let server: HTTPServer
    private let target: String
    private var hasBegun = false
    private var body: [UInt8] = []
    private var received = 0
    /// In place of `body`.
    private var file: Result<BodyFile, any Error>?
    private var bodyMax = HTTPServer.bodyMax
    private var token: AccessToken?

    private init(_ server: HTTPServer, _ target: String) { (self.server, self.target) = (server, target) }

    static func begin(_ server: UnsafeMutableRawPointer?, _ target: UnsafePointer<CChar>?) -> UnsafeMutableRawPointer? {
        guard let server, let target else { return nil }
        let owner = Unmanaged<HTTPServer>.fromOpaque(server).takeUnretainedValue()
        return Unmanaged.passRetained(Exchange(owner, String(cString: target))).toOpaque()
    }

    static func end(_ exchange: UnsafeMutablePointer<UnsafeMutableRawPointer?>?, _ connection: OpaquePointer?) {
        guard let pointer = exchange?.pointee else { return }
        exchange?.pointee = nil
        Unmanaged<Exchange>.fromOpaque(pointer).release()
        quloud_http_wait(connection, HTTPServer.patience)
    }

    static func handle(
        _ exchange: UnsafeMutablePointer<UnsafeMutableRawPointer?>?, _ connection: OpaquePointer?,
        _ method: UnsafePointer<CChar>?, _ part: UnsafePointer<CChar>?, _ size: UnsafeMutablePointer<Int>?
    ) -> MHD_Result {
        guard let pointer = exchange?.pointee, let connection, let method, let size else { return .NO }
        return Unmanaged<Exchange>.fromOpaque(pointer).takeUnretainedValue()
            .take(connection, String(cString: method), UnsafeRawBufferPointer(start: part, count: size.pointee), size)
    }

    private func take(
        _ connection: OpaquePointer, _ method: String, _ part: UnsafeRawBufferPointer, _ size: UnsafeMutablePointer<Int>
    ) -> MHD_Result {
        guard hasBegun else {
            hasBegun = true
            return screen(method, on: connection).map { send($0, to: connection) } ?? .YES
        }
        guard part.isEmpty else {
            // Of a body that did not say how long it is.
            guard received + part.count <= bodyMax else { return .NO }
            keep(part)
            size.pointee = 0
            return .YES
        }
        guard let known = HTTPRequest.Method(rawValue: method),
            var request = HTTPRequest(known, target, headers: Self.headers(of: connection), body: body)
        else { return send(Self.notUnderstood, to: connection) }
        request.token = token
        do { request.file = try file.take()?.get() } catch { return send(Self.unkept(error), to: connection) }
        quloud_http_wait(connection, HTTPServer.longPatience)
        return send(wait(for: request), to: connection)
    }

    /// Prepares for the body, or returns the refusal.
    private func screen(_ method: String, on connection: OpaquePointer) -> HTTPResponse? {
        let headers = Self.headers(of: connection)
        let head = HTTPRequest.Method(rawValue: method).flatMap { HTTPRequest($0, target, headers: headers) }
        defer { server.connections.note(connection, isProved: token != nil || head.map(server.isProved) == true) }
        var folder: String?
        switch head.map(server.screen) {
        case .refuse(let response): return response
        case .read(let most, let found): (bodyMax, token) = (most, found)
        case .spool(let place, let most, let found): (folder, bodyMax, token) = (place, most, found)
        case nil: break
        }
        let length = headers["content-length"].map { Int($0) ?? .max } ?? 0
        guard length <= bodyMax else { return tooLarge }
        guard let folder else { return nil }
        do { file = .success(try BodyFile(in: folder, size: max(length, 0))) } catch { return Self.unkept(error) }
        return nil
    }

    private func keep(_ part: UnsafeRawBufferPointer) {
        switch file {
        case nil: body += part
        case .success(let open): do { try open.write(Array(part), at: received) } catch { file = .failure(error) }
        // libmicrohttpd can answer only once the body has ended.
        case .failure: break
        }
        received += part.count
    }

    private static func unkept(_ error: any Error) -> HTTPResponse {
        .failure(
            507,
            Failure(
                .failed, "the node cannot keep the upload: \(Failure(explaining: error).message)",
                hint: "it needs the owner role, and twice the upload's size free in its data directory"))
    }

    private var tooLarge: HTTPResponse {
        .failure(
            413, Failure(.usage, "the request body is too large", hint: "send at most \(Wording.bytes(bodyMax)) here"))
    }
    private static let notUnderstood = HTTPResponse.failure(
        400, Failure(.usage, "malformed request or unsupported method"))

    private static func headers(of connection: OpaquePointer) -> [String: String] {
        var headers: [String: String] = [:]
        withUnsafeMutablePointer(to: &headers) { pointer in
            _ = MHD_get_connection_values(
                connection, .HEADER_KIND,
                { context, _, name, value in
                    guard let context, let name else { return .NO }
                    let headers = context.assumingMemoryBound(to: [String: String].self)
                    let (key, text) = (String(cString: name).lowercased(), value.map { String(cString: $0) } ?? "")
                    headers.pointee[key] = headers.pointee[key].map { "\($0), \(text)" } ?? text
                    return .YES
                }, pointer)
        }
        return headers
    }

    /// Holds this thread, which is the connection's own.
    private func wait(for request: HTTPRequest) -> HTTPResponse {
        let answer = Answer()
        server.begin { [server] in answer.fulfil(await server.answer(request)) }
        return answer.wait()
    }

    // MARK: Answering

    private func send(_ response: HTTPResponse, to connection: OpaquePointer) -> MHD_Result {
        guard let raw = make(response.body) else { return .NO }
        defer { MHD_destroy_response(raw) }
        for (name, value) in response.headers { MHD_add_response_header(raw, name, value) }
        return MHD_queue_response(connection, UInt32(response.status), raw)
    }

    private func make(_ body: HTTPResponse.Body) -> OpaquePointer? {
        switch body {
        case .bytes(let bytes):
            var bytes = bytes
            return bytes.withUnsafeMutableBytes {
                MHD_create_response_from_buffer($0.count, $0.baseAddress, .RESPMEM_MUST_COPY)
            }
        case .stream(let size, let write):
            let stream = ContentStream()
            server.begin {
                do {
                    try await write(stream)
                    stream.finish(isWhole: true)
                } catch {
                    stream.finish(isWhole: false)
                }
            }
            return MHD_create_response_from_callback(
                size.map(UInt64.init) ?? .max, 64 << 10,
                { context, _, buffer, count in
                    guard let context, let buffer else { return -2 }
                    let stream = Unmanaged<ContentStream>.fromOpaque(context).takeUnretainedValue()
                    switch stream.read(into: UnsafeMutableRawBufferPointer(start: buffer, count: count)) {
                    case .bytes(let count): return count
                    case .end: return -1
                    case .broken: return -2
                    }
                }, Unmanaged.passRetained(stream).toOpaque(),
                { context in
                    guard let context else { return }
                    Unmanaged<ContentStream>.fromOpaque(context).takeRetainedValue().close()
                })
        }
    }
}

/// What a thread waits for while a task makes it.
private final class Answer: Sendable {
    private let response = Mutex<HTTPResponse?>(nil)
    private let isThere = DispatchSemaphore(value: 0)

    func fulfil(_ response: HTTPResponse) {
        self.response.withLock { $0 = response }
        isThere.signal()
    }

    func wait() -> HTTPResponse {
        isThere.wait()
        return response.withLock { $0 } ?? .failure(500, Failure(.failed, "internal error: no response was produced"))
    }
}
