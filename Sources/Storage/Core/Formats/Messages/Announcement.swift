import QuloudCrypto

/// A holder's word on itself: `announce`, the answer to an announce request.
package struct Announcement: Sendable, Equatable {
    package static let domain = "quloud/v1/announce"
    /// A holder with less space than this for an owner counts as full.
    package static let roomMin = Int64(4 * Limits.sealedChunkSizeMax)

    package let node: NodeID
    /// The node's clock as it answered.
    package let time: Timestamp
    package let agreementKey: AgreementKey
    package let version: String
    package let label: String
    /// Bytes the operator gives to others in all, and what is left of it.
    package let capacityBytes: Int64
    package let freeBytes: Int64
    package let uptime: Duration
    /// What whoever asked is to move away from there.
    package let notice: LeaveNotice?

    package init(
        node: NodeID, time: Timestamp, agreementKey: AgreementKey, version: String, label: String,
        capacityBytes: Int64, freeBytes: Int64, uptime: Duration, notice: LeaveNotice? = nil
    ) {
        self.node = node
        self.time = time
        self.agreementKey = agreementKey
        self.version = version
        self.label = label.asLabel
        self.capacityBytes = capacityBytes
        self.freeBytes = freeBytes
        self.uptime = uptime
        self.notice = notice
    }

    private static func notice(_ end: Timestamp, _ bytes: Int64) throws(WireError) -> LeaveNotice? {
        guard bytes >= 0 else { throw .outOfRange("bytes to move away") }
        return bytes == 0 ? nil : LeaveNotice(by: end, bytes: bytes)
    }

    private func unsigned() -> WireWriter {
        var writer = WireWriter(.announce, capacity: 320)
        writer.put(node)
        writer.put(time)
        writer.put(agreementKey)
        writer.put(short: version.utf8)
        writer.put(short: label.utf8)
        writer.put(capacityBytes)
        writer.put(freeBytes)
        writer.put(UInt64(clamping: uptime.components.seconds))
        writer.put(notice?.by ?? Timestamp(milliseconds: 0))
        writer.put(notice?.bytes ?? 0)
        return writer
    }

    private init(from reader: inout WireReader) throws(WireError) {
        self.init(
            node: try reader.id(), time: try reader.timestamp(), agreementKey: try reader.id(),
            version: try reader.text(), label: try reader.text(),
            capacityBytes: try reader.integer(), freeBytes: try reader.integer(),
            uptime: .seconds(Int64(clamping: try reader.integer(UInt64.self))),
            notice: try Self.notice(reader.timestamp(), reader.integer()))
    }

    /// `request` is the hash of the whole request message that this answers.
    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        SignedAnswer.signed(unsigned().bytes, domain: Self.domain, request: request, by: identity)
    }

    package static func verified(_ bytes: [UInt8], request: Bytes32) throws(MessageError) -> Announcement {
        do {
            var reader = try WireReader(bytes, expecting: .announce)
            let announcement = try Announcement(from: &reader)
            guard announcement.agreementKey.isUsable, announcement.capacityBytes >= 0, announcement.freeBytes >= 0
            else {
                throw MessageError.malformed
            }
            // Texts are mended as they are read; no honest node sends one that needs it.
            guard announcement.unsigned().bytes == Array(bytes[..<reader.position]) else {
                throw MessageError.malformed
            }
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: announcement.node)
            return announcement
        } catch { throw MessageError(error) }
    }
}

/// A request that anyone may make: it carries a context and a short body, and no proof.
package struct OpenRequest: Sendable, Equatable {
    package let kind: MessageKind
    package let context: RequestContext
    /// Announce request: empty, or after how many seconds of silence the asker wants to be missed (u32). Head get: the head key, then a byte where earlier heads are wanted, too. Presence request: who asks.
    package let body: [UInt8]

    package init(_ kind: MessageKind, context: RequestContext, body: [UInt8] = []) {
        self.kind = kind
        self.context = context
        self.body = body
    }

    /// Of an announce request.
    package static func missed(after span: Duration) -> [UInt8] {
        var writer = WireWriter(capacity: 4)
        writer.put(UInt32(clamping: span.components.seconds))
        return writer.bytes
    }

    /// Zero for an asker who does not want to be missed; nil when it did not say.
    package var missedAfter: Duration? {
        get throws(WireError) {
            guard !body.isEmpty else { return nil }
            var reader = WireReader(body)
            let seconds = try reader.integer(UInt32.self)
            try reader.finish()
            return .seconds(Int64(seconds))
        }
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(kind, capacity: 192 + body.count)
        context.write(to: &writer)
        writer.put(long: body)
        return writer.bytes
    }

    package static func parse(_ bytes: [UInt8], as kind: MessageKind) throws(MessageError) -> OpenRequest {
        do {
            var reader = try WireReader(bytes, expecting: kind)
            let context = try RequestContext(from: &reader)
            let body = try reader.long(limit: Limits.headSizeMax)
            try reader.finish()
            return OpenRequest(kind, context: context, body: body)
        } catch { throw MessageError(error) }
    }
}
