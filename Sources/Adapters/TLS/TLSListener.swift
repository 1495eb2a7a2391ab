import Glibc
import QuloudCore
import QuloudSystem

package enum ListenError: Error, Sendable, Equatable, CustomStringConvertible {
    case portInUse(Endpoint)
    case unknownHost(String)
    case failed(Endpoint, Errno)

    /// No interface of this machine has the address at the moment.
    package var lacksAddress: Bool {
        guard case .failed(_, let error) = self else { return false }
        return error.code == EADDRNOTAVAIL
    }

    package var description: String {
        switch self {
        case .portInUse(let endpoint): "cannot listen for links on \(endpoint): the port is in use"
        case .unknownHost(let host): "cannot listen for links on \(host): the name has no address"
        case .failed(let endpoint, let error): "cannot listen for links on \(endpoint): \(error)"
        }
    }
}

extension ListenError: ExplainedError {
    package var failure: Failure {
        Failure(
            .failed, description,
            hint: "set `[links] listen` to an address of this machine and a free port, 1024 or above")
    }
}

/// Accepts links on a TCP port, until it is closed or released.
package final class TLSListener: Sendable {
    /// What it is bound to.
    package let endpoint: Endpoint
    private let socket: TCPSocket
    private let control: Acceptor.Control

    /// Binds the port. Connections wait in the kernel until `start`.
    /// - Parameters:
    ///   - host: an address, or a name, whose lookup blocks. "::" stands for all addresses of IPv6 and IPv4, or of IPv4
    ///     alone on a machine without IPv6.
    ///   - port: 0 for any free port.
    ///   - awaitsAddress: binds an address that this machine lacks, and gets connections once it has it.
    package init(_ carrier: TLSCarrier, host: String, port: UInt16, awaitsAddress: Bool = false) throws(ListenError) {
        let (socket, endpoint) = try TLSListener.bind(
            host: host, port: port, awaitsAddress: awaitsAddress, carrier.context.settings)
        let control: Acceptor.Control
        do throws(Errno) {
            control = try Acceptor.start(on: socket, context: carrier.context)
        } catch {
            throw ListenError.failed(endpoint, error)
        }
        self.endpoint = endpoint
        self.socket = socket
        self.control = control
    }

    deinit { close() }

    package var port: UInt16 { endpoint.port }

    /// Called once. The closures run on the listener's thread, and must not block.
    /// - Parameters:
    ///   - admits: gets the id that a peer claims, before the peer has proved it and again afterwards.
    ///   - accepted: gets each verified link, and has to keep it or it closes.
    ///   - failed: gets an error of this machine, such as a lack of descriptors, once until a connection is accepted
    ///     again. The listener keeps trying.
    package func start(
        admits: @escaping @Sendable (NodeID) -> Bool, accepted: @escaping @Sendable (any Link) -> Void,
        failed: @escaping @Sendable (LinkError) -> Void = { _ in }
    ) {
        control.start(Acceptor.Handlers(admits: admits, accepted: accepted, failed: failed))
    }

    /// Treats a connection to another port as one to its own.
    func adopt(_ socket: TCPSocket, from remote: Endpoint) { control.add(socket, from: remote) }

    /// Frees the port and drops unverified connections; links stay open. It does not wait for the listener's thread, so
    /// a handshake that ends at the same moment may still reach `accepted`. Safe to repeat.
    package func close() {
        control.close()
        socket.stopListening()
    }

    static func bind(
        host: String, port: UInt16, awaitsAddress: Bool = false, _ settings: TLSSettings
    ) throws(ListenError) -> (socket: TCPSocket, endpoint: Endpoint) {
        var addresses = AddressLookup.blockingAddresses(of: host)
        if addresses.map({ $0.bytes }) == [[UInt8](repeating: 0, count: 16)] {
            addresses += AddressLookup.blockingAddresses(of: "0.0.0.0")
        }
        var failure = ListenError.unknownHost(host)
        for address in addresses {
            let endpoint = Endpoint(address, port: port)
            do throws(Errno) {
                return try TCPSocket.listening(on: endpoint, settings, awaitsAddress: awaitsAddress)
            } catch {
                failure = error.code == EADDRINUSE ? .portInUse(endpoint) : .failed(endpoint, error)
                // Only an address that this machine lacks is a reason to try the next.
                guard error.code == EAFNOSUPPORT || error.code == EADDRNOTAVAIL else { throw failure }
            }
        }
        throw failure
    }
}
