package import QuloudCore
import Synchronization

/// A chunk index and head store that forget everything with the process.
package final class InMemoryChunkIndex: ChunkIndex, HeadStore {
    private struct State {
        var holdings: [HoldingKey: Holding] = [:]
        var packs: [PackID: PackRecord] = [:]
        var takesChanges = true
        var stockRecords: [[UInt8]: [UInt8]] = [:]
        var heads: [HeadKey: (vouchers: Set<HoldingKey>, record: [UInt8])] = [:]

        var earlier: [HeadKey: [(record: [UInt8], vouchers: Set<HoldingKey>, at: Timestamp)]] = [:]

        mutating func apply(_ change: PackChange) {
            switch change {
            case .length(let pack, let length): packs[pack, default: PackRecord(pack)].length = length
            case .dead(let pack, let blobs, let bytes):
                guard let old = packs[pack] else { return }
                packs[pack]?.deadBlobs = max(0, old.deadBlobs + blobs)
                packs[pack]?.deadBytes = max(0, old.deadBytes + bytes)
            case .read(let pack, let moment): packs[pack]?.readAt = moment
            case .removed(let pack):
                if !holdings.values.contains(where: { $0.place.pack == pack }) { packs[pack] = nil }
            }
        }

        mutating func noteDead(_ holding: Holding) {
            apply(.dead(holding.place.pack, blobs: 1, bytes: Int64(holding.storedSize)))
        }

        /// These vouch for nothing any more.
        /// - Parameter moment: `nil` when they are gone: then what they vouched for is not remembered.
        mutating func unvouch(_ holdings: Set<HoldingKey>, at moment: Timestamp?) {
            for (key, head) in heads where !head.vouchers.isDisjoint(with: holdings) {
                let left = head.vouchers.subtracting(holdings)
                if left.isEmpty, let moment { remember(key, at: moment) }
                heads[key] = left.isEmpty ? nil : (left, head.record)
            }
        }

        mutating func remember(_ key: HeadKey, at moment: Timestamp) {
            guard let head = heads[key] else { return }
            var known = earlier[key, default: []]
            known.removeAll { $0.at < moment.advanced(by: .zero - Limits.earlierHeadsFor) }
            if known.allSatisfy({ $0.at < moment.advanced(by: .zero - .seconds(86_400)) }) {
                known.append((head.record, head.vouchers, moment))
            }
            earlier[key] = known
        }
    }
    private let state = Mutex(State())

    package init() {}

    package func use(_ keys: NodeKeys) {}

    package func commit(_ holdings: [Holding], _ changes: [PackChange]) async throws(ChunkIndexError) {
        try state.withLock { (state) throws(ChunkIndexError) in
            guard state.takesChanges else { throw .failed("change the index: an earlier write failed") }
            for holding in holdings {
                let pack = holding.place.pack
                state.packs[pack] = state.packs[pack] ?? PackRecord(pack)
                let old = state.holdings.updateValue(holding, forKey: holding.key)
                if let old, old.place != holding.place { state.noteDead(old) }
            }
            for change in changes { state.apply(change) }
        }
    }

    package var takesChanges: Bool { state.withLock { $0.takesChanges } }

    /// From now on as after a failed write: what is there is known, no holding is committed.
    package func degrade() { state.withLock { $0.takesChanges = false } }

    package func holdings(of chunks: [ChunkID]) async throws(ChunkIndexError) -> [ChunkID: [Holding]] {
        let wanted = Set(chunks)
        return Dictionary(grouping: sorted { wanted.contains($0.chunk) }, by: \.chunk)
    }

    package func hasGroup(_ tag: [UInt8], otherThan chunk: ChunkID) async throws(ChunkIndexError) -> Bool {
        state.withLock { $0.holdings.values.contains { $0.groupTag == tag && $0.chunk != chunk } }
    }

    package func stock(
        of member: [UInt8], after chunk: ChunkID?, before moment: Timestamp, limit: Int
    ) async throws(ChunkIndexError) -> [Holding] {
        let stock = sorted { holding in
            holding.memberTag == member && holding.state == .stored && holding.storedAt < moment
                && chunk.map { holding.chunk > $0 } ?? true
        }
        return Array(stock.sorted { $0.chunk < $1.chunk }.prefix(max(limit, 0)))
    }

    package func stockRecord(of member: [UInt8]) async throws(ChunkIndexError) -> [UInt8]? {
        state.withLock { $0.stockRecords[member] }
    }

    package func keep(stockRecord: [UInt8], of member: [UInt8]) async throws(ChunkIndexError) {
        state.withLock { $0.stockRecords[member] = stockRecord }
    }

    package func remove(_ holdings: [Holding]) async throws(ChunkIndexError) {
        let keys = holdings.map(\.key)
        state.withLock { state in
            for key in keys { if let old = state.holdings.removeValue(forKey: key) { state.noteDead(old) } }
            state.unvouch(Set(keys), at: nil)
            for key in state.earlier.keys {
                state.earlier[key]?.removeAll { $0.vouchers.allSatisfy { state.holdings[$0] == nil } }
            }
        }
    }

    package func usage() async throws(ChunkIndexError) -> HolderUsage {
        state.withLock { state in
            var usage = HolderUsage()
            usage.storedBytes = state.packs.values.reduce(0) { $0 + $1.deadBytes }
            for holding in state.holdings.values {
                usage.chunks += 1
                usage.storedBytes += Int64(holding.storedSize)
                if holding.state == .trashed { usage.trashedChunks += 1 }
                if holding.state == .damaged { usage.damagedChunks += 1 }
                if holding.state == .missing { usage.missingChunks += 1 }
            }
            return usage
        }
    }

    package func usageByMember() async throws(ChunkIndexError) -> [[UInt8]: MemberUsage] {
        state.withLock { state in
            state.holdings.values.reduce(into: [:]) { usage, holding in
                guard let tag = holding.memberTag else { return }
                usage[tag, default: MemberUsage()].chunks += 1
                usage[tag, default: MemberUsage()].storedBytes += Int64(holding.storedSize)
                if holding.state == .stored {
                    usage[tag, default: MemberUsage()].neededBytes += Int64(holding.storedSize)
                }
            }
        }
    }

    package func discarded(before moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        func end(_ holding: Holding) -> Timestamp {
            holding.state == .trashed ? holding.trashedUntil ?? holding.leaseUntil : holding.leaseUntil
        }
        let ended = sorted { $0.state != .stored && end($0) < moment }.sorted { (end($0), $0.key) < (end($1), $1.key) }
        return Array(ended.prefix(max(limit, 0)))
    }

    package func trashed(beyond moment: Timestamp, limit: Int) async throws(ChunkIndexError) -> [Holding] {
        let late = sorted { $0.state == .trashed && $0.trashedUntil ?? $0.leaseUntil > moment }
        return Array(late.prefix(max(limit, 0)))
    }

    package func expired(
        of member: [UInt8]?, before moment: Timestamp, limit: Int
    ) async throws(ChunkIndexError) -> [Holding] {
        let ended = sorted {
            $0.state == .stored && $0.leaseUntil < moment && (member == nil || $0.memberTag == member)
        }
        return Array(ended.sorted { ($0.leaseUntil, $0.key) < ($1.leaseUntil, $1.key) }.prefix(max(limit, 0)))
    }

    package func lastLeases(before moment: Timestamp) async throws(ChunkIndexError) -> [Holding] {
        let members = Dictionary(grouping: sorted { $0.state == .stored && $0.memberTag != nil }) { $0.memberTag ?? [] }
        return members.sorted { $0.key.lexicographicallyPrecedes($1.key) }
            .compactMap { $0.value.max { $0.leaseUntil < $1.leaseUntil } }.filter { $0.leaseUntil < moment }
    }

    package func holdings(in packs: [PackID]) async throws(ChunkIndexError) -> [Holding] {
        let wanted = Set(packs)
        let found = state.withLock { $0.holdings.values.filter { wanted.contains($0.place.pack) } }
        let byPack = Dictionary(grouping: found.sorted { $0.place < $1.place }, by: \.place.pack)
        return packs.flatMap { byPack[$0] ?? [] }
    }

    package func packs(_ query: PackQuery, limit: Int) async throws(ChunkIndexError) -> [PackRecord] {
        let all = state.withLock(\.packs)
        func ordered(after pack: PackID?) -> [PackRecord] {
            all.values.filter { record in pack.map { record.pack > $0 } ?? true }.sorted { $0.pack < $1.pack }
        }
        func readAt(_ record: PackRecord) -> Timestamp { record.readAt ?? Timestamp(milliseconds: .min) }
        let found =
            switch query {
            case .after(let pack): ordered(after: pack)
            case .named(let packs): packs.compactMap { all[$0] }
            case .untidy(let pack): ordered(after: pack).filter { $0.deadBlobs > 0 }
            case .unread(let moment):
                ordered(after: nil).filter { readAt($0) < moment }.sorted { readAt($0) < readAt($1) }
            }
        return Array(found.prefix(max(limit, 0)))
    }

    private func sorted(where isWanted: (Holding) -> Bool) -> [Holding] {
        state.withLock { $0.holdings.values.filter(isWanted) }.sorted { $0.key < $1.key }
    }

    package func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) async throws(ChunkIndexError) -> Bool {
        state.withLock { state in
            let here = Set(holdings.map(\.key)).filter { state.holdings[$0] != nil }
            guard !here.isEmpty, state.heads[key]?.record == old else { return false }
            if old != nil, old != record { state.remember(key, at: moment) }
            state.heads[key] = nil
            state.unvouch(here, at: moment)
            state.heads[key] = (here, record)
            return true
        }
    }

    package func earlierHeads(for key: HeadKey) async throws(ChunkIndexError) -> [[UInt8]] {
        state.withLock { $0.earlier[key, default: []].sorted { $0.at > $1.at }.map(\.record) }
    }

    package func head(for key: HeadKey) async throws(ChunkIndexError) -> [UInt8]? {
        state.withLock { $0.heads[key]?.record }
    }
}

extension InMemoryChunkIndex {
    /// As a snapshot of a virtual machine has it.
    package func copy() -> InMemoryChunkIndex {
        let (copy, saved) = (InMemoryChunkIndex(), state.withLock { $0 })
        copy.state.withLock { $0 = saved }
        return copy
    }
}
