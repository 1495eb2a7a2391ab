import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// The key of the network that a node has joined, and the last roster that it got there.
package struct KnownRoster: Sendable {
    package let fabricKey: Bytes32
    /// As it was signed; empty before the first.
    package let bytes: [UInt8]
    package let roster: Roster?

    package init(_ bytes: [UInt8], of fabricKey: Bytes32) {
        self.fabricKey = fabricKey
        self.bytes = bytes
        roster = try? Roster.verified(bytes, by: fabricKey)
    }
}

extension StateDirectory {
    /// There only on a node that joined by an invitation.
    package var roster: StateFile<KnownRoster> {
        rosterFile("friends", remedy: "if the broker host does not replace it, ask for an invitation and join again")
    }

    /// The roster from before a takeover, until the nodes that it lost have been retired.
    package var formerRoster: StateFile<KnownRoster> {
        rosterFile("friends.former", remedy: "delete it, and run `quloud friends lost NAME` for the former host")
    }

    /// The `FabricKeyEscrow` that the broker host left here.
    package var escrow: StateFile<[UInt8]> {
        StateFile("fabric.escrow", in: self, remedy: "the broker host sends it again") {
            FabricKeyEscrow.isEscrow($0) ? $0 : nil
        } encode: {
            $0
        }
    }

    /// The certificate, in PEM, that signs those of the network's brokers.
    package var authority: StateFile<[UInt8]> {
        StateFile("authority.pem", in: self, remedy: "ask for an invitation and join again") {
            Certificates.fingerprint(pem: $0) == nil ? nil : $0
        } encode: {
            $0
        }
    }

    private func rosterFile(_ name: String, remedy: String) -> StateFile<KnownRoster> {
        var file = StateFile<KnownRoster>(name, in: self, remedy: remedy) { bytes in
            Bytes32(bytes.prefix(Bytes32.count)).map { KnownRoster(Array(bytes.dropFirst(Bytes32.count)), of: $0) }
        } encode: {
            $0.fabricKey.bytes + $0.bytes
        }
        file.sizeMax = Limits.messageSizeMax + Bytes32.count
        // With the key alone, the node can still verify the next roster.
        file.isWhole = { $0.roster != nil || $0.bytes.isEmpty }
        return file
    }
}
