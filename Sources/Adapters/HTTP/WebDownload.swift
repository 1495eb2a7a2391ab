import CCurl
import QuloudSystem
import Synchronization

/// A large public file on a web server. Calls end within a second when the task is cancelled.
package struct WebDownload: Sendable {
    package typealias Sink = @Sendable ([UInt8]) throws -> Void

    /// The server can send only the whole file.
    package struct CannotResume: Error {}

    /// What callbacks of libcurl work with.
    private final class Transfer: Sendable {
        let isCancelled = Atomic(false)
        let failure = Mutex<(any Error)?>(nil)
        let sink: Sink

        init(_ sink: @escaping Sink) { self.sink = sink }
    }

    private static let pool = BlockingPool(label: "quloud.download", width: 1)
    private let address: String

    package init(_ address: String) { self.address = address }

    /// Follows no redirect. The names of the headers are in lower case.
    package func head() async throws -> (status: Int, headers: [String: String]) {
        let headers = Mutex<[String: String]>([:])
        let status = try await run([(CURLOPT_NOBODY, 1), (CURLOPT_HEADER, 1), (CURLOPT_TIMEOUT, 120)]) { line in
            let parts = String(decoding: line, as: UTF8.self).split(separator: ":", maxSplits: 1)
            guard parts.count == 2 else { return }
            let value = parts[1].split(whereSeparator: \.isWhitespace).joined(separator: " ")
            headers.withLock { if $0.count < 1000 { $0[parts[0].lowercased()] = value } }
        }
        return (status, headers.withLock { $0 })
    }

    /// Follows redirects. `sink` may block.
    package func read(from offset: Int64, into sink: @escaping Sink) async throws {
        let options = [
            (CURLOPT_FOLLOWLOCATION, 1), (CURLOPT_MAXREDIRS, 10), (CURLOPT_FAILONERROR, 1),
            (CURLOPT_RESUME_FROM, Int(offset)), (CURLOPT_LOW_SPEED_LIMIT, 1), (CURLOPT_LOW_SPEED_TIME, 120),
        ]
        _ = try await run(options, sink)
    }

    private func run(_ options: [(CURLoption, Int)], _ sink: @escaping Sink) async throws -> Int {
        let transfer = Transfer(sink)
        return try await withTaskCancellationHandler {
            try await Self.pool.run { try perform(options, transfer) }
        } onCancel: {
            transfer.isCancelled.store(true, ordering: .relaxed)
        }
    }

    private func perform(_ options: [(CURLoption, Int)], _ transfer: Transfer) throws -> Int {
        guard WebClient.isReady, let handle = curl_easy_init() else {
            throw WebError(description: "cannot initialize libcurl")
        }
        defer { curl_easy_cleanup(handle) }
        quloud_curl_text(handle, CURLOPT_URL, address)
        quloud_curl_text(handle, CURLOPT_PROTOCOLS_STR, "http,https")
        if WebProxy.isBypassed(for: address) { quloud_curl_text(handle, CURLOPT_PROXY, "") }
        quloud_curl_text(handle, CURLOPT_USERAGENT, "quloud")
        if let file = Environment.authoritiesFile { quloud_curl_text(handle, CURLOPT_CAINFO, file) }
        for (option, value) in options + [(CURLOPT_NOSIGNAL, 1), (CURLOPT_NOPROGRESS, 0)] {
            quloud_curl_number(handle, option, value)
        }
        let context = Unmanaged.passUnretained(transfer).toOpaque()
        quloud_curl_pointer(handle, CURLOPT_WRITEDATA, context)
        quloud_curl_on_data(handle) { data, size, count, context in
            guard let data, let context else { return 0 }
            let transfer = Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
            do {
                try transfer.sink(Array(UnsafeRawBufferPointer(start: data, count: size * count)))
                return size * count
            } catch {
                transfer.failure.withLock { $0 = error }
                return 0
            }
        }
        quloud_curl_pointer(handle, CURLOPT_XFERINFODATA, context)
        quloud_curl_on_progress(handle) { context, _, _, _, _ in
            guard let context else { return 1 }
            let transfer = Unmanaged<Transfer>.fromOpaque(context).takeUnretainedValue()
            return transfer.isCancelled.load(ordering: .relaxed) ? 1 : 0
        }
        let code = curl_easy_perform(handle)
        if let error = transfer.failure.withLock({ $0 }) { throw error }
        switch code {
        case CURLE_OK: return quloud_curl_status(handle)
        case CURLE_ABORTED_BY_CALLBACK: throw CancellationError()
        case CURLE_RANGE_ERROR: throw CannotResume()
        case CURLE_HTTP_RETURNED_ERROR: throw WebError(description: "status \(quloud_curl_status(handle))")
        default:
            let cause = curl_easy_strerror(code).map { String(cString: $0) } ?? "error \(code.rawValue)"
            throw WebError(description: cause + WebProxy.remark(for: address))
        }
    }
}
