import Glibc
import QuloudSystem

/// Finds ports that a server can listen on.
package enum ListeningPort {
    package static func free(on host: String, besides taken: UInt16) throws(BrokerError) -> UInt16 {
        for _ in 0..<100 {
            let port = UInt16.random(in: 20_000..<32_000)
            if port != taken, isFree(port, on: host) { return port }
        }
        throw BrokerError(.portTaken, "no free port on \(host)")
    }

    package enum State: Sendable {
        case free, taken
        /// To this process, because it is a low one.
        case forbidden
        /// The host is not this machine.
        case foreign
    }

    package static func isFree(_ port: UInt16, on host: String) -> Bool { state(of: port, on: host) == .free }

    /// Why this process cannot listen there; nil if it can.
    package static func obstacle(to port: UInt16, on host: String) -> String? {
        switch state(of: port, on: host) {
        case .free: nil
        case .taken: "port \(port) on \(host) is in use by another process"
        case .forbidden: "port \(port) needs the capability CAP_NET_BIND_SERVICE, which the node lacks"
        case .foreign: "\(host) is not an address of this machine"
        }
    }

    package static func state(of port: UInt16, on host: String) -> State {
        guard let address = try? SocketAddress.resolve(host, port: port, isPassive: true).first else { return .foreign }
        guard let socket = try? FileDescriptor.streamSocket(for: address) else { return .taken }
        do { try socket.startListening(at: address, waitingMax: 1) } catch {
            if error.code == EADDRNOTAVAIL { return .foreign }
            return error == Errno(EACCES, "bind") ? .forbidden : .taken
        }
        return .free
    }
}
