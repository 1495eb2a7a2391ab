import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud stores add`, `edit` and `convert`.
struct AddStoreCommand: Command {
    enum Origin: Sendable, Equatable {
        case place(String)
        case known
        /// With its configuration file, unless that is the packaged one.
        case bucketNode(String?)
    }

    var name: String
    var origin: Origin
    var options: StoreOptions

    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        let prepared = try await session.watching { _ in try await prepare(for: configuration, session) }
        let isKnown = configuration.stores.contains { $0.id == prepared.store.id }
        let edited: Session.Edited
        do {
            edited = try await session.edit { edit in
                let old = try edit.before(session.paths).stores
                try edit.put(prepared.store, among: old)
            }
        } catch {
            await prepared.undo()
            throw error
        }
        let request = StoresRequest(resuming: origin == .known ? nil : name)
        let status: StoreStatus?
        do {
            status = try await session.perform(request).first { $0.name == name }
        } catch {
            session.output.warning("the change to store \(name) is saved, but its state could not be read")
            throw error
        }
        // The service may see less of the machine than this command does.
        if let status, prepared.isNew, status.problem != nil || status.state == .unplugged {
            try await session.removeStore(name)
            await prepared.undo()
            throw Failure(
                .failed, status.problem ?? "the daemon cannot see \(status.place); nothing was changed",
                hint: status.hint ?? "mount the disk under /mnt, /media or /srv; in a container, make it a volume")
        }
        for warning in prepared.warnings { session.output.warning(warning) }
        guard let status else { return }
        let lines =
            [text(prepared, isKnown: isKnown)]
            + advice(prepared, isKnown: isKnown, edited.configuration)
        try session.conclude(status, text: lines.joined(separator: "\n"), nil)
    }

    private func prepare(for configuration: Configuration, _ session: Session) async throws -> StoreSetup.Prepared {
        let known = configuration.stores.first { $0.name == name }
        switch origin {
        case .place(let place):
            var choice = try options.choice(at: place, from: known, session)
            try choice.store.set("name", to: name)
            return try await StoreSetup(choice, for: configuration).prepare()
        case .known:
            let old = try configuration.store(named: name)
            let choice = try options.choice(at: nil, from: old, session)
            // A disk need not be there for this.
            guard choice.store.site != old.site || choice.credentials != nil else { return .unchanged(choice.store) }
            return try await StoreSetup(choice, for: configuration).prepare(mayRecreate: false)
        case .bucketNode(let given):
            let file = given.map { session.absolute(RawText($0)).text } ?? ConfigurationPaths.bucketFile
            // The packaged node's data directory is not in its file.
            let isPackaged = file == ConfigurationPaths.bucketFile
            let variables = isPackaged ? ["QULOUD_NODE_DATA_DIR": ConfigurationPaths.bucketDataDirectory] : [:]
            let loaded = try ConfigurationLoader.load(config: file, environment: variables, paths: session.paths)
            let node = loaded.configuration
            var choice = try options.choice(at: nil, from: try Self.store(of: node.holder, in: file), session)
            try choice.store.set("name", to: name)
            choice.credentials =
                try choice.credentials ?? BoundedFile.read(choice.store.credentialsFile, sizeMax: 64 << 10)
            return try await StoreSetup(choice, for: configuration).convert(node)
        }
    }

    private static func store(of holder: Configuration.Holder, in file: String) throws -> Configuration.Store {
        guard !holder.store.isEmpty else {
            throw Failure(
                .usage, "the node of \(file) has no bucket", hint: "name the bucket node's file with --node-config")
        }
        var store = Configuration.Store()
        (store.place, store.endpoint, store.region) = (holder.store, holder.s3Endpoint, holder.s3Region)
        (store.credentialsFile, store.counts) = (holder.s3CredentialsFile, true)
        store.isOffSite = store.isFarAway
        return store
    }

    private func text(_ prepared: StoreSetup.Prepared, isKnown: Bool) -> String {
        let verb = isKnown ? "changed" : prepared.isNew ? "created" : "added the existing"
        return "\(verb) store \(name) in \(SafeText.line(prepared.store.place))"
    }

    private static func protection(_ prepared: StoreSetup.Prepared) -> String {
        guard prepared.store.lockFor > .zero else {
            return "an intruder on this machine could erase the replica; --lock-for prevents that, with Object Lock"
        }
        guard prepared.isNew else {
            return "the running node extends the locks of the objects that are there; "
                + "`quloud stores` shows until when all are locked"
        }
        return "the bucket refused to delete a locked object, so an intruder on this machine cannot erase the replica"
    }

    private func advice(_ prepared: StoreSetup.Prepared, isKnown: Bool, _ configuration: Configuration) -> [String] {
        let store = prepared.store
        var lines: [String] = []
        guard !store.isReadOnly, !isKnown || !store.site.isDisk else { return [] }
        if store.site.isBucket {
            let forecast = BucketForecast(
                storedBytes: prepared.sealedBytes, samplePercent: store.samplePercent, lockFor: store.lockFor)
            lines.append(String(forecast.text.dropLast()))
            lines.append(Self.protection(prepared))
            lines.append(
                "write the bucket and its endpoint beside your recovery phrase; `quloud key show` prints the steps")
        } else if store.site.kind == .remote {
            lines.append("the node has its own copy of the remote's settings; `stores edit --credentials` renews it")
            lines.append(
                "keep the server's address and login beside your recovery phrase, because a recovery needs them")
        }
        let elsewhere = configuration.backups.filter { !$0.to.isEmpty && !$0.to.contains(name) }
        if case .bucketNode = origin {
            lines.append(
                "the bucket node is no longer needed; remove it from the network with `quloud friends remove NAME`")
        } else if !isKnown, let first = elsewhere.first {
            let (sets, argument) = (elsewhere.map { SafeText.line($0.name) }, Wording.argument(name))
            let options = (first.to + [name]).map { "--to \(Wording.argument($0))" }.joined(separator: " ")
            lines.append(
                elsewhere.count == configuration.backups.count
                    ? "no backup set goes there yet, because each names its destinations"
                    : "it gets your backups, except for \(Wording.shortList(sets)), whose destinations leave it out")
            lines.append("to send a set there too, run `quloud sets edit \(Wording.argument(first.name)) \(options)`")
            lines.append("if it takes the place of another store, run `quloud stores replace OLD \(argument)`")
        } else if prepared.sealedBytes > 0, !isKnown {
            lines.append("the running node copies your existing backups there; `quloud repair` does it now")
        } else if configuration.backups.isEmpty, !isKnown {
            lines.append("next, run `quloud sets add NAME FOLDER` or `quloud backup FOLDER`")
        }
        return lines
    }
}

extension Session {
    fileprivate func removeStore(_ name: String) async throws {
        _ = try await edit { edit in
            guard let index = try edit.before(paths).stores.firstIndex(where: { $0.name == name }) else { return }
            try edit.remove(ConfigurationKey.store, at: index)
        }
    }
}

extension Configuration {
    fileprivate func store(named name: String) throws(Failure) -> Store {
        if let store = stores.first(where: { $0.name == name }) { return store }
        throw Failure(.notFound, "there is no store named \(name)", hint: "run `quloud stores` to list the stores")
    }
}
