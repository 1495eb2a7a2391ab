import QuloudCore
import QuloudOwner
import QuloudRuntime

/// The files that come back with the settings. Two updates at once can overwrite each other, which the next one mends.
extension OwnerService {
    /// Has the next catalog head name exactly these files.
    /// - Parameters:
    ///   - secrets: nil for one that cannot be read now. Its earlier copy stays, since that may be the only one.
    ///   - excludeFiles: paths. Backups keep known ones up to date, so that no sleeping disk is woken for them here.
    package func propose(secrets: [SavedFiles.Name: [UInt8]?], excludeFiles: [String]) async throws {
        let keeper = FileKeeper(context)
        let known = try await keeper.proposed()
        var wanted = secrets.mapValues { $0.map(SavedFiles.Content.bytes) }
        for path in excludeFiles {
            let name = SavedFiles.Name(.excludes, path)
            var content = known?[name]
            if content == nil, let bytes = try? await excludeFile(at: path) { content = .bytes(bytes) }
            wanted.updateValue(content, forKey: name)
        }
        try Task.checkCancellation()
        var files = wanted.compactMapValues(\.self)
        if files.count < wanted.count {
            let earlier = try await keeper.earlier()
            for name in wanted.keys where files[name] == nil { files[name] = earlier[name] }
        }
        try await keeper.propose(SavedFiles(files))
    }

    /// Replaces the copy of an exclude file that a backup has just read. The backup goes on if that fails.
    func propose(excludeFile path: String, _ bytes: [UInt8]) async {
        guard !context.settings.readsOnly else { return }
        do {
            let (keeper, name) = (FileKeeper(context), SavedFiles.Name(.excludes, path))
            var contents = try await keeper.earlier().contents
            contents[name] = .bytes(bytes)
            let files = SavedFiles(contents)
            try await keeper.propose(files)
            guard files[name] == .tooLarge else { return }
            throw Failure(
                .failed, "\(path) does not fit into the \(Wording.bytes(SealedChunk.plainSizeMax)) for saved files",
                hint: "keep it in a folder that is backed up")
        } catch {
            logger.tellFailure(of: "saving an exclude file for a recovery", error)
        }
    }
}
