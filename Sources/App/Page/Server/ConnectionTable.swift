import Glibc
import QuloudCore
import Synchronization

/// The connections of one server. libmicrohttpd turns the newcomer away when it is full, which would let clients without
/// a login keep the owner out; this closes one of those instead.
final class ConnectionTable: Sendable {
    private struct Entry {
        let connection: UInt
        let socket: Int32
        var occupant: Occupant
    }

    static let countMax = 64
    /// Oldest first.
    private let entries = Mutex<[Entry]>([])

    /// The library keeps a socket open until it has called `remove`.
    func add(_ connection: OpaquePointer, socket: Int32) {
        let new = Entry(
            connection: UInt(bitPattern: connection), socket: socket,
            occupant: Occupant(from: Self.source(of: socket), .unknown))
        entries.withLock { entries in
            let leaving = entries.count < Self.countMax ? nil : Occupant.displaced(in: entries.map(\.occupant))
            if let leaving { shutdown(entries.remove(at: leaving).socket, Int32(SHUT_RDWR)) }
            if entries.count < Self.countMax { entries.append(new) } else { shutdown(socket, Int32(SHUT_RDWR)) }
        }
    }

    func remove(_ connection: OpaquePointer) {
        entries.withLock { $0.removeAll { $0.connection == UInt(bitPattern: connection) } }
    }

    /// Holds until its next request, since a proxy uses one connection for many clients.
    func note(_ connection: OpaquePointer, isProved: Bool) {
        entries.withLock { entries in
            guard let index = entries.firstIndex(where: { $0.connection == UInt(bitPattern: connection) }) else {
                return
            }
            entries[index].occupant = Occupant(from: entries[index].occupant.source, isProved ? .member : .guest)
        }
    }

    private static func source(of socket: Int32) -> IPAddress? {
        var storage = sockaddr_storage()
        var size = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let result = withUnsafeMutablePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getpeername(socket, $0, &size) }
        }
        guard result == 0 else { return nil }
        let family = Int32(storage.ss_family)
        return withUnsafeBytes(of: storage) { raw in
            switch family {
            case AF_INET: withUnsafeBytes(of: raw.load(as: sockaddr_in.self).sin_addr) { IPAddress(bytes: Array($0)) }
            case AF_INET6:
                withUnsafeBytes(of: raw.load(as: sockaddr_in6.self).sin6_addr) { IPAddress(bytes: Array($0)) }
            default: nil
            }
        }
    }
}
