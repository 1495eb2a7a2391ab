import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// The entry points of `quloud fix`.
extension QuloudNode {
    /// Writes `file` again for the node in the data directory of `defaults`.
    /// - Throws: `Failure`.
    package static func fixConfiguration(
        _ file: String, of defaults: Configuration, environment: [String: String], paths: ConfigurationPaths
    ) async throws -> FixReport {
        let fix = ConfigurationFix(file: file, directory: defaults.directory, environment: environment, paths: paths)
        return try await explained { try await fix.run() }
    }

    /// The parts that `fix` would replace: those that are certainly lost, and the named ones.
    package static func partsToFix(_ configuration: Configuration, named: Set<NodePart> = []) -> [NodePart] {
        NodeFix.parts(of: configuration, named: named)
    }

    /// - Throws: `Failure`.
    package static func fix(
        _ configuration: Configuration, configurationFile: String, _ choices: FixChoices, logger: Logger,
        emit: @escaping Emit
    ) async throws -> FixReport {
        let fix = NodeFix(
            configuration: configuration, file: configurationFile, choices: choices, logger: logger, emit: emit)
        return try await explained { try await fix.run() }
    }

    /// Keeps the copy for `quloud fix` up to date on a node whose daemon does not.
    package static func copyConfiguration(_ loaded: Configuration, from file: String, logger: Logger) async {
        guard !loaded.directory.daemon.isThere else { return }
        await ConfigurationCopy(in: loaded.directory).update(from: file, logger: logger)
    }

    /// Why the node in this data directory cannot run without `file`; nil if there is no node.
    package static func lostConfiguration(_ file: String, of defaults: Configuration) -> Failure? {
        guard defaults.directory.hadNode else { return nil }
        return Failure(
            .notFound, "a node already exists in \(defaults.directory.path), but \(file) is missing",
            hint: "run `quloud fix`, or specify the node's file with --config FILE")
    }
}
