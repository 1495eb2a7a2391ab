import QuloudCore
import QuloudSharing

/// Logs that only their owner reads, and that a recovery brings back.
package protocol RoomStore: Sendable {
    func names() async throws -> [String]
    /// All or nothing, and durable on this machine on return. `kind` says what an entry is, and is not encrypted.
    func append(_ entries: [(kind: String, bytes: [UInt8])], to log: String) async throws
    /// About `limit` entries after a position, each with its own. The first position is 0. Empty at the end.
    func entries(of log: String, after position: Int, limit: Int) async throws -> [(position: Int, bytes: [UInt8])]
    /// Returns once holders have the whole log.
    func upload(_ log: String) async throws
}

extension RoomStore {
    func each<Value: WireValue>(in log: String, _ visit: (Value) throws -> Void) async throws {
        var position = 0
        while case let page = try await entries(of: log, after: position, limit: 1000), let last = page.last {
            for entry in page { try visit(Value(encoded: entry.bytes)) }
            position = last.position
        }
    }

    func all<Value: WireValue>(in log: String) async throws -> [Value] {
        var all: [Value] = []
        try await each(in: log) { all.append($0) }
        return all
    }
}
