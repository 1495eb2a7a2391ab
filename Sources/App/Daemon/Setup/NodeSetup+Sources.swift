import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudOwner
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// The steps by which one recovery covers several sources.
extension NodeSetup {
    /// Whether this directory has a recovery that still awaits sources. Another one then adds to its catalog, because
    /// what it has heard from, such as the other disk of a rotation, may be out of reach by now.
    func continuesRecovery(_ request: RecoverRequest) async throws -> Bool {
        guard directory.hasOwner, directory.hasCatalog, !directory.isRecovering, !request.withForgotten,
            (try? RestoreHold(in: directory.state).isUntouched(among: [])) == true
        else { return false }
        let lock = try DirectoryLock(Array(directory.path.utf8))
        defer { lock.close() }
        // A catalog that cannot be read is moved aside.
        guard let catalog = try? await SQLiteOwnerCatalog.open(at: directory.catalog) else { return false }
        let awaited = try? await catalog.awaitedSources()
        try? await catalog.close()
        return awaited?.isEmpty == false
    }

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
