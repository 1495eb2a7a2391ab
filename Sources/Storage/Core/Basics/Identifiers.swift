import QuloudCrypto

/// A 32-byte name. Each use has a type of its own, so that a node id can never stand where a chunk id belongs.
package protocol Identifier: Hashable, Comparable, Sendable, CustomStringConvertible {
    var value: Bytes32 { get }
    init(_ value: Bytes32)
}

extension Identifier {
    package static func < (left: Self, right: Self) -> Bool { left.value < right.value }
    /// 64 lower-case hexadecimal digits.
    package var description: String { value.hex }
    /// The first 12 hexadecimal digits: enough to tell names apart in messages to people.
    package var short: String { String(value.hex.prefix(12)) }
    package init?(hex: String) {
        guard let value = Bytes32(hex: hex) else { return nil }
        self.init(value)
    }
}

/// SHA-256 of a sealed chunk: what travels and what holders know it by.
package struct ChunkID: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// A node's Ed25519 public key.
package struct NodeID: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// The X25519 public key of a mailbox, to which receipts are sealed. Mailboxes rotate with every backup run.
package struct MailboxID: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// Keyed fingerprint of a plaintext chunk: finds what this owner already stored, and means nothing to others.
package struct Fingerprint: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// Names one owner's claim on one chunk at one holder: a keyed hash of chunk id and ownership key.
package struct HoldingKey: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// Names a file in a holder's store. A pack's name is random; a blob from before format 4 has its holding's key.
package struct PackID: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// Names a holder's store: drawn when it is made, and the same in its index and beside its blobs.
package struct StoreID: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// Names a snapshot within its owner; people type its first digits.
package struct SnapshotID: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// A name of 64 bits that an owner draws at random for something of its own.
package protocol DrawnIdentifier: Hashable, Comparable, Sendable {
    var value: UInt64 { get }
    init(_ value: UInt64)
}

extension DrawnIdentifier {
    package static func < (left: Self, right: Self) -> Bool { left.value < right.value }
    /// 16 digits.
    package var hex: String { Hex.encode((0..<8).map { UInt8(truncatingIfNeeded: value >> (56 - 8 * $0)) }) }
}

/// Names one epoch of a vault, in the owner's key ring.
package struct EpochID: DrawnIdentifier {
    package let value: UInt64
    package init(_ value: UInt64) { self.value = value }
}

/// Names one entitlement to the key of a vault.
package struct EntitlementID: DrawnIdentifier {
    package let value: UInt64
    package init(_ value: UInt64) { self.value = value }
}

/// What asking holders for a chunk takes, besides keys: its id, and the epoch that its retrieval scalar comes from.
package struct ChunkHandle: Hashable, Sendable {
    package let id: ChunkID
    package let epoch: EpochID
    package init(_ id: ChunkID, in epoch: EpochID) {
        self.id = id
        self.epoch = epoch
    }
}

/// The Ed25519 public key under which an owner signs catalog heads.
package struct HeadKey: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
}

/// A node's ristretto255 public key `A = a·G`, as an encoded point.
package struct AgreementKey: Identifier {
    package let value: Bytes32
    package init(_ value: Bytes32) { self.value = value }
    /// False for bytes that are no point: nothing can be shared with whoever claims them.
    package var isUsable: Bool { (try? Point(validating: value)) != nil }
}

extension NodeID {
    /// What stands for a member in subjects: the first half of its id.
    package var token: String { String(description.prefix(32)) }
}
