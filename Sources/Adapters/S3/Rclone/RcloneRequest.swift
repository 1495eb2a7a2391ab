import CCurl
import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// One HTTP request to rclone's remote control.
struct RcloneRequest: Sendable {
    struct Response: Sendable {
        let status: Int
        let body: [UInt8]
        let contentRange: String?

        func decoded<Value: Decodable>(_ type: Value.Type) -> Value? {
            try? JSONDecoder().decode(type, from: Data(body))
        }
    }

    private let target: String
    private let header: String
    private var body: [UInt8]?
    private var responseMax = 64 << 20
    /// The bytes that rclone sends to the server before it responds.
    var sending = 0

    /// A call of an operation such as "list".
    init(_ operation: String, _ parameters: JSONValue) {
        (target, header) = ("operations/\(operation)", "Content-Type: application/json")
        body = Array(parameters.text.utf8)
    }

    /// Limits what rclone sends to the server, in bytes a second; nil lifts the limit.
    init(uploadRate: Int?) {
        (target, header) = ("core/bwlimit", "Content-Type: application/json")
        let parameters: JSONValue = ["rate": .string(uploadRate.map { "\($0)B:off" } ?? "off")]
        body = Array(parameters.text.utf8)
    }

    /// - Parameter root: a remote with its colon, or a folder of rclone's.
    init(reading name: String, in root: String, at offset: Int64, count: Int) {
        target = "%5B\(root)%5D/" + Self.escaped(name)
        header = "Range: bytes=\(offset)-\(offset + Int64(max(count, 1)) - 1)"
        responseMax = max(count, 1 << 20)
    }

    /// Puts a file into rclone's folder, which this process may be unable to reach.
    init(spooling bytes: [UInt8], as name: String) {
        let boundary = Hex.encode(RandomSource.bytes(24))
        target = "operations/uploadfile?fs=\(RcloneSandbox.writable)&remote="
        header = "Content-Type: multipart/form-data; boundary=\(boundary)"
        var form = Array("--\(boundary)\r\nContent-Disposition: form-data; name=file; filename=\(name)\r\n\r\n".utf8)
        form.reserveCapacity(form.count + bytes.count + 64)
        form += bytes
        form += "\r\n--\(boundary)--\r\n".utf8
        body = form
    }

    private static func escaped(_ name: String) -> String {
        name.utf8.map { $0.isUnreserved || $0 == 47 ? String(UnicodeScalar($0)) : "%" + Hex.encode([$0]) }.joined()
    }

    /// Blocks. A connection on loopback is cheap, so none is kept.
    /// - Parameter patience: for a response, and for each further part of it.
    func send(to rclone: RcloneProcess, patience: Duration, isCancelled: @escaping @Sendable () -> Bool)
        -> Result<Response, RcloneFault>
    {
        guard !isCancelled() else { return .failure(.cancelled) }
        guard rclone.isRunning, CurlTransfer.isReady, let handle = curl_easy_init() else { return .failure(.ended) }
        let headers = curl_slist_append(curl_slist_append(nil, header), "Expect:")
        defer {
            curl_easy_cleanup(handle)
            curl_slist_free_all(headers)
        }
        quloud_curl_pointer(handle, CURLOPT_HTTPHEADER, headers)
        quloud_curl_text(handle, CURLOPT_URL, "http://127.0.0.1:\(rclone.port)/\(target)")
        quloud_curl_text(handle, CURLOPT_USERPWD, rclone.login)
        quloud_curl_text(handle, CURLOPT_PROXY, "")
        let seconds = Int(patience.components.seconds) + sending / S3Settings.leastRate
        let numbers: [(CURLoption, Int)] = [
            (CURLOPT_NOSIGNAL, 1), (CURLOPT_NOPROGRESS, 0), (CURLOPT_CONNECTTIMEOUT, seconds),
            (CURLOPT_LOW_SPEED_TIME, seconds), (CURLOPT_LOW_SPEED_LIMIT, 100), (CURLOPT_BUFFERSIZE, 256 << 10),
            (CURLOPT_UPLOAD_BUFFERSIZE, 256 << 10),
        ]
        for (option, number) in numbers { quloud_curl_number(handle, option, number) }
        let transfer = CurlTransfer(handle, responseMax) { _ in isCancelled() }
        let code = transfer.perform(sending: body)
        guard code != CURLE_ABORTED_BY_CALLBACK, !isCancelled() else { return .failure(.cancelled) }
        guard rclone.isRunning else { return .failure(.ended) }
        let response = Response(
            status: quloud_curl_status(handle), body: transfer.body, contentRange: transfer.header("Content-Range"))
        switch code {
        case CURLE_OK: return .success(response)
        // A range behind the end has a length that it cannot keep.
        case CURLE_PARTIAL_FILE where response.contentRange != nil: return .success(response)
        case CURLE_WRITE_ERROR: return .failure(.other("the response is too large"))
        case CURLE_OPERATION_TIMEDOUT: return .failure(.silent)
        default: return .failure(.ended)
        }
    }
}

extension RcloneRequest.Response {
    private struct Complaint: Decodable { let error: String }

    /// Nil unless it is exactly what was asked for: other bytes would pass for damage.
    func part(at offset: Int64, count: Int) -> S3Part? {
        guard let contentRange, let size = contentRange.split(separator: "/").last.flatMap({ Int64($0) }) else {
            return nil
        }
        // There, the status is 206 or 404, as the server likes.
        if offset >= size { return S3Part(bytes: [], objectSize: size) }
        guard status == 206, let range = S3Part.range(contentRange), range.first == offset,
            range.last == min(offset + Int64(max(count, 1)), size) - 1, body.count == range.last - range.first + 1
        else { return nil }
        return S3Part(bytes: count == 0 ? [] : body, objectSize: size)
    }

    /// Of a response that is no success. With a range, 404 means that rclone found the file and could not open it.
    func fault(hiding secrets: [String]) -> RcloneFault {
        guard contentRange == nil else { return .cutShort }
        let text = decoded(Complaint.self)?.error ?? "HTTP \(status), and no more"
        return RcloneFault(status: status, text: text, hiding: secrets)
    }
}
