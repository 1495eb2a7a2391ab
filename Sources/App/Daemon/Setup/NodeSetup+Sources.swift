import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// The steps by which one recovery covers several sources.
extension NodeSetup {
    /// The lost machine's stores that are awaited, and are where they used to be.
    func storesAtHand(_ report: RecoverReport, _ estate: Estate, besides known: [Configuration.Store]) async
        -> [Configuration.Store]
    {
        let paths = ConfigurationPaths.current(environment: Environment.all())
        let saved = estate.settings.flatMap { try? PortableSettings(stored: $0, paths: paths) }?.stores ?? []
        let awaited = Set((report.awaited ?? []).map(\.id)).subtracting(known.map(\.id))
        var found: [Configuration.Store] = []
        for former in saved where awaited.contains(former.id) {
            // If its key cannot be written, `inheritFiles` says so.
            let store = (try? directory.restoringKey(of: former, from: estate.files.saved)) ?? former
            // One that is not there stays awaited, and the report says so.
            if (try? await StoreChoice(store).look())?.id?.description == store.id { found.append(store) }
        }
        return found
    }
}
