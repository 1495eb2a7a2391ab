import Glibc
import QuloudCore
import QuloudSystem

extension LinkError {
    /// For a system call that failed on a connection with `remote`.
    init(_ error: Errno, with remote: Endpoint) {
        switch error.code {
        case ECONNREFUSED, EHOSTUNREACH, ENETUNREACH, ENETDOWN, EADDRNOTAVAIL, EAFNOSUPPORT, EACCES, EPERM:
            self.init(.refused, "cannot reach \(remote): \(error.message)")
        case ETIMEDOUT: self.init(.silent, "\(remote) does not respond")
        case EPIPE, ECONNRESET: self = .hungUp(remote)
        // A lack of descriptors or memory here says nothing about the peer.
        default: self.init(.closed, "the connection with \(remote) failed: \(error)")
        }
    }

    /// Makes system calls on a connection with `remote`.
    static func catching<Value>(with remote: Endpoint, _ body: () throws(Errno) -> Value) throws(LinkError) -> Value {
        do throws(Errno) {
            return try body()
        } catch {
            throw LinkError(error, with: remote)
        }
    }

    static func badFrame(_ fault: String, from remote: Endpoint) -> LinkError {
        LinkError(.garbled, "\(remote) sent a bad frame: \(fault)")
    }

    static func hungUp(_ remote: Endpoint) -> LinkError { LinkError(.closed, "\(remote) closed the connection") }
}
