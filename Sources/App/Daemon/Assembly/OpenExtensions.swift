import QuloudBFV
import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudFiles
import QuloudJobs
import QuloudRooms
import QuloudSQLite
import QuloudSearch
import QuloudServices
import QuloudSharing
import QuloudStores
import QuloudSystem

/// The extensions, wired to their files in the data directory.
struct OpenExtensions: Sendable {
    let list: ExtensionList
    private let spool: SQLiteLogSpool?

    static func open(
        _ configuration: Configuration, directory: DataDirectory, keys: NodeKeys, hasOwner: Bool, logger: Logger
    ) async -> OpenExtensions {
        var extensions = NodeExtensions()
        extensions.search.indexes = TextIndexFolder(directory.path)
        let trustee =
            configuration.holder.trustee
            ? Trustee(keys, over: FileDeedStore(directory.deeds), note: logger.noting) : nil
        extensions.sharing = SharingExtension(trustee: trustee)
        extensions.sharing.rotateAfter = configuration.owner.rotateAfter
        extensions.jobs = JobExtension(
            .init(configuration, directory: directory, keys: keys, trustee: trustee, logger: logger))
        extensions.rooms = RoomExtension(
            .init(
                keys, time: SystemTime(), engine: configuration.engine, evaluatesFor: configuration.tables.evaluateFor))
        extensions.repair = RepairExtension(
            keys, store: FileRepairStore(directory.repair), canBeDelegate: hasOwner && !configuration.owner.readOnly)
        guard hasOwner else { return OpenExtensions(list: extensions.list, spool: nil) }
        let trustees = TrusteeFile(directory, logger: logger)
        extensions.sharing.resume(trustees.read()) { trustees.write($0) }
        let (spool, logs) = await openLogs(configuration.log.rules, directory)
        extensions.eventLogs = EventLogExtension(logs)
        extensions.eventLogs.objection = { [rooms = extensions.rooms] in
            try await rooms.objection(to: $0, isTrim: $1, in: $2)
        }
        return OpenExtensions(list: extensions.list, spool: spool)
    }

    func close() async { try? await spool?.close() }

    /// Backups go on without event logs.
    private static func openLogs(
        _ rules: LogRules, _ directory: DataDirectory
    ) async -> (SQLiteLogSpool?, Result<EventLogs, Failure>) {
        do throws(CatalogError) {
            let spool = try await SQLiteLogSpool.open(at: directory.logs)
            return (spool, .success(EventLogs(spool, rules, time: SystemTime())))
        } catch {
            let hint =
                error.kind == .damaged
                ? "move \(directory.logs) aside; uploaded events come back from the holders, but the others are lost"
                : "fix the problem, then restart the node"
            return (nil, .failure(Failure(.failed, "cannot open the event logs: \(error)", hint: hint)))
        }
    }
}
