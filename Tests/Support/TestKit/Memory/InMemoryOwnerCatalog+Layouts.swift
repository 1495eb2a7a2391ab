package import QuloudCore
import Synchronization

extension InMemoryOwnerCatalog: LayoutCatalog {
    /// Compares every layout with the one that it last saw.
    package func stretchVersions() async throws(CatalogError) -> [Int: Int] {
        state.withLock { state in
            var all = state.stretches.mapValues { _ in [Int: ChunkLayout]() }
            for (id, number) in state.numbers {
                all[number / ChunkStretch.length, default: [:]][number] = state.layout(id)
            }
            for (stretch, layouts) in all where state.stretches[stretch]?.layouts != layouts {
                state.stretches[stretch] = ((state.stretches[stretch]?.version ?? 0) + 1, layouts)
            }
            return state.stretches.mapValues(\.version)
        }
    }

    package func layouts(in stretch: Int, among marks: BitMask) async throws(CatalogError) -> [ChunkLayout: Int64] {
        state.withLock { state in
            var found: [ChunkLayout: Int64] = [:]
            for (id, number) in state.numbers where number / ChunkStretch.length == stretch {
                guard marks.contains(number % ChunkStretch.length), let layout = state.layout(id) else { continue }
                found[layout, default: 0] += Int64(state.chunks[id]?.sealedSize ?? 0)
            }
            return found
        }
    }

    package func proofs(in stretch: Int, among marks: BitMask) async throws(CatalogError) -> [NodeID: ProofCount] {
        state.withLock { state in
            var found: [NodeID: ProofCount] = [:]
            for (id, number) in state.numbers where number / ChunkStretch.length == stretch {
                guard marks.contains(number % ChunkStretch.length), state.chunks[id] != nil else { continue }
                for replica in ([id] + (state.pieces[id] ?? [])).flatMap(state.counting) {
                    found[replica.node, default: ProofCount()].add(1, replica.state, provenAt: replica.provenAt)
                }
            }
            return found
        }
    }

    package func lastSettledNumber() async throws(CatalogError) -> Int { state.withLock(\.settled) }

    package func tallies(_ ids: [ChunkID]) async throws(CatalogError) -> [ChunkID: [UInt8]] {
        state.withLock { state in ids.reduce(into: [:]) { $0[$1] = state.tallies[$1] } }
    }

    package func keep(tallies: [ChunkID: [UInt8]]) async throws(CatalogError) {
        state.withLock { $0.tallies.merge(tallies) { $1 } }
    }
}

extension InMemoryOwnerCatalog.State {
    fileprivate func layout(_ id: ChunkID) -> ChunkLayout? {
        guard let chunk = chunks[id] else { return nil }
        let copies = (pieces[id] ?? [id]).map { counting($0).map { ($0.node, $0.state) } }
        return ChunkLayout(
            needed: chunk.pieces?.needed ?? 0, wanted: chunk.quorum, copies,
            whole: counting(id).map { ($0.node, $0.state) })
    }
}
