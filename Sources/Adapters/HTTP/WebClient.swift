import CCurl
import QuloudSystem
import Synchronization

/// Sends requests by libcurl, one after the other, on a thread of its own.
package final class WebClient: Sendable {
    private let pool = BlockingPool(label: "quloud.web", width: 1)
    static let isReady = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

    package init() {}

    /// Posts, and follows no redirect: what was signed for one server is not for another. Ends within a second when the task is cancelled.
    package func post(_ request: WebRequest) async throws(WebError) -> WebAnswer {
        let exchange = Exchange(keptMax: request.answerMax)
        let result = await withTaskCancellationHandler {
            await pool.run { Result { () throws(WebError) in try Self.perform(request, exchange) } }
        } onCancel: {
            exchange.isCancelled.store(true, ordering: .relaxed)
        }
        return try result.get()
    }

    private static func perform(_ request: WebRequest, _ exchange: Exchange) throws(WebError) -> WebAnswer {
        guard isReady, let handle = curl_easy_init() else { throw WebError(description: "cannot initialize libcurl") }
        defer { curl_easy_cleanup(handle) }
        var headers: UnsafeMutablePointer<curl_slist>?
        // "Expect:" keeps old servers from making large bodies wait.
        for header in request.headers + ["Expect:"] { headers = curl_slist_append(headers, header) }
        defer { curl_slist_free_all(headers) }
        quloud_curl_text(handle, CURLOPT_URL, request.address)
        quloud_curl_text(handle, CURLOPT_PROTOCOLS_STR, "http,https")
        if let file = Environment.authoritiesFile { quloud_curl_text(handle, CURLOPT_CAINFO, file) }
        if request.isDirect || WebProxy.isBypassed(for: request.address) { quloud_curl_text(handle, CURLOPT_PROXY, "") }
        quloud_curl_number(handle, CURLOPT_NOSIGNAL, 1)
        quloud_curl_pointer(handle, CURLOPT_SOCKOPTFUNCTION, TCPTuning.curlCallback)
        quloud_curl_number(handle, CURLOPT_TIMEOUT_MS, Int(request.timeout / .milliseconds(1)))
        quloud_curl_number(handle, CURLOPT_CONNECTTIMEOUT, 20)
        quloud_curl_number(handle, CURLOPT_POST, 1)
        quloud_curl_number(handle, CURLOPT_POSTFIELDSIZE, request.body.count)
        quloud_curl_pointer(handle, CURLOPT_HTTPHEADER, headers)
        let context = Unmanaged.passUnretained(exchange).toOpaque()
        quloud_curl_pointer(handle, CURLOPT_WRITEDATA, context)
        quloud_curl_on_data(handle) { data, size, count, context in
            guard let data, let context else { return 0 }
            let bytes = UnsafeRawBufferPointer(start: data, count: size * count)
            return Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue().take(bytes) ? bytes.count : 0
        }
        quloud_curl_number(handle, CURLOPT_NOPROGRESS, 0)
        quloud_curl_pointer(handle, CURLOPT_XFERINFODATA, context)
        quloud_curl_on_progress(handle) { context, _, _, size, sent in
            guard let context else { return 1 }
            let exchange = Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue()
            if sent > 0, sent == size { exchange.isSent.store(true, ordering: .relaxed) }
            return exchange.isCancelled.load(ordering: .relaxed) ? 1 : 0
        }
        let code = request.body.withUnsafeBytes { body in
            // libcurl keeps the pointer, and reads from it during the call alone. Without a body it must not be null.
            withUnsafeBytes(of: UInt8(0)) { none in
                quloud_curl_pointer(
                    handle, CURLOPT_POSTFIELDS, UnsafeMutableRawPointer(mutating: body.baseAddress ?? none.baseAddress))
                return withExtendedLifetime(exchange) { curl_easy_perform(handle) }
            }
        }
        // A server that talks without end has said enough.
        guard code == CURLE_OK || code == CURLE_WRITE_ERROR && quloud_curl_status(handle) > 0 else {
            let text = curl_easy_strerror(code).map { String(cString: $0) } ?? "error \(code.rawValue)"
            throw WebError(
                description: text + WebProxy.remark(for: request.address),
                cause: cause(of: code, isSent: exchange.isSent.load(ordering: .relaxed)))
        }
        return WebAnswer(status: quloud_curl_status(handle), text: exchange.text)
    }

    private static func cause(of code: CURLcode, isSent: Bool) -> WebError.Cause {
        switch code {
        case CURLE_COULDNT_RESOLVE_PROXY, CURLE_PROXY: .proxy
        case CURLE_PEER_FAILED_VERIFICATION: .certificate
        default: isSent ? .silence : .connection
        }
    }
}

/// What callbacks of libcurl work with.
private final class Exchange: Sendable {
    let isCancelled = Atomic(false)
    let isSent = Atomic(false)
    private let answer = Mutex<[UInt8]>([])
    private let keptMax: Int
    private static let readMax = 1 << 20
    private let count = Atomic(0)

    init(keptMax: Int) { self.keptMax = keptMax }

    var text: String { String(decoding: answer.withLock { $0 }, as: UTF8.self) }

    /// False when that is enough.
    func take(_ bytes: UnsafeRawBufferPointer) -> Bool {
        answer.withLock { $0 += bytes.prefix(keptMax - $0.count) }
        return count.add(bytes.count, ordering: .relaxed).newValue <= max(keptMax, Self.readMax)
    }
}
