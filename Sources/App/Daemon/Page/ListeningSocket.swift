import Glibc
import QuloudConfiguration
import QuloudSystem

/// Sockets that listen.
enum ListeningSocket {
    /// Connections that nobody has taken yet.
    static let waitingMax: Int32 = 64

    /// On the first address that the name stands for. Returns the port as well, which may have been left open.
    static func network(_ place: HostAndPort) throws(Errno) -> (FileDescriptor, port: UInt16) {
        guard let address = try? SocketAddress.resolve(place.host, port: place.port, isPassive: true).first else {
            throw Errno(EADDRNOTAVAIL, "resolve \(place.host)")
        }
        let socket = try FileDescriptor.streamSocket(for: address)
        do { try socket.startListening(at: address, waitingMax: waitingMax) } catch {
            throw Errno(error.code, "listen on \(place)")
        }
        guard let port = SocketAddress.own(of: socket.number)?.port else {
            throw Errno(errno, "get the socket's address")
        }
        return (socket, port)
    }
}
