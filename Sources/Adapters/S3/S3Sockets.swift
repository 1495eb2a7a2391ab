import CCurl
import Glibc
import QuloudSystem
import Synchronization

/// The open sockets of one libcurl handle, which libcurl does not hand out during a request.
final class S3Sockets: Sendable {
    private let open = Mutex<Set<Int32>>([])

    /// This object must outlive the handle.
    func watch(_ handle: UnsafeMutableRawPointer) {
        let opened: @convention(c) (UnsafeMutableRawPointer, Int32, UInt32) -> Int32 = { context, socket, _ in
            Unmanaged<S3Sockets>.fromOpaque(context).takeUnretainedValue().open.withLock { _ = $0.insert(socket) }
            return TCPTuning.prepareForCurl(socket)
        }
        let closed: @convention(c) (UnsafeMutableRawPointer, Int32) -> Int32 = { context, socket in
            Unmanaged<S3Sockets>.fromOpaque(context).takeUnretainedValue().open.withLock { _ = $0.remove(socket) }
            Uplink.shared.forget(socket)
            return close(socket)
        }
        quloud_curl_pointer(handle, CURLOPT_SOCKOPTFUNCTION, unsafeBitCast(opened, to: UnsafeMutableRawPointer.self))
        quloud_curl_pointer(
            handle, CURLOPT_CLOSESOCKETFUNCTION, unsafeBitCast(closed, to: UnsafeMutableRawPointer.self))
        for option in [CURLOPT_SOCKOPTDATA, CURLOPT_CLOSESOCKETDATA] {
            quloud_curl_pointer(handle, option, Unmanaged.passUnretained(self).toOpaque())
        }
    }

    var bytesAcknowledged: UInt64 { open.withLock { $0.reduce(0) { $0 &+ TCPReading(of: $1).bytesAcknowledged } } }

    func pace() { open.withLock { for socket in $0 { Uplink.shared.pace(socket) } } }
}
