import QuloudCore

@testable import QuloudTLS

/// A TCP connection without TLS, to or from a socket that the test has opened.
struct PlainConnection: Sendable {
    private let socket: TCPSocket

    init(to endpoint: Endpoint) throws { socket = try TCPSocket.connecting(to: endpoint, TLSSettings()) }

    init(acceptedBy listener: TCPSocket) async throws {
        socket = try await PlainConnection.next(of: listener)
    }

    private static func next(of listener: TCPSocket) async throws -> TCPSocket {
        while true {
            if let accepted = try listener.accept() { return accepted.socket }
            try await Task.sleep(for: .milliseconds(5))
        }
    }

    /// Stops early if the other side hangs up.
    func send(_ bytes: [UInt8]) async throws {
        var rest = bytes
        while !rest.isEmpty {
            guard let sent = try? socket.send(rest, count: rest.count) else { return }
            rest.removeFirst(sent)
            if sent == 0 { try await Task.sleep(for: .milliseconds(5)) }
        }
    }

    /// Discards what has arrived.
    var isClosed: Bool {
        let room = 4096
        var buffer = [UInt8](repeating: 0, count: room)
        do {
            while let count = try socket.receive(into: &buffer, count: room) {
                if count == 0 { return false }
            }
            return true
        } catch {
            return true
        }
    }

    func waitUntilClosed() async throws {
        while !isClosed { try await Task.sleep(for: .milliseconds(5)) }
    }
}
