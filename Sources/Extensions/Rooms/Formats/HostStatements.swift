import QuloudCore
import QuloudCrypto
import QuloudSharing

package enum RoomPhase: UInt8, WireCode, Comparable, CaseIterable {
    case draft, enrolling, open, closed, counted, cancelled

    package static func < (left: RoomPhase, right: RoomPhase) -> Bool { left.rawValue < right.rawValue }
    package var name: String { "\(self)" }
    package var isOver: Bool { self >= .counted }

    /// States only move forward, one at a time.
    package func leads(to next: RoomPhase) -> Bool {
        !isOver && (next == .cancelled || next.rawValue == rawValue + 1)
    }
}

/// The host's word that the room has entered a state, and on exactly which records came before.
package struct PhaseStatement: Signable {
    package static let domain = "quloud/v1/room_phase"

    package var room: Bytes32
    package var phase: RoomPhase
    /// The hash chain of all earlier records.
    package var head: Bytes32

    package func write(to writer: inout WireWriter) { writer.put(all: room, phase, head) }
}

extension PhaseStatement {
    package init(from reader: inout WireReader) throws {
        self.init(room: try reader.value(), phase: try reader.value(), head: try reader.value())
    }
}

/// Names the node that hosts a room, so that no other member can pass for it by repeating its records.
package struct HostClaim: Signable {
    package static let domain = "quloud/v1/room_host"

    package var room: Bytes32
    package var node: NodeID

    package func write(to writer: inout WireWriter) { writer.put(all: room, node) }
}

extension HostClaim {
    package init(from reader: inout WireReader) throws { self.init(room: try reader.value(), node: try reader.value()) }
}

/// The host's promise to count a ballot.
package struct BallotReceipt: Signable {
    package static let domain = "quloud/v1/room_receipt"

    package var room: Bytes32
    /// The signing key of the respondent's card.
    package var card: Bytes32
    package var ballot: Bytes32

    package func write(to writer: inout WireWriter) { writer.put(all: room, card, ballot) }
}

extension BallotReceipt {
    package init(from reader: inout WireReader) throws {
        self.init(room: try reader.value(), card: try reader.value(), ballot: try reader.value())
    }
}
