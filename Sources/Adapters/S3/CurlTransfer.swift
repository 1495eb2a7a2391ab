import CCurl
import QuloudSystem

/// The state of libcurl's callbacks during one request.
final class CurlTransfer {
    static let isReady = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

    private let handle: UnsafeMutableRawPointer
    private let sizeMax: Int
    /// Gets the bytes that libcurl has sent and received.
    private let isCancelled: (Int64) -> Bool
    private(set) var body: [UInt8] = []

    init(_ handle: UnsafeMutableRawPointer, _ sizeMax: Int, _ isCancelled: @escaping (Int64) -> Bool) {
        (self.handle, self.sizeMax, self.isCancelled) = (handle, sizeMax, isCancelled)
    }

    /// Blocks.
    func perform(sending content: [UInt8]?) -> CURLcode {
        let context = Unmanaged.passUnretained(self).toOpaque()
        defer { withExtendedLifetime(self) {} }
        quloud_curl_pointer(handle, CURLOPT_WRITEDATA, context)
        quloud_curl_pointer(handle, CURLOPT_XFERINFODATA, context)
        quloud_curl_on_data(handle) { data, size, count, context in
            CurlTransfer.at(context)?.take(UnsafeRawBufferPointer(start: data, count: size * count)) ?? 0
        }
        quloud_curl_on_progress(handle) { context, _, received, _, sent in
            CurlTransfer.at(context)?.isCancelled(Int64(received) + Int64(sent)) == false ? 0 : 1
        }
        guard let content else { return curl_easy_perform(handle) }
        // Given a null pointer, libcurl would read the body from standard input.
        return (content.isEmpty ? [0] : content).withUnsafeBytes { bytes in
            quloud_curl_number(handle, CURLOPT_POSTFIELDSIZE, content.count)
            quloud_curl_pointer(handle, CURLOPT_POSTFIELDS, UnsafeMutableRawPointer(mutating: bytes.baseAddress))
            return curl_easy_perform(handle)
        }
    }

    private static func at(_ context: UnsafeMutableRawPointer?) -> CurlTransfer? {
        context.map { Unmanaged<CurlTransfer>.fromOpaque($0).takeUnretainedValue() }
    }

    func header(_ name: String) -> String? {
        var found: UnsafeMutablePointer<curl_header>?
        guard curl_easy_header(handle, name, 0, UInt32(CURLH_HEADER), -1, &found) == CURLHE_OK else { return nil }
        return found?.pointee.value.map { String(cString: $0) }
    }

    /// Returns how many bytes it took; fewer than given end the transfer.
    private func take(_ bytes: UnsafeRawBufferPointer) -> Int {
        guard body.count + bytes.count <= sizeMax else { return 0 }
        if body.isEmpty, let length = header("Content-Length").flatMap({ UInt32($0) }) {
            body.reserveCapacity(min(sizeMax, Int(length)))
        }
        body += bytes
        Downlink.count(bytes.count)
        return bytes.count
    }
}
