import QuloudCore
import QuloudSQLite
import QuloudTestKit

/// What the catalog knows of chunks in pieces: as they are placed, healed, and forgotten.
struct PiecesSubject: CrashSubject {
    static let name = "pieces"

    func open(_ folder: String) async throws -> SQLiteOwnerCatalog {
        var options = Database.Options()
        options.checkpointPages = 30
        return try await SQLiteOwnerCatalog.open(at: "\(folder)/catalog", options: options)
    }

    /// Chunk 1 has the pieces 10, 11 and 12, chunk 2 those from 20.
    func script() -> [CrashAction<SQLiteOwnerCatalog>] {
        [
            prepare(1), place([10: 5, 11: 6]), prepare(2), place([12: 7, 20: 5]), place([21: 6, 22: 7]),
            lose(10, on: 5), place([10: 8]), letGo(1, copies: [(10, 5), (10, 8), (11, 6), (12, 7)]),
            released(11, at: 6),
            lose(21, on: 6), place([21: 9]), released(12, at: 7),
        ]
    }

    private typealias Action = CrashAction<SQLiteOwnerCatalog>
    private static let there: [[UInt8]?] = [Array("there".utf8)]

    private static func pieces(of whole: UInt64) -> [UInt64] { (0..<3).map { whole * 10 + $0 } }

    private func prepare(_ number: UInt64) -> Action {
        var whole = Sample.chunk(number, quorum: 3, fingerprint: number + 100)
        whole.pieces = PieceCounts(needed: 2, total: 3)
        let pieces = Self.pieces(of: number).enumerated().map { place, id in
            var piece = Sample.chunk(id, quorum: 1)
            piece.piece = PiecePlace(place, of: whole.id)
            return piece
        }
        let values =
            [number].map { ("chunk \($0)", Self.there) } + Self.pieces(of: number).map { ("piece \($0)", Self.there) }
        let change = CrashChange(Dictionary(uniqueKeysWithValues: values), isAtomic: true)
        return Action(change) { [whole] catalog, _ in
            try await catalog.prepare([PreparedChunk(chunk: whole, source: [], pieces: pieces)])
        }
    }

    private func place(_ copies: [UInt64: UInt64]) -> Action {
        let values = copies.map { ("copy \($0) on \($1)", Self.there) }
        let change = CrashChange(Dictionary(uniqueKeysWithValues: values), isAtomic: true)
        return Action(change) { catalog, _ in
            try await catalog.record(copies.map { Sample.accepted(Sample.replica($0, on: $1)) })
        }
    }

    private func lose(_ piece: UInt64, on node: UInt64) -> Action {
        Action(CrashChange(["copy \(piece) on \(node)": [nil]], isAtomic: true)) { catalog, _ in
            let lost = ReplicaState.lost(.refuted, at: Timestamp(seconds: 150))
            try await catalog.overwrite([Sample.replica(piece, on: node, lost)])
        }
    }

    /// - Parameter copies: with the one whose proof was wrong: something may lie there.
    private func letGo(_ number: UInt64, copies: [(UInt64, UInt64)]) -> Action {
        var values: [String: [[UInt8]?]] = ["chunk \(number)": [nil]]
        for piece in Self.pieces(of: number) { values["piece \(piece)"] = [nil] }
        for (piece, node) in copies {
            values["copy \(piece) on \(node)"] = [nil]
            values["release \(piece) at \(node)"] = Self.there
        }
        return Action(CrashChange(values, isAtomic: true)) { catalog, _ in
            try await catalog.letGo([ChunkID.numbered(number)])
        }
    }

    private func released(_ piece: UInt64, at node: UInt64) -> Action {
        Action(CrashChange(["release \(piece) at \(node)": [nil]], isAtomic: true)) { catalog, _ in
            try await catalog.noteReleased([.numbered(piece)], at: .numbered(node))
        }
    }

    func recover(_ folder: String) async throws -> CrashLedger.Values {
        let catalog = try await open(folder)
        try await catalog.checkIntegrity()
        let there = Array("there".utf8)
        var found: CrashLedger.Values = [:]
        let wholes = try await catalog.chunks([.numbered(1), .numbered(2)])
        let pieces = try await catalog.pieces(of: Array(wholes.keys))
        for (id, whole) in wholes {
            found["chunk \(id.number)"] = there
            let ids = pieces[id, default: []].map(\.id)
            for piece in ids { found["piece \(piece.number)"] = there }
            let copies = try await catalog.replicas(of: ids).values.joined().filter(\.state.counts)
            for copy in copies { found["copy \(copy.chunk.number) on \(copy.node.number)"] = there }
            guard whole.liveReplicas == copies.count else { throw Broken("pieces are miscounted") }
        }
        for node in 5...9 {
            let releases = try await catalog.releases(
                at: .numbered(UInt64(node)), by: Timestamp(seconds: 1 << 40), limit: 100)
            for release in releases { found["release \(release.id.number) at \(node)"] = there }
        }
        return found
    }
}
