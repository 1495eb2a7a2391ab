import QuloudCore
import QuloudCrypto

/// A frame about a link's own connections. The carrier consumes it, and the link's users never see it.
package enum CarrierMessage: Sendable, Equatable {
    /// The sender's clock, in microseconds.
    case mark(UInt64)
    /// A mark, and the receiver's clock when that arrived.
    case echo(mark: UInt64, arrival: UInt64)
    /// Asks for one more connection for each port. The ports are 0 unless the link is punched.
    case widen(token: Bytes32, ports: [UInt16])
    /// The response, which may have fewer ports.
    case agree(token: Bytes32, ports: [UInt16])
    /// The first frame from each side of a further connection.
    case join(token: Bytes32)
    /// A numbered part of the fragments of large frames.
    case stripe(UInt64, [UInt8])
    /// The last frame from each side of a further connection.
    case leave

    package static let kind: UInt8 = 12
    /// Fewer than the handshakes that a listener allows one address.
    package static let portsMax = 7
    package static let stripeMax = 8192

    private enum Tag: UInt8 {
        case mark = 1
        case echo, widen, agree, join, stripe, leave
    }

    private var tag: Tag {
        switch self {
        case .mark: .mark
        case .echo: .echo
        case .widen: .widen
        case .agree: .agree
        case .join: .join
        case .stripe: .stripe
        case .leave: .leave
        }
    }

    package var frame: LinkFrame {
        var writer = WireWriter()
        writer.put(tag.rawValue)
        switch self {
        case .mark(let time): writer.put(time)
        case .echo(let mark, let arrival):
            writer.put(mark)
            writer.put(arrival)
        case .widen(let token, let ports), .agree(let token, let ports):
            writer.put(token)
            writer.put(ports.count, as: UInt8.self)
            for port in ports { writer.put(port) }
        case .join(let token): writer.put(token)
        case .stripe(let number, let bytes):
            writer.put(number)
            writer.put(raw: bytes)
        case .leave: break
        }
        return LinkFrame(kind: Self.kind, id: 0, body: writer.take())
    }

    /// With its header.
    package var encoded: [UInt8] {
        var bytes: [UInt8] = []
        _ = frame.appendFragment(at: 0, to: &bytes)
        return bytes
    }

    /// nil for a message of a later version, which is skipped.
    package static func parse(_ body: [UInt8]) throws(WireError) -> CarrierMessage? {
        var reader = WireReader(body)
        let message: CarrierMessage
        switch Tag(rawValue: try reader.integer()) {
        case nil: return nil
        case .mark: message = .mark(try reader.integer())
        case .echo: message = .echo(mark: try reader.integer(), arrival: try reader.integer())
        case .widen: message = .widen(token: try reader.bytes32(), ports: try ports(from: &reader))
        case .agree: message = .agree(token: try reader.bytes32(), ports: try ports(from: &reader))
        case .join: message = .join(token: try reader.bytes32())
        case .leave: message = .leave
        case .stripe:
            let number = try reader.integer(UInt64.self)
            guard (1...stripeMax).contains(reader.remaining) else { throw .outOfRange("size of a stripe") }
            message = .stripe(number, try reader.raw(reader.remaining))
        }
        try reader.finish()
        return message
    }

    private static func ports(from reader: inout WireReader) throws(WireError) -> [UInt16] {
        let count = Int(try reader.integer(UInt8.self))
        guard count <= portsMax else { throw .outOfRange("number of ports") }
        var ports: [UInt16] = []
        for _ in 0..<count { ports.append(try reader.integer()) }
        guard ports.allSatisfy({ $0 == 0 || $0 >= 1024 }) else { throw .outOfRange("port") }
        return ports
    }
}
