import QuloudCrypto

/// Somebody may have the key to a vault, on some terms.
package struct Entitlement: Hashable, Sendable {
    package let id: EntitlementID
    /// Of the person, as its card says.
    package var name: String
    /// The one that the person's card signs with.
    package var key: Bytes32
    package var from: Timestamp
    /// `nil`: for good.
    package var until: Timestamp?
    /// How long trustees wait after they were asked, so that the owner can say no. Whole seconds.
    package var delay: Duration
    /// How often the owner said no, or it was handed on. What was asked for before counts for nothing then.
    package var changes: UInt32 = 0
    /// The person may hand it on.
    package var isTransferable: Bool
    /// The person may only have workers answer questions, and never gets the key. `write(to:)` leaves it out, because
    /// release 0.2 would overlook it: formats that carry it do so in a way that this release refuses.
    package var isJobsOnly = false

    /// Bytes.
    static let nameMax = 64

    package init(
        id: EntitlementID, to name: String, key: Bytes32, from: Timestamp, until: Timestamp?, delay: Duration,
        isTransferable: Bool
    ) {
        self.id = id
        self.name = name.plain(sizeMax: Self.nameMax)
        (self.key, self.from, self.until, self.delay, self.isTransferable) = (key, from, until, delay, isTransferable)
    }

    package func write(to writer: inout WireWriter) {
        writer.put(id.value)
        writer.put(short: name.utf8)
        writer.put(key)
        writer.put(from)
        writer.put(until ?? Timestamp(milliseconds: .max))
        writer.put(UInt32(clamping: delay.components.seconds))
        writer.put(changes)
        writer.put(UInt8(isTransferable ? 1 : 0))
    }

    package init(from reader: inout WireReader) throws(WireError) {
        let (id, name, key) = (EntitlementID(try reader.integer()), try reader.text(), try reader.bytes32())
        let (from, until) = (try reader.timestamp(), try reader.timestamp())
        let delay = Duration.seconds(Int64(try reader.integer(UInt32.self)))
        let (changes, isTransferable) = (try reader.integer(UInt32.self), try reader.integer(UInt8.self) == 1)
        self.init(
            id: id, to: name, key: key, from: from, until: until.milliseconds == .max ? nil : until, delay: delay,
            isTransferable: isTransferable)
        self.changes = changes
    }
}

/// Whether a trustee gives its part of a key, as one look at an entitlement and the clock tells.
package enum KeyState: Hashable, Sendable {
    /// Not before then.
    case early(Timestamp)
    case over(Timestamp)
    /// It has to be asked first.
    case unasked
    /// It was asked, and gives the owner until then to say no.
    case waits(until: Timestamp)
    case ready

    /// A key that nobody fetches has to be asked for again: the owner may have changed its mind since.
    static let readyFor: Duration = .seconds(30 * 86_400)

    /// - Parameter since: when it was asked for, and last given.
    package static func of(_ entitlement: Entitlement, since: (asked: Timestamp?, given: Timestamp?)?, now: Timestamp)
        -> KeyState
    {
        if now < entitlement.from { return .early(entitlement.from) }
        if let until = entitlement.until, now >= until { return .over(until) }
        guard entitlement.delay > .zero else { return .ready }
        guard let since, let asked = since.asked else { return .unasked }
        let due = asked.advanced(by: entitlement.delay)
        if now < due { return .waits(until: due) }
        return now.since(max(due, since.given ?? due)) < readyFor ? .ready : .unasked
    }
}
