import Glibc
import QuloudCore
import QuloudSystem

/// Finds a machine on the LAN without any of its addresses: a UDP broadcast, which that machine answers. Any other
/// machine can answer too, so the result is only a place to dial.
package struct LANCall: Sendable {
    private static let answersMax = 4
    private static let patience: Duration = .milliseconds(500)

    private let question: [UInt8]
    private let answer: [UInt8]
    private let port: UInt16

    /// - Parameter tag: stands for the machine that is sought.
    package init(for tag: String, port: UInt16) {
        question = Array("quloud?\(tag)".utf8)
        answer = Array("quloud!\(tag)".utf8)
        self.port = port
    }

    /// Calls on each private IPv4 subnet, and returns who answers. Blocks for half a second.
    package func ask() throws(Errno) -> [IPAddress] {
        let lan = OwnNetwork(subnets: try Interfaces.read().addresses.compactMap(\.subnet))
        let socket = try Self.makeSocket()
        var isOn: Int32 = 1
        setsockopt(socket.number, SOL_SOCKET, SO_BROADCAST, &isOn, socklen_t(MemoryLayout<Int32>.size))
        for subnet in lan.subnets where subnet.address.scope == .privateNetwork && !subnet.address.isIPv6 {
            let everybody = subnet.address.bytes.enumerated().map { index, byte in
                byte | UInt8.max >> max(0, subnet.prefixLength - 8 * index)
            }
            Self.send(question, to: address(everybody), on: socket)
        }
        let deadline = ContinuousClock.now + Self.patience
        var found: [IPAddress] = []
        while found.count < Self.answersMax, .now < deadline {
            guard let ip = Self.receive(answer, on: socket, within: deadline - .now)?.ip else { continue }
            if lan.isLocal(ip), !found.contains(ip) { found.append(ip) }
        }
        return found
    }

    /// Answers the machines that `isLocal` accepts, until cancelled.
    package func serve(isLocal: @escaping @Sendable (IPAddress) -> Bool) async throws(Errno) {
        let socket = try Self.makeSocket()
        let code: Int32 = address([0, 0, 0, 0]).call { bind(socket.number, $0, $1) == 0 ? 0 : errno }
        guard code == 0 else { throw Errno(code, "bind UDP port \(port)") }
        let pool = BlockingPool(label: "quloud.lan", width: 1)
        await withTaskCancellationHandler {
            while !Task.isCancelled {
                let caller = await pool.run { Self.receive(question, on: socket, within: .seconds(3600)) }
                if let caller, isLocal(caller.ip) { Self.send(answer, to: caller.address, on: socket) }
            }
        } onCancel: {
            // Ends the wait, although the socket is not connected.
            shutdown(socket.number, Int32(SHUT_RDWR))
        }
    }

    private func address(_ ip: [UInt8]) -> SocketAddress {
        let portBytes: [UInt8] = withUnsafeBytes(of: port.bigEndian) { Array($0) }
        return SocketAddress(family: AF_INET, fields: portBytes + ip + [UInt8](repeating: 0, count: 8))
    }

    private static func makeSocket() throws(Errno) -> FileDescriptor {
        let kind = Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
        let number = socket(AF_INET, kind, 0)
        guard number >= 0 else { throw Errno(errno, "create a socket") }
        return FileDescriptor(number)
    }

    /// A failure is like a lost packet: the caller asks again later.
    private static func send(_ bytes: [UInt8], to target: SocketAddress, on socket: FileDescriptor) {
        _ = target.call { sendto(socket.number, bytes, bytes.count, Int32(MSG_NOSIGNAL), $0, $1) }
    }

    /// The sender of the next packet, if that has exactly these bytes.
    private static func receive(
        _ expected: [UInt8], on socket: FileDescriptor, within time: Duration
    ) -> (address: SocketAddress, ip: IPAddress)? {
        defer { withExtendedLifetime(socket) {} }
        var item = pollfd(fd: socket.number, events: Int16(POLLIN), revents: 0)
        poll(&item, 1, Int32(clamping: max(1, time.wholeMilliseconds)))
        var bytes = expected
        let sender = SocketAddress.filled { address, size in
            recvfrom(socket.number, &bytes, expected.count, Int32(MSG_TRUNC), address, size) == expected.count ? 0 : -1
        }
        guard let sender, bytes == expected, let ip = IPAddress(bytes: Array(sender.bytes[4..<8])) else { return nil }
        return (sender, ip)
    }
}
