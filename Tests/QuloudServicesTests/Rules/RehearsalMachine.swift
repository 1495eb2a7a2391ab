import QuloudCore
import QuloudServices
import QuloudTestKit

/// What a `Home` gives its rehearsals.
struct RehearsalMachine: Sendable {
    /// By the place of their store.
    let media = Latest<[String: @Sendable () -> any StoreMedium]>([:])
    /// The disk of the data directory has no room for a scratch catalog.
    let isFull = Latest(false)
    let unusableSettings = Latest<[UInt8]?>(nil)
    /// Runs before a rehearsal gets its catalog.
    let delay = Latest<@Sendable () async throws -> Void>({})

    var ports: RehearsalPorts {
        RehearsalPorts { site in
            guard let make = media.value[site.place] else { throw Failure(.notFound, "no store in \(site.place)") }
            return make()
        } openCatalog: { _ in
            try await delay.value()
            if isFull.value { throw CatalogError(.full, "the disk is full") }
            return InMemoryOwnerCatalog()
        } openIndex: {
            InMemoryChunkIndex()
        } checkSettings: { settings in
            if settings == unusableSettings.value { throw Failure(.usage, "unknown key") }
        }
    }
}
