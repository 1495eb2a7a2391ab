import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension [Configuration.Store] {
    /// With a store that was found somewhere. One that is known keeps its settings, and takes the new place.
    func including(_ found: Configuration.Store) -> Self {
        guard let index = firstIndex(where: { $0.id == found.id }) else {
            var new = found
            if contains(where: { $0.name == found.name }) {
                new.name = "\(found.name.prefix(20))-\(found.id.prefix(6))"
            }
            return self + [new]
        }
        var all = self
        (all[index].place, all[index].endpoint, all[index].region) = (found.place, found.endpoint, found.region)
        (all[index].credentialsFile, all[index].asOf) = (found.credentialsFile, found.asOf)
        if found.asOf > 0 { all[index].isReadOnly = true }
        // A store may have been copied from a bucket to a disk or a remote.
        if !found.site.isBucket { all[index].lockFor = .zero }
        if found.site.isDisk { all[index].counts = false }
        return all
    }
}

extension NodeSetup {
    /// Finds the stores that a recovery is to read. Nothing is written before all of them have been found.
    func finding(_ sources: [StoreChoice], words: [String]) async throws -> NodeSetup {
        guard !sources.isEmpty else { return self }
        let keys = try OwnerKeys(root: TypedWords.root(words))
        var setup = self
        for source in sources { setup.sources.append(try await find(source, for: keys)) }
        for (index, source) in sources.enumerated() {
            try directory.create()
            try source.keepCredentials(for: &setup.sources[index], in: directory)
        }
        return setup
    }

    /// The catalog has the key of a configured store under any phrase, and can tell an earlier phrase from a later one.
    private func find(_ source: StoreChoice, for keys: OwnerKeys) async throws -> Configuration.Store {
        do { return try await source.found(for: keys) } catch let failure as Failure where failure.kind == .wrongKey {
            var found = try await source.found(for: nil)
            guard directory.hasCatalog, let known = configuration.stores.first(where: { $0.id == found.id }) else {
                throw failure
            }
            found.name = known.name
            return found
        }
    }

    /// Writes the lost machine's stores to the configuration, and those that the recovery has read.
    func inheritStores(from settings: [UInt8]?, into report: inout RecoverReport) throws {
        let paths = ConfigurationPaths.current(environment: Environment.all())
        let saved = settings.flatMap { try? PortableSettings(stored: $0, paths: paths) }?.stores ?? []
        guard !saved.isEmpty || !sources.isEmpty else { return }
        var edit = try ConfigurationEdit(file)
        let own = try edit.before(paths).stores
        let lost = saved.filter { one in !own.contains { $0.id == one.id } }
        let all = (lost + sources).reduce(own) { $0.including($1) }
        guard all != own else { return }
        for store in all { try edit.put(store, among: own) }
        try edit.save(paths)
        report.settings = report.settings ?? RestoredSettings(file: file)
        let earlier = report.settings?.stores ?? []
        report.settings?.stores = all.filter { !own.contains($0) || earlier.contains($0.name) }.map(\.name)
    }
}

extension QuloudNode {
    /// Carries out an operation with one more store to read from, in this process.
    package static func perform<Wanted: Operation>(
        _ operation: Wanted, reading source: StoreChoice, configuration: Configuration, logger: Logger,
        emit: @escaping Emit
    ) async throws -> Wanted.Report {
        var found = try await explained { try await source.found(for: nil) }
        found.isReadOnly = true
        // In a folder of its own, so that the catalog learns nothing from a disk of any age.
        return try await explained { [found] in
            try configuration.directory.requireNode()
            return try await OwnerBeside(configuration: configuration, source: (found, source)).with(
                logger: logger, emit: emit
            ) {
                let context = try $0.owner().context
                if let failure = NodeID(hex: found.id).flatMap({ context.stores[$0] })?.failure { throw failure }
                return try await $0.perform(operation, emit: emit)
            }
        }
    }
}
