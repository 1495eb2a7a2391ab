import Glibc
import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

/// Randomness that is always the same byte.
package struct FixedEntropy: Entropy {
    let byte: UInt8
    package init(_ byte: UInt8 = 0x5A) { self.byte = byte }
    package func bytes(_ count: Int) -> [UInt8] { [UInt8](repeating: byte, count: count) }
}

/// Keys and moments that all tests share.
package enum Fixture {
    /// Root secret 00 01 … 1f.
    package static let root = [UInt8](0..<32)
    /// Node secret 20 21 … 3f.
    package static let nodeSecret = [UInt8](32..<64)
    package static let otherNodeSecret = [UInt8](64..<96)

    package static func owner(_ root: [UInt8] = root) throws -> OwnerKeys {
        try OwnerKeys(root: SecretBytes(copying: root))
    }
    package static func node(_ secret: [UInt8] = nodeSecret) throws -> NodeKeys {
        try NodeKeys(secret: SecretBytes(copying: secret))
    }

    package static let now = Timestamp(seconds: 1_800_000_000)
    package static let lease = now.advanced(by: .seconds(86_400))
    /// A lease that is over, and a week in the trash.
    package static let trashed = Standing(leaseUntil: now, trashedUntil: now.advanced(by: .seconds(7 * 86_400)))
    package static let chunk = ChunkID(SHA256.hash(Array("a chunk".utf8)))
    package static let otherChunk = ChunkID(SHA256.hash(Array("another chunk".utf8)))
    package static let address = ReturnAddress("_INBOX.fixed.1")

    package static func context(for node: NodeID?, nonce: UInt8 = 7) -> RequestContext {
        RequestContext(
            node: node, returnAddress: address, nonce: [UInt8](repeating: nonce, count: 16), issued: now,
            expires: now.advanced(by: .seconds(300)))
    }

    /// In lane 1, or for one node.
    package static func storeRequest(
        _ keys: OwnerKeys, chunk: ChunkID = chunk, for node: NodeID? = nil, excluded: [NodeID] = [.numbered(5)]
    ) throws -> StoreRequest {
        StoreRequest(
            chunk: chunk, node: node, size: 4096, slot: 1, lease: .seconds(86_400),
            guardFor: .seconds(43_200), retrievalKey: try keys.own.retrievalKeys(of: chunk).publicPoint,
            ownershipKey: try keys.ownership.keys(of: chunk).publicPoint,
            mailbox: MailboxID(try keys.mailbox(number: 9).publicKey), group: [UInt8](repeating: 3, count: 16),
            excluded: excluded, issued: now, expires: now.advanced(by: .seconds(900)))
    }

    /// For the owner's mailbox of epoch 9.
    package static func addressee(of chunk: ChunkID = chunk) throws -> Addressee {
        try owner().addressee(of: chunk, in: owner().own, mailbox: MailboxID(owner().mailbox(number: 9).publicKey))
    }

    package static func receipt(_ node: NodeKeys, chunk: ChunkID = chunk, label: String = "rack 1") throws -> Receipt {
        Receipt(
            chunk: chunk, node: node.id, agreementKey: node.agreementKey, addressee: try addressee(of: chunk),
            size: 4096, slot: 1, leaseUntil: now.advanced(by: .seconds(86_400)), label: label)
    }
}

extension OwnerKeys {
    package func addressee(of chunk: ChunkID, in vault: VaultKeys, mailbox: MailboxID) throws -> Addressee {
        Addressee(
            retrievalKey: try vault.retrievalKeys(of: chunk).publicPoint,
            ownershipKey: try ownership.keys(of: chunk).publicPoint, mailbox: mailbox)
    }
}

extension Timestamp {
    /// No test waits so long.
    package static let distant = Timestamp(milliseconds: .max)
}

/// Some bytes that do not repeat.
package func testBytes(_ count: Int, seed: UInt64 = 1) -> [UInt8] { SeededEntropy(seed: seed).bytes(count) }

/// Some text that compresses well.
package func testText(_ count: Int) -> [UInt8] {
    let (lines, period) = (count / 16 + 1, 97)
    func text(_ lines: Int) -> String { (0..<lines).map { "line of text \($0) " }.joined() }
    let whole = String(repeating: text(period), count: lines / period) + text(lines % period)
    return Array(Array(whole.utf8).prefix(count))
}

extension Array where Element == UInt8 {
    /// True when `other` occurs somewhere in these bytes.
    package func contains(subsequence other: [UInt8]) -> Bool {
        withUnsafeBytes { here in
            other.withUnsafeBytes { wanted in
                guard let first = wanted.first, let start = wanted.baseAddress else { return true }
                var rest = here
                while rest.count >= wanted.count, let base = rest.baseAddress {
                    let reach = rest.count - wanted.count + 1
                    guard let hit = memchr(base, Int32(first), reach) else { return false }
                    if memcmp(hit, start, wanted.count) == 0 { return true }
                    rest = UnsafeRawBufferPointer(rebasing: rest[(UnsafeRawPointer(hit) - base + 1)...])
                }
                return false
            }
        }
    }
}

/// A value that several tasks change.
package final class Shared<Value: Sendable>: Sendable {
    private let state: Mutex<Value>
    package init(_ value: Value) { state = Mutex(value) }
    package var value: Value { state.withLock { $0 } }
    @discardableResult
    package func withLock<Result: Sendable>(_ body: (inout Value) -> Result) -> Result { state.withLock { body(&$0) } }
}
