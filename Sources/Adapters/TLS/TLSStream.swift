import CSSL
import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// A TLS session on a socket. No call blocks: encrypted bytes wait in an input and an output buffer.
final class TLSStream: @unchecked Sendable {
    // SAFETY: one thread uses it at a time. The thread of the handshake leaves it alone once it has started the link's.
    enum Role { case dialler, listener }

    /// Plaintext in one record.
    static let recordBytesMax = 16 << 10

    let socket: TCPSocket
    let remote: Endpoint
    let role: Role
    let context: TLSContext
    private let session: UnsafeMutablePointer<quloud_tls>
    /// Dropped after the handshake, so that a link does not keep alive what the closure holds.
    private var admits: (@Sendable (NodeID) -> Bool)?
    /// The key in the peer's certificate. Only a finished handshake proves that the peer holds it.
    private var shown: NodeID?
    private var isVerified: Bool { admits == nil }
    private var handshakeBytes = 0
    private var recordsUnderKey = 0
    /// On a broker's port, it may come before the handshake. nil once that is known to be over.
    private var greeting: BrokerGreeting?
    private var peeked: [UInt8]?

    init(
        _ socket: TCPSocket, remote: Endpoint, as role: Role, context: TLSContext,
        admits: @escaping @Sendable (NodeID) -> Bool
    ) throws(LinkError) {
        guard let session = quloud_tls_new(context.pointer, role == .listener ? 1 : 0) else {
            throw LinkError(Errno(ENOMEM, "start TLS"), with: remote)
        }
        self.socket = socket
        self.remote = remote
        self.role = role
        self.context = context
        self.session = session
        self.admits = admits
        greeting = role == .dialler ? BrokerGreeting() : nil
    }

    deinit { withExtendedLifetime(context) { quloud_tls_free(session) } }

    var hasInput: Bool { peeked != nil || quloud_tls_input_count(session) > 0 }
    var hasOutput: Bool { quloud_tls_output_count(session) > 0 }

    // MARK: Handshake

    /// Returns the verified peer, or nil if the handshake has to wait for the socket. Data that came right behind the
    /// handshake stays in the input.
    func advanceHandshake() throws(LinkError) -> NodeID? {
        guard !isVerified else { return shown }
        while true {
            let status = stepHandshake()
            guard status == QULOUD_TLS_DONE || status == QULOUD_TLS_WANTS_INPUT else {
                let error = handshakeFailure(status)
                // The alert is a courtesy, and the first error is the one to report.
                try? flush()
                throw error
            }
            try flush()
            if status == QULOUD_TLS_DONE { return try verifiedPeer() }
            guard try skipGreeting() else { return nil }
            let room = context.settings.handshakeBytesMax - handshakeBytes
            guard room > 0 else { throw LinkError(.wrongPeer, "\(remote) is not a node: its handshake is too long") }
            let count = try fill(atMost: room)
            guard count > 0 else { return nil }
            handshakeBytes += count
        }
    }

    /// False while it has to wait for the socket.
    private func skipGreeting() throws(LinkError) -> Bool {
        do throws(Errno) {
            if try greeting?.read(from: socket) == true { greeting = nil }
        } catch { throw LinkError(error, with: remote) }
        return greeting == nil
    }

    private func stepHandshake() -> Int32 {
        defer { withExtendedLifetime(self) {} }
        return quloud_tls_handshake(session, Unmanaged.passUnretained(self).toOpaque()) { stream, key in
            guard let stream, let key else { return 0 }
            return Unmanaged<TLSStream>.fromOpaque(stream).takeUnretainedValue().consider(key) ? 1 : 0
        }
    }

    private func consider(_ key: UnsafePointer<UInt8>) -> Bool {
        guard let bytes = Bytes32(unsafe: UnsafeRawBufferPointer(start: key, count: Bytes32.count)) else {
            return false
        }
        let node = NodeID(bytes)
        shown = node
        return admits?(node) ?? false
    }

    /// Asks again, because a peer can hold back the end of its handshake until it has been removed.
    private func verifiedPeer() throws(LinkError) -> NodeID {
        guard let shown, admits?(shown) == true else { throw handshakeFailure(QULOUD_TLS_UNTRUSTED) }
        admits = nil
        return shown
    }

    private func handshakeFailure(_ status: Int32) -> LinkError {
        if status == QULOUD_TLS_UNTRUSTED, let shown {
            let verdict = role == .dialler ? "not the node that was dialled" : "which is not admitted"
            return LinkError(.wrongPeer, "\(remote) claims to be node \(shown.short), \(verdict)")
        }
        guard status == QULOUD_TLS_FAILED else { return failure(status) }
        return LinkError(.wrongPeer, "\(remote) does not speak the link protocol: \(TLSContext.lastReason())")
    }

    private func failure(_ status: Int32) -> LinkError {
        switch status {
        case QULOUD_TLS_CLOSED: LinkError.hungUp(remote)
        case QULOUD_TLS_REJECTED: LinkError(.closed, "\(remote) does not admit this node")
        default: LinkError(.garbled, "TLS with \(remote) failed: \(TLSContext.lastReason())")
        }
    }

    // MARK: Reading

    /// Reads from the socket into the input. Returns how many bytes there were.
    func fill(atMost limit: Int) throws(LinkError) -> Int {
        guard let space = quloud_tls_input_space(session, limit) else {
            throw LinkError(Errno(ENOMEM, "receive"), with: remote)
        }
        let received = try LinkError.catching(with: remote) { () throws(Errno) -> Int? in
            try socket.receive(into: space, count: limit)
        }
        guard let count = received else { throw LinkError.hungUp(remote) }
        quloud_tls_input_added(session, count)
        return count
    }

    /// The next record, which stays there to be read; nil if it has to wait for the socket.
    func peekRecord() throws(LinkError) -> [UInt8]? {
        var record = [UInt8](repeating: 0, count: Self.recordBytesMax)
        _ = try fill(atMost: record.count)
        peeked = try decrypt(into: &record).map { Array(record[..<$0]) }
        return peeked
    }

    /// Decrypts the next record and returns its size, or nil if the input ends before the record does.
    /// - Parameter record: has `recordBytesMax` bytes.
    func decrypt(into record: inout [UInt8]) throws(LinkError) -> Int? {
        if let bytes = peeked.take() {
            record.replaceSubrange(..<bytes.count, with: bytes)
            return bytes.count
        }
        var count = 0
        let room = record.count
        let status = quloud_tls_read(session, &record, room, &count)
        guard status != QULOUD_TLS_WANTS_INPUT else { return nil }
        guard status == QULOUD_TLS_DONE else { throw failure(status) }
        return count
    }

    // MARK: Writing

    /// Appends records to the output.
    func encrypt(_ bytes: [UInt8]) throws(LinkError) {
        guard !bytes.isEmpty else { return }
        if recordsUnderKey >= context.settings.recordsPerKey {
            guard quloud_tls_update_key(session) == QULOUD_TLS_DONE else { throw failure(QULOUD_TLS_FAILED) }
            recordsUnderKey = 0
        }
        recordsUnderKey += (bytes.count + Self.recordBytesMax - 1) / Self.recordBytesMax
        let status = quloud_tls_write(session, bytes, bytes.count)
        guard status == QULOUD_TLS_DONE else { throw failure(status) }
    }

    /// Appends the record that tells the peer that nothing follows.
    func endOutput() { quloud_tls_shutdown(session) }

    /// Gives the socket as much of the output as it takes now.
    func flush() throws(LinkError) {
        guard hasOutput, let bytes = quloud_tls_output(session) else { return }
        let sent = try LinkError.catching(with: remote) { () throws(Errno) -> Int in
            try socket.send(bytes, count: quloud_tls_output_count(session))
        }
        quloud_tls_output_sent(session, sent)
    }
}
