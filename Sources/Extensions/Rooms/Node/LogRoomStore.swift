import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudOwner
import QuloudServices
import QuloudSystem

/// Keeps the entries of rooms in event logs. Each is sealed with a key from the owner's root, so that neither a
/// reader of the vault nor a program with a token can read or forge one.
struct LogRoomStore: RoomStore {
    private struct Event: Decodable {
        let part: Int
        let parts: Int
        let sealed: String
    }

    /// Of an entry, in one event.
    private static let partSize = 128 << 10
    private static let uploadPatience: Duration = .seconds(120)
    /// Enough for a restart of the broker.
    private static let outagePatience: Duration = .seconds(15)

    let owner: OwnerService
    /// Called after each append to a room's log.
    let onRoom: @Sendable () -> Void

    private var logs: LogService { LogService(owner) }

    /// From the current root.
    static func secret(of context: OwnerContext) -> SecretBytes {
        secret(of: context.keys.ownEpoch(at: context.time.now))
    }

    private static func secret(of root: KeyRing.Epoch) -> SecretBytes {
        KDF.derive(from: root.secret, purpose: "rooms")
    }

    private static func key(_ secret: SecretBytes) -> SecretBytes { KDF.derive(from: secret, purpose: "room-entries") }

    func names() async throws -> [String] { try await logs.names().map(\.text) }

    func append(_ entries: [(kind: String, bytes: [UInt8])], to log: String) async throws {
        let key = Self.key(Self.secret(of: owner.context))
        let texts = try entries.flatMap { kind, bytes in
            let nonce = AEAD.randomNonce()
            let sealed = nonce + (try AEAD.seal(bytes, key: key, nonce: nonce, associatedData: log))
            let starts = Array(stride(from: 0, to: sealed.count, by: Self.partSize))
            return try starts.enumerated().map { part, start in
                let event: JSONValue = [
                    "kind": .string(kind), "part": .integer(part + 1), "parts": .integer(starts.count),
                    "sealed": .string(Base64.encode(sealed[start...].prefix(Self.partSize))),
                ]
                return try EventText(event.text.utf8)
            }
        }
        _ = try await logs.append(LogPart(log: LogName(log), key: owner.context.entropy.uint64(), texts: texts))
        if RoomBook.isOfRoom(log) { onRoom() }
    }

    /// Events of another form are not this store's, and are passed over. So are the parts of an entry whose end a lost
    /// machine had not uploaded.
    func entries(of log: String, after position: Int, limit: Int) async throws -> [(position: Int, bytes: [UInt8])] {
        // The key ring has the secrets of former roots.
        let former = try await owner.context.vaults.all().epochs.filter { $0.name == KeyRing.nameless && !$0.isOfShare }
        let keys = ([Self.secret(of: owner.context)] + former.map(Self.secret)).map(Self.key)
        var (entries, after): ([(position: Int, bytes: [UInt8])], UInt64) = ([], UInt64(clamping: position))
        var parts: [[UInt8]] = []
        while entries.isEmpty, let page = try await logs.page(of: LogName(log), after: after, limit: limit) {
            for found in page.events {
                guard let event = try? JSONDecoder().decode(Event.self, from: Data(found.text)),
                    let bytes = Base64.decode(event.sealed)
                else { continue }
                parts = event.part == 1 ? [bytes] : event.part == parts.count + 1 ? parts + [bytes] : []
                guard !parts.isEmpty, parts.count == event.parts else { continue }
                entries.append((Int(clamping: found.number), try open(Array(parts.joined()), in: log, with: keys)))
            }
            if page.isEnd { break }
            after = page.upTo
        }
        return entries
    }

    func upload(_ log: String) async throws {
        let name = try LogName(log)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await logs.upload([name]) }
            group.addTask { throw try await endOfPatience() }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// A member that asks over a link should not wait for minutes to learn that the broker is off.
    private func endOfPatience() async throws -> Failure {
        let time = owner.context.time
        let start = time.uptime
        var workedAt = start
        while time.uptime - start < Self.uploadPatience {
            try await time.sleep(for: .seconds(1))
            if !owner.context.broker.isAway { workedAt = time.uptime }
            guard time.uptime - workedAt < Self.outagePatience else {
                return Failure(.fabricUnreachable, "the broker is unreachable", hint: "try again when it is back")
            }
        }
        return Failure(.partly, "the holders did not take it in time", hint: "check `quloud status`, then try again")
    }

    private func open(_ sealed: [UInt8], in log: String, with keys: [SecretBytes]) throws(Failure) -> [UInt8] {
        let (nonce, rest) = (Array(sealed.prefix(AEAD.nonceCount)), sealed.dropFirst(AEAD.nonceCount))
        for key in keys {
            if let plain = try? AEAD.open(rest, key: key, nonce: nonce, associatedData: log) { return plain }
        }
        throw Failure(
            .wrongKey, "log \(log) has an entry that none of this owner's keys opens",
            hint: "run `quloud log verify \(Wording.argument("\(log)"))`")
    }
}
