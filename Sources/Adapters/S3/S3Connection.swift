import CCurl
import QuloudCore
import QuloudSystem
import Synchronization

/// A libcurl handle, which keeps its connection open between requests.
final class S3Connection: Sendable {
    private let handle = Mutex<UnsafeMutableRawPointer?>(nil)
    private let sockets = S3Sockets()

    deinit { handle.withLock { curl_easy_cleanup($0) } }

    /// Blocks. Follows no redirect, so requests reach only the configured endpoint, and a proxy on the way.
    func send(
        _ request: S3Request, _ settings: S3Settings, _ credentials: S3Credentials, stall: UploadStall?,
        isCancelled: @escaping @Sendable () -> Bool
    ) -> Result<S3Response, S3Fault> {
        guard !isCancelled() else { return .failure(.cancelled) }
        return handle.withLock { handle in
            if handle == nil, CurlTransfer.isReady { handle = curl_easy_init() }
            guard let handle else { return .failure(.transport("cannot initialize libcurl")) }
            var headers: UnsafeMutablePointer<curl_slist>?
            defer {
                curl_easy_reset(handle)
                curl_slist_free_all(headers)
            }
            for header in request.signedHeaders(settings, credentials) { headers = curl_slist_append(headers, header) }
            quloud_curl_pointer(handle, CURLOPT_HTTPHEADER, headers)
            quloud_curl_text(handle, CURLOPT_URL, "\(settings.endpoint)\(request.target(in: settings.address))")
            quloud_curl_text(handle, CURLOPT_CUSTOMREQUEST, request.method)
            Self.configure(handle, settings, bodySize: request.body.count)
            if !settings.endpoint.isOnLoopback { sockets.watch(handle) }
            // libcurl asks whenever it has sent something.
            let transfer = CurlTransfer(handle, request.responseMax) { [sockets] moved in
                if request.body.count >= Uplink.largeWrite { sockets.pace() }
                stall?.note(sockets.bytesAcknowledged &+ UInt64(clamping: moved))
                return isCancelled() || stall?.hasExpired == true
            }
            return Self.perform(request, on: handle, transfer)
        }
    }

    private static func configure(_ handle: UnsafeMutableRawPointer, _ settings: S3Settings, bodySize: Int) {
        quloud_curl_text(handle, CURLOPT_PROTOCOLS_STR, "http,https")
        if settings.endpoint.isOnLoopback { quloud_curl_text(handle, CURLOPT_PROXY, "") }
        quloud_curl_text(handle, CURLOPT_USERAGENT, "quloud")
        if let file = Environment.authoritiesFile { quloud_curl_text(handle, CURLOPT_CAINFO, file) }
        let numbers: [(CURLoption, Int)] = [
            (CURLOPT_NOSIGNAL, 1), (CURLOPT_NOPROGRESS, 0), (CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1)),
            (CURLOPT_CONNECTTIMEOUT, settings.stallSeconds),
            (CURLOPT_LOW_SPEED_TIME, settings.stallSeconds(sending: bodySize)),
            (CURLOPT_LOW_SPEED_LIMIT, 100), (CURLOPT_TIMEOUT, 900 + bodySize / S3Settings.leastRate),
            (CURLOPT_BUFFERSIZE, 256 << 10), (CURLOPT_UPLOAD_BUFFERSIZE, 256 << 10),
        ]
        for (option, number) in numbers { quloud_curl_number(handle, option, number) }
    }

    private static func perform(
        _ request: S3Request, on handle: UnsafeMutableRawPointer, _ transfer: CurlTransfer
    ) -> Result<S3Response, S3Fault> {
        let reason = UnsafeMutablePointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))
        reason.initialize(repeating: 0, count: Int(CURL_ERROR_SIZE))
        quloud_curl_pointer(handle, CURLOPT_ERRORBUFFER, reason)
        defer {
            quloud_curl_pointer(handle, CURLOPT_ERRORBUFFER, nil)
            reason.deallocate()
        }
        let code = transfer.perform(sending: request.method == "PUT" ? request.body : nil)
        let (status, hasETag) = (quloud_curl_status(handle), transfer.header("ETag") != nil)
        switch code {
        case CURLE_OK:
            return .success(
                S3Response(
                    status: status, body: transfer.body, hasETag: hasETag,
                    isDelimited: transfer.header("Content-Length") ?? transfer.header("Transfer-Encoding") != nil,
                    retryAfter: transfer.header("Retry-After").flatMap { UInt16($0) }.map { .seconds($0) },
                    contentRange: transfer.header("Content-Range"),
                    version: transfer.header("x-amz-version-id").flatMap { $0 == "null" ? nil : $0 }))
        case CURLE_WRITE_ERROR: return .failure(status == 200 && hasETag ? .tooLarge : .unconfirmed)
        case CURLE_PARTIAL_FILE where [200, 206].contains(status) && hasETag && request.method == "GET":
            return .failure(.cutShort)
        case CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE:
            // It may quote a name from the certificate.
            return .failure(.untrusted(String(cString: reason).plain(sizeMax: 200)))
        case CURLE_ABORTED_BY_CALLBACK: return .failure(.cancelled)
        case CURLE_OPERATION_TIMEDOUT: return .failure(.timedOut("the service does not respond"))
        default: return .failure(.transport(curl_easy_strerror(code).map { String(cString: $0) } ?? "libcurl failed"))
        }
    }
}
