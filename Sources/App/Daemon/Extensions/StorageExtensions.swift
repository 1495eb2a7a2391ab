import Glibc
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
import QuloudSystem

extension DatabaseExtension: WiredExtension {
    static func open(_: Configuration, in _: NodeEnvironment, beside _: ExtensionList) -> Self { Self() }
}

extension ObjectExtension: WiredExtension {
    static func open(_: Configuration, in _: NodeEnvironment, beside _: ExtensionList) -> Self { Self() }
}

extension SharingExtension: WiredExtension {
    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside _: ExtensionList) -> Self {
        let logger = environment.logger
        let deeds = FileDeedStore(environment.directory.deeds)
        var sharing = Self(
            trustee: configuration.holder.trustee ? Trustee(environment.keys, over: deeds, note: logger.noting) : nil)
        sharing.rotateAfter = configuration.owner.rotateAfter
        guard environment.hasOwner(configuration) else { return sharing }
        let file = environment.directory.state.trustees
        sharing.resume(file.readOrDiscard() ?? [:]) {
            do { try file.write($0) } catch { logger.tellFailure(of: "saving the trustees' confirmations", error) }
        }
        return sharing
    }

    func checkFiles(in environment: NodeEnvironment) async { _ = try? await trustee?.all() }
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

    func checkFiles(in environment: NodeEnvironment) async {
        let folder = environment.directory.repair
        let names = try? await DataDirectory.files.run {
            try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names()
        }
        let records = RepairRecords(FileRepairStore(folder), keys: environment.keys)
        // A name with a dot is a write that has not finished.
        for bytes in names ?? [] where !bytes.contains(UInt8(ascii: ".")) && !Task.isCancelled {
            do { _ = try await records.read(String(decoding: bytes, as: UTF8.self)) { try $0.raw($0.remaining) } } catch
            {
                environment.logger.noting(Note(.stateDamaged, Failure(explaining: error).message))
            }
        }
    }
}
