import QuloudCore
import QuloudSystem

/// The line with which a broker opens every connection, before TLS. It may come in parts.
package struct BrokerGreeting: Sendable {
    private static let sizeMax = 8 << 10
    private var line: [UInt8]

    package init(_ line: [UInt8] = []) { self.line = line }

    /// Where the connection came from, as the broker's forwarder saw it.
    package var client: Endpoint? {
        let text = String(decoding: line, as: UTF8.self)
        guard let address = text.firstRange(of: "\"client_ip\":\""),
            let number = text.firstRange(of: "\"client_port\":"),
            let ip = IPAddress(literal: String(text[address.upperBound...].prefix { $0 != "\"" })),
            let port = UInt16(text[number.upperBound...].prefix(while: \.isNumber))
        else { return nil }
        return Endpoint(ip, port: port)
    }

    /// Takes what has come of it, and nothing behind it. Returns false while it has to wait for the socket, and true
    /// once it is over, or the other side has begun with something else.
    mutating func read(from socket: TCPSocket) throws(Errno) -> Bool {
        guard var bytes = try socket.peek(atMost: Self.sizeMax) else { return true }
        guard let first = line.first ?? bytes.first, !bytes.isEmpty else { return false }
        guard first == UInt8(ascii: "I"), line.count < Self.sizeMax else { return true }
        let end = bytes.firstIndex(of: UInt8(ascii: "\n"))
        let wanted = end.map { $0 + 1 } ?? bytes.count
        let count = try socket.receive(into: &bytes, count: wanted) ?? 0
        line += bytes.prefix(count)
        return line.last == UInt8(ascii: "\n")
    }
}
