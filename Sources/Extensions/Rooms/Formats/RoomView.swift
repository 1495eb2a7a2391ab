import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a host tells a member about a room.
package struct RoomView: WireValue {
    /// The transcript up to the statement that enrolment begins, or as far as it goes.
    package var founding: [RoomRecord]
    /// nil for a draft.
    package var latest: Signed<PhaseStatement>?
    package var host: Signed<HostClaim>
    /// For enrolled cards, once the room is open.
    package var criteria: Salted<[Attribute]>?
    /// The digest of the asking card's enrolment that counts.
    package var enrolment: Bytes32?

    package func write(to writer: inout WireWriter) { writer.put(all: founding, latest, host, criteria, enrolment) }
}

extension RoomView {
    package init(from reader: inout WireReader) throws {
        self.init(
            founding: try reader.value(), latest: try reader.value() as Signed<PhaseStatement>?,
            host: try reader.value(), criteria: try reader.value() as Salted<[Attribute]>?,
            enrolment: try reader.value() as Bytes32?)
    }
}
