import QuloudBFV
import QuloudConfiguration
import QuloudFiles
import QuloudRooms
import QuloudServices

extension Configuration {
    fileprivate var engine: BFVProgram {
        BFVProgram(folder: bfv.folder, otherwise: directory.engine, timeout: bfv.timeout)
    }
}

extension RoomExtension: WiredExtension {
    static func open(_ configuration: Configuration, in environment: NodeEnvironment, beside _: ExtensionList) -> Self {
        Self(
            Equipment(
                environment.keys, time: SystemTime(), engine: configuration.engine,
                evaluatesFor: configuration.tables.evaluateFor))
    }

    /// - Parameter configuration: nil installs the engine for all nodes of this machine.
    package static func installEngine(for configuration: Configuration?) async throws -> (
        folder: String, version: String
    ) {
        let own = configuration.map {
            $0.bfv.folder.isEmpty ? DataDirectory(path: $0.node.dataDirectory).engine : $0.bfv.folder
        }
        let folder = own ?? BFVProgram.machineFolder
        return (folder, try await BFVSetup(into: folder).run())
    }

    package static func table(in file: CSVFile, _ reading: TableReading, _ configuration: Configuration) async throws
        -> PlainTable
    {
        try await file.table(reading, BFV(configuration.engine))
    }

    /// The engine is optional, so only one that is installed or needed is tried.
    static func examine(_ configuration: Configuration) async -> [Finding] {
        let engine = configuration.engine
        guard engine.folder != nil || !configuration.tables.evaluateFor.isEmpty else { return [] }
        let finding = await check("bfv", hint: "run `quloud bfv setup`") {
            let version = try await BFV(engine).selfTest().version
            return "\(version) passes its self-test, \(engine.socket.map { "through \($0)" } ?? "as a child process")"
        }
        return [finding]
    }
}
