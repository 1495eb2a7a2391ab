import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudOwner
import QuloudServices
import QuloudSystem

/// The saved files, as far as a recovery could read them.
struct FoundFiles: Sendable {
    var saved = SavedFiles()
    /// Why their chunk could not be read.
    var problem: String?
}

extension FoundFiles {
    init(_ context: OwnerContext) async throws {
        do { saved = try await FileKeeper(context).saved() } catch {
            try Task.checkCancellation()
            problem = Failure(explaining: error).message
        }
    }
}

/// Supplies each file that the configuration names and this machine lacks, and points the configuration at it. A file
/// that exists is left alone, so this can be repeated.
struct FilesReturn: Sendable {
    let found: FoundFiles
    let file: String
    let paths: ConfigurationPaths
    /// The file alone may not say where it is.
    let directory: DataDirectory
    /// Files in the data directory that the owner has written since the recovery.
    var spared: Set<String> = []

    /// - Returns: also the paths that are still missing.
    func run() throws -> (files: ReturnedFiles, missing: [String]) {
        var edit = try ConfigurationEdit(file)
        var configuration = try edit.before(paths)
        configuration.node.dataDirectory = directory.path
        var report = ReturnedFiles()
        var missing: [String] = []
        var isEdited = false
        // All at once: two settings may name one file.
        let absent = configuration.namedFiles.filter { (try? BoundedFile.exists($0.path)) != true }
        for named in absent {
            guard let bytes = found.saved[named.name]?.bytes else {
                guard let reason = reason(forLacking: named) else { continue }
                report.lacking.append(.init(purpose: named.purpose, reason: reason, hint: named.hint))
                if named.setting != nil { missing.append(named.path) }
                continue
            }
            if !spared.contains(named.home) { try directory.restore(bytes, to: named.home) }
            report.restored.append(.init(purpose: named.purpose, file: named.home))
            guard let (name, keys, index) = named.setting, named.path != named.home else { continue }
            try edit.set(try ConfigurationKey.find(name, among: keys), at: index, to: TOMLText.quote(named.home))
            isEdited = true
        }
        if isEdited { try edit.save(paths) }
        return (report, missing)
    }

    /// Nil where the lost machine did without it.
    private func reason(forLacking named: NamedFile) -> String? {
        guard named.isSaved else {
            let key = named.name.kind == .bucketKey ? "save_bucket_keys" : "save_database_passwords"
            return "is saved only with owner.\(key)"
        }
        if let problem = found.problem { return "could not be fetched (\(problem))" }
        if found.saved[named.name] == .tooLarge { return "was too large to save" }
        return named.setting == nil ? nil : "the lost machine had not saved"
    }
}

extension DataDirectory {
    /// The bucket with its saved key, if this machine lacks that; otherwise the store as it is.
    func restoringKey(of store: Configuration.Store, from files: SavedFiles) throws -> Configuration.Store {
        guard !store.site.isDisk, (try? BoundedFile.exists(store.credentialsFile)) != true,
            let key = files[.init(.bucketKey, store.id)]?.bytes
        else { return store }
        var restored = store
        restored.credentialsFile = credentialsFile(of: store)
        try restore(key, to: restored.credentialsFile)
        return restored
    }

    func restore(_ bytes: [UInt8], to home: String) throws {
        if home.hasPrefix(credentials + "/") { try DataDirectory(path: credentials).create() }
        try KeyFile.write(bytes, to: Array(home.utf8), replacing: true)
    }
}
