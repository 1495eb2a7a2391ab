import QuloudCore
import Synchronization

/// How chunks lie of which the catalog does not know yet, as manifests told that were read: a recovery restores some files before it has learnt all.
package final class ToldPieces: Sendable {
    private let lists = Mutex<[ChunkID: PieceList]>([:])

    package init() {}

    func list(of chunk: ChunkID) -> PieceList? { lists.withLock { $0[chunk] } }
    func note(_ told: [PieceList]) { lists.withLock { lists in for list in told { lists[list.chunk] = list } } }
}
