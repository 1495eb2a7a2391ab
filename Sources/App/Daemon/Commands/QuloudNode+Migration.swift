import QuloudConfiguration
import QuloudCore
import QuloudMigration
import QuloudServices
import QuloudSystem

/// What `quloud migrate` reads from.
package struct MigrationSource: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case restic, borg
        case firstRelease = "quloud-0.1"
    }

    package var kind: Kind
    /// A repository, or the first release's configuration file.
    package var location: String?
    /// Absolute, as are the other paths.
    package var program: String?
    package var passwordFile: String?
    package var scratch: String?

    package init(_ kind: Kind, at location: String?) { (self.kind, self.location) = (kind, location) }
}

extension QuloudNode {
    /// Imports another program's snapshots. That program runs as whoever called this.
    package static func migrate(
        from source: MigrationSource, _ options: Migration.Options, configuration: Configuration,
        environment: [String: String], logger: Logger, emit: @escaping Emit
    ) async throws -> MigrationReport {
        let directory = configuration.directory
        try directory.requireNode()
        let user = ProcessUser.owner(of: directory.path).flatMap { ProcessUser.isRoot && $0 != 0 ? $0 : nil }
        let workspace = try await Workspace(
            in: source.scratch ?? directory.path,
            reserve: source.scratch == nil ? Int64(configuration.holder.reserveFree) : 0, for: user)
        do {
            let repository = try await source.open(environment, isShared: user != nil, in: workspace)
            let report = try await asking(configuration, withFabric: !options.isDry, logger: logger) { node in
                try await Migration(from: repository, to: node, options, emit: emit).run()
            }
            try await workspace.close()
            return report
        } catch {
            try? await workspace.close()
            throw error
        }
    }
}

extension MigrationSource {
    fileprivate func open(
        _ environment: [String: String], isShared: Bool, in workspace: Workspace
    ) async throws -> any ForeignRepository {
        var access = RepositoryAccess(environment: environment)
        (access.location, access.program, access.isShared) = (location, program, isShared)
        access.askPassword = {
            let typed = try? await OwnerKeyFile.pool.run { try Terminal.askSecret("repository password: ") }
            return typed.map { String(decoding: $0, as: UTF8.self) }
        }
        switch kind {
        case .restic:
            if let passwordFile {
                access.environment["RESTIC_PASSWORD_FILE"] = passwordFile
                access.environment["RESTIC_PASSWORD_COMMAND"] = nil
            }
            return try await ResticRepository(access, in: workspace)
        case .borg:
            if let passwordFile {
                let text = TextFile.text(try BoundedFile.read(passwordFile, sizeMax: 4096))
                access.environment["BORG_PASSPHRASE"] = String(text.prefix { !$0.isNewline })
            }
            return try await BorgRepository(access, in: workspace)
        case .firstRelease:
            return try await FirstReleaseRepository(access, data: try oldDataDirectory(environment), in: workspace)
        }
    }

    /// Only this one key is read: today's rules need not hold for the others.
    private func oldDataDirectory(_ environment: [String: String]) throws -> String {
        let (file, paths) = (location ?? "", ConfigurationPaths.current(environment: environment))
        let entries: [TOMLEntry]
        do { entries = try TOMLDocument.entries(of: try BoundedFile.read(file, sizeMax: 1 << 20)) } catch let error
            as TOMLError
        {
            throw Failure(
                .usage, "\(file):\(error.line): not valid TOML: \(error.message)", hint: "specify the old node.toml")
        }
        guard case .string(let named)? = entries.first(where: { $0.path == "node.data_dir" })?.value else {
            return paths.defaultDataDirectory
        }
        return paths.absolute(named, from: String(file[..<(file.lastIndex(of: "/") ?? file.startIndex)]))
    }
}
