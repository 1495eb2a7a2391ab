import QuloudCore
import QuloudServices

/// The text of an event: one JSON object (RFC 8259) on one line, kept byte for byte.
package struct EventText: Sendable, Equatable {
    /// With room for the rest of a batch in its chunk.
    package static let countMax = 256 << 10

    package let bytes: [UInt8]
    /// What its fields say, also those of objects within it: "user.name". Each element of an array counts for the field that the array has.
    package let fields: EventFields

    /// - Parameter text: with whatever space and line ends around and between its parts.
    package init(_ text: some Sequence<UInt8>) throws(EventFault) {
        // Where JSON permits ends of lines they mean nothing.
        var bytes = text.map { $0 == 0x0A || $0 == 0x0D ? 0x20 : $0 }
        while bytes.last == 0x20 || bytes.last == 0x09 { bytes.removeLast() }
        bytes.removeFirst(bytes.prefix { $0 == 0x20 || $0 == 0x09 }.count)
        guard bytes.count <= Self.countMax else { throw .tooLong }
        guard String(validating: bytes, as: UTF8.self) != nil else {
            throw EventFault(at: 0, "invalid UTF-8 in the text that starts")
        }
        var scanner = EventScanner(bytes)
        try scanner.run()
        self.bytes = bytes
        fields = scanner.fields
    }

    /// When the event says it happened: by a field that programs use for it.
    package var time: Timestamp? {
        for name in Self.timeNames {
            guard let value = fields.firstValue(named: name) else { continue }
            if let time = WallTime.eventTime(value) { return time }
        }
        return nil
    }

    private static let timeNames = ["time", "timestamp", "@timestamp", "ts", "__REALTIME_TIMESTAMP"].map {
        Array($0.utf8)
    }
}

extension EventFault {
    package static let tooLong = EventFault(
        at: EventText.countMax, "the size limit of \(EventText.countMax >> 10) KiB is exceeded")
}

/// A plain value and what it is called.
package struct LogField: Sendable, Equatable, Hashable {
    package let name: [UInt8]
    /// A string without its quotes, anything else as it is written.
    package let value: [UInt8]

    package init(_ name: some Sequence<UInt8>, _ value: some Sequence<UInt8>) {
        (self.name, self.value) = (Array(name), Array(value))
    }
}
