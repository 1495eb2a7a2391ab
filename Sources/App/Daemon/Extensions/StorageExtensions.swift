import QuloudConfiguration
import QuloudCore
import QuloudDatabases
import QuloudDelegation
import QuloudEventLogs
import QuloudFiles
import QuloudObjects
import QuloudRuntime
import QuloudServices
import QuloudSharing
import QuloudStores

extension DatabaseExtension: WiredExtension {
    static func open(_: Configuration, in _: NodeEnvironment, beside _: ExtensionList) -> Self { Self() }
}

extension ObjectExtension: WiredExtension {
    static func open(_: Configuration, in _: NodeEnvironment, beside _: ExtensionList) -> Self { Self() }
}

extension SharingExtension: WiredExtension {
    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside _: ExtensionList) async
        -> Self
    {
        let logger = environment.logger
        let deeds = FileDeedStore(environment.directory.deeds)
        var sharing = Self(
            trustee: configuration.holder.trustee ? Trustee(environment.keys, over: deeds, note: logger.noting) : nil)
        // Reports a damaged key share before somebody needs it.
        if environment.isDaemon { _ = try? await sharing.trustee?.all() }
        sharing.rotateAfter = configuration.owner.rotateAfter
        guard environment.hasOwner(configuration) else { return sharing }
        let file = environment.directory.state.trustees
        sharing.resume(file.readOrDiscard() ?? [:]) {
            do { try file.write($0) } catch { logger.tellFailure(of: "saving the trustees' confirmations", error) }
        }
        return sharing
    }
}

extension EventLogExtension: WiredExtension {
    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside _: ExtensionList)
        async throws -> Self
    {
        guard environment.hasOwner(configuration) else { return Self() }
        let path = environment.directory.logs
        do throws(CatalogError) {
            return Self(EventLogs(try await SQLiteLogSpool.open(at: path), configuration.log.rules, time: SystemTime()))
        } catch {
            let hint = "move \(path) aside; uploaded events come back from the holders, but the others are lost"
            throw Failure(.failed, "cannot open the event logs: \(error)", hint: error.kind == .damaged ? hint : nil)
        }
    }

    func close() async { try? await (logs?.spool as? SQLiteLogSpool)?.close() }
}

extension RepairExtension: WiredExtension {
    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside _: ExtensionList)
        async throws -> Self
    {
        let repair = Self(
            environment.keys, store: FileRepairStore(environment.directory.repair),
            canBeDelegate: environment.hasOwner(configuration) && !configuration.owner.readOnly,
            friends: environment.friends)
        try await repair.checkRevocations()
        return repair
    }
}
