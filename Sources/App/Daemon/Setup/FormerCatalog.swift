import QuloudCore
import QuloudOwner
import QuloudSQLite
import QuloudServices

/// What a recovery needs to know of the catalog that it finds in the data directory.
struct FormerCatalog: Sendable {
    /// It was made on a new machine, by a recovery that has not heard from all sources.
    let isUnfinished: Bool
    /// The sources that the owner has given up, unless they have taken a head since.
    let givenUp: Set<NodeID>
    let isPhraseReplaced: Bool
    /// A history under a later phrase may replace this catalog if it contains one of these heads. Empty if none may.
    let ancestors: Set<HeadMark>
    /// Every head that it knows.
    let history: Set<HeadMark>
    /// Also those that it had forgotten.
    let snapshots: [Snapshot]
    /// Nil if no recovery made it.
    let recoveredAt: Timestamp?
    /// The settings that it had saved last.
    let settings: [UInt8]?

    /// Nil if there is none, or it cannot be read. A recovery moves such a one aside.
    init?(in directory: DataDirectory) async {
        guard directory.hasCatalog, let catalog = try? await SQLiteOwnerCatalog.open(at: directory.catalog) else {
            return nil
        }
        let read = try? await FormerCatalog(catalog, hold: RestoreHold(in: directory.state))
        try? await catalog.close()
        guard let read else { return nil }
        self = read
    }

    private init(_ catalog: any OwnerCatalog, hold: RestoreHold) async throws {
        let (record, head) = (try await catalog.recovery(), try await catalog.head())
        isUnfinished = record?.awaited.isEmpty == false && (try? hold.isUntouched(among: [])) == true
        givenUp = Set(record?.sources(.givenUp).map(\.id) ?? []).subtracting(try await catalog.acknowledgedHeads().keys)
        history = Set(try await catalog.history() + [head?.mark].compactMap(\.self))
        settings = try? await catalog.savedSettings()
        let listed = try await catalog.allSnapshots()
        let forgotten = try? await catalog.forgotten()
        snapshots = listed + (forgotten ?? []).map(\.snapshot)
        recoveredAt = record?.at
        guard let head else {
            (isPhraseReplaced, ancestors) = (false, [])
            return
        }
        isPhraseReplaced = try await catalog.isReplaced(CatalogHead.verified(head.bytes).key)
        if (try? hold.isUntouched(among: listed)) == true {
            ancestors = Set(try await catalog.history())
        } else {
            // It may have snapshots of its own, which the later history must contain too.
            ancestors = isPhraseReplaced ? [head.mark] : []
        }
    }
}
