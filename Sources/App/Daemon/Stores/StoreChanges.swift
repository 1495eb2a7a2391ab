import QuloudConfiguration
import QuloudCore
import QuloudPresentation
import QuloudServices

/// Changes an own store that has been added, for a command, the web UI or the daemon itself. Each change is part
/// operation and part edit of the configuration.
package struct StoreChanges: StoreAdministration {
    package typealias Edit = @Sendable (inout ConfigurationEdit) throws -> Void

    private let node: any OperationRunner
    private let paths: ConfigurationPaths
    private let load: @Sendable () async throws -> Configuration
    private let edit: @Sendable (@escaping Edit) async throws -> Void

    /// - Parameter edit: saves a change, and returns once a running node has applied it.
    package init(
        on node: any OperationRunner, paths: ConfigurationPaths,
        load: @escaping @Sendable () async throws -> Configuration,
        edit: @escaping @Sendable (@escaping Edit) async throws -> Void
    ) {
        (self.node, self.paths, self.load, self.edit) = (node, paths, load, edit)
    }

    package func change(_ name: String, to values: [String: String]) async throws {
        try await edit { [paths] edit in
            let before = try edit.before(paths)
            var store = try before.store(called: name)
            for (key, value) in values { try store.set(key, to: value) }
            try edit.put(store, among: before.stores)
        }
    }

    // MARK: Making room

    package func makeRoom(
        in name: String, by kind: RoomChoice.Kind, of backup: String?, upTo snapshots: Int?, emit: @escaping Emit
    ) async throws -> MadeRoomReport {
        let choices = try await node.perform(RoomRequest(name, weighs: false), emit: emit).choices
        let listing = "run `quloud stores room \(Wording.argument(name))` to see the choices"
        guard let choice = choices.first(where: { $0.kind == kind && $0.backup == backup }) else {
            let words = [kind.rawValue, backup].compactMap(\.self).joined(separator: " ")
            throw Failure(
                .notFound, "\"\(words)\" is no choice for store \(name) now; nothing was changed", hint: listing)
        }
        guard choice.snapshots.count <= snapshots ?? .max else {
            throw Failure(.usage, "that would now forget more snapshots; nothing was changed", hint: listing)
        }
        // First, so that nothing is forgotten if the file cannot be written.
        if kind.policy != nil || kind == .stop { try await edit { try apply(choice, to: &$0) } }
        return try await node.perform(MakeRoomRequest(choice, in: name), emit: emit)
    }

    private func apply(_ choice: RoomChoice, to edit: inout ConfigurationEdit) throws {
        let sets = try edit.before(paths).backups
        guard let index = sets.firstIndex(where: { $0.name == choice.backup }) else {
            throw Failure(.notFound, "the configuration no longer has that set", hint: "run `quloud reload`")
        }
        var set = sets[index]
        if var policy = choice.kind.policy {
            policy.tags = set.keep.tags
            set.keep = policy
        }
        set.to = choice.to ?? set.to
        let (before, after) = (Configuration(backup: sets[index]), Configuration(backup: set))
        for key in ConfigurationKey.backupKeys where key.read(before) != key.read(after) {
            try edit.set(key, at: index, to: key.read(after) == key.defaultValue ? nil : key.text(key.read(after)))
        }
    }

    // MARK: Replacing

    package func beginReplacing(_ old: String, by new: String) async throws -> [String] {
        let configuration = try await load()
        let doubts = [configuration.doubt(aboutReplacing: old, by: new)].compactMap(\.self)
        if try Self.heir(new, of: old, in: configuration) != configuration.store(called: new) {
            try await edit { [paths] edit in
                let before = try edit.before(paths)
                try edit.put(try Self.heir(new, of: old, in: before), among: before.stores)
                try edit.addDestination(new, beside: old, paths)
            }
        }
        let stores = try await node.perform(StoresRequest()) { _ in }
        guard let needed = stores.first(where: { $0.name == old })?.sealedBytes,
            let space = stores.first(where: { $0.name == new })?.space, space.ownBytes + space.roomBytes < needed
        else { return doubts }
        let has = Wording.bytes(space.ownBytes + space.roomBytes)
        return doubts + ["store \(new) has room for \(has), but store \(old) holds \(Wording.bytes(needed))"]
    }

    /// The new store with the settings that it takes over.
    private static func heir(_ new: String, of old: String, in configuration: Configuration) throws
        -> Configuration.Store
    {
        let former = try configuration.store(called: old)
        guard var heir = configuration.stores.first(where: { $0.name == new }) else {
            throw Failure(
                .notFound, "there is no store named \(new)",
                hint: "add the new disk first, with `quloud stores add \(Wording.argument(new)) FOLDER`")
        }
        guard old != new else {
            throw Failure(.usage, "a store cannot replace itself", hint: "add the new disk under another name")
        }
        guard !former.isReadOnly, !heir.isReadOnly, !configuration.owner.readOnly else {
            throw Failure(.usage, "a store that is only read cannot replace another, or be replaced")
        }
        guard heir.replaces != old else { return heir }
        let names = configuration.stores.map(\.name)
        let running = configuration.stores.first {
            names.contains($0.replaces) && !Set([$0.name, $0.replaces]).isDisjoint(with: [old, new])
        }
        if let running {
            throw Failure(
                .usage, "store \(running.replaces) is still being replaced by \(running.name)",
                hint: "wait for that, or run `quloud stores replace \(Wording.argument(running.replaces)) --cancel`")
        }
        heir.replaces = old
        // Where a disk is kept says nothing about a server.
        guard heir.site.kind == former.site.kind else { return heir }
        (heir.isOffSite, heir.awayMax, heir.counts) = (former.isOffSite, former.awayMax, former.counts)
        return heir
    }

    package func stopReplacing(_ old: String) async throws {
        guard let heir = try await load().stores.first(where: { $0.replaces == old }) else {
            throw Failure(
                .notFound, "store \(old) is not being replaced", hint: "run `quloud stores` to list the stores")
        }
        try await change(heir.name, to: ["replaces": ""])
    }

    /// Fills and checks the new store, and then removes the one that it replaces.
    package func finishReplacing(by new: String, emit: @escaping Emit) async throws -> StoreStatus {
        var status = try await node.perform(ReplaceStoreRequest(new), emit: emit)
        let configuration = try await load()
        // It may have been cancelled meanwhile, or finished by another process.
        if let old = configuration.stores.first(where: { $0.name == status.replaces }),
            try configuration.store(called: new).replaces == old.name
        {
            try await drop(old, from: configuration)
        }
        status.replaces = nil
        return status
    }

    // MARK: Removing

    package func remove(_ name: String, isForced: Bool) async throws -> StoreRemoval {
        let configuration = try await load()
        let store = try configuration.store(called: name)
        try configuration.requireOtherDestinations(besides: name)
        let status = try await node.perform(StoresRequest(weighing: name)) { _ in }.first { $0.name == name }
        let stranded = try await node.perform(StrandedDataRequest(name)) { _ in }
        if !isForced { try await requireSpare(name, status, stranded) }
        try await drop(store, from: configuration)
        var text = "removed store \(name), and left its data in \(SafeText.line(store.place))"
        if !stranded.isEmpty {
            text +=
                "\nit had the only replica of \(SafeText.line(stranded.text))"
                + "\nif that is gone for good, `quloud repair --accept-losses` ends the alarm"
        }
        return StoreRemoval(status: status, text: text, advice: DiskMount.installed(on: store.place)?.leftoverAdvice)
    }

    private func requireSpare(_ name: String, _ status: StoreStatus?, _ stranded: [StrandedData]) async throws {
        let only = stranded.isEmpty ? "" : ", which has the only replica of \(stranded.text)"
        if status?.chunks ?? 0 > 0, try await node.perform(IfLostRequest(name), emit: { _ in }).shortfall != nil {
            throw Failure(
                .usage, "the newest backups could not be recovered without store \(name)\(only); nothing was changed",
                hint: "add another store and let it catch up, or add --force")
        }
        guard let sole = status?.soleBytes, sole > 0 else { return }
        let what = stranded.isEmpty ? "\(Wording.bytes(sole)) of forgotten or unfinished backups" : stranded.text
        throw Failure(
            .usage, "store \(name) has the only replica of \(what); nothing was changed",
            hint: "plug it in together with another store and run `quloud repair`, or add --force")
    }

    private func drop(_ store: Configuration.Store, from configuration: Configuration) async throws {
        do { _ = try await node.perform(GiveUpSourcesRequest([store.id])) { _ in } } catch let failure as Failure
            where failure.kind == .notFound
        {
            // No recovery knows of it.
        }
        try await edit { [paths] edit in
            let stores = try edit.before(paths).stores
            guard let index = stores.firstIndex(where: { $0.id == store.id }) else { return }
            for var heir in stores where heir.replaces == store.name {
                heir.replaces = ""
                try edit.put(heir, among: stores)
            }
            try edit.removeDestination(store.name, paths)
            try edit.remove(ConfigurationKey.store, at: index)
        }
        StoreChoice.forgetCredentials(of: store, in: configuration)
        // Without its store, the disk could not be ejected any more.
        for mount in DiskMount.installed(onlyFor: store.name, among: configuration.stores)
        where mount.place == store.place {
            try? await mount.eject()
        }
    }
}

extension Configuration {
    /// A warning if the two names look swapped. The file has the stores in the order in which they were added.
    package func doubt(aboutReplacing old: String, by new: String) -> String? {
        guard let going = stores.firstIndex(where: { $0.name == old }),
            let staying = stores.firstIndex(where: { $0.name == new }), staying < going, stores[staying].replaces != old
        else { return nil }
        return "this removes store \(old), which was added after store \(new); to remove \(new) instead, the command "
            + "is `quloud stores replace \(Wording.argument(new)) \(Wording.argument(old))`"
    }

    fileprivate func store(called name: String) throws(Failure) -> Store {
        if let store = stores.first(where: { $0.name == name }) { return store }
        throw Failure(.notFound, "there is no store named \(name)", hint: "run `quloud stores` to list the stores")
    }
}
