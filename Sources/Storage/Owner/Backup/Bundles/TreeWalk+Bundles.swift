import QuloudCore
import QuloudCrypto

/// How a walk puts small files into bundles.
extension TreeWalk {
    /// Bundles a file that was read because it may have changed.
    func addToBundle(_ bytes: [UInt8], of file: File) async throws -> TakenFile {
        intake.count(bytes.count)
        var runs: [PendingSegment] = []
        if !bytes.isEmpty {
            let digest = SHA256.tree(bytes)
            var lifespan = BundleBuilder.Lifespan.long
            let earlier = file.cached?.onlySegment
            if earlier?.digest != digest {
                progress.update { $0.changedSmallBytes += Int64(bytes.count) }
                // Sets of two vaults take turns in the cache, so both pack their shared files again each time. Only
                // bundles that come out the same need no upload.
                let isOfOtherVault = earlier.map { !epochs.contains($0.chunk.epoch) } ?? false
                if let former = file.cached?.stamp, !isOfOtherVault {
                    let age = file.seenAt.since(Timestamp(seconds: former.modifiedSeconds))
                    lifespan = RebundleRule.lifespan(afterVersionOf: age)
                }
            }
            runs = [try await bundle.add(bytes, digest: digest, path: file.system, lifespan: lifespan)]
        }
        let entry = file.entry
        return TakenFile(runs: runs, size: Int64(bytes.count), attributes: entry.attributes, stamp: entry.stamp)
    }

    /// Moves an unchanged file to a new bundle. False if it has to stay where it is.
    func move(_ file: File, reading content: Result<[UInt8], TreeError>) async throws -> Bool {
        guard let cached = file.cached, let segment = cached.onlySegment else { return false }
        let bytes: [UInt8]
        switch content {
        case .success(let read): bytes = read
        // The snapshot has it as it was listed, like any file that changes during a backup.
        case .failure(let error) where error.kind == .changed || error.kind == .vanished: return false
        case .failure(let error):
            warn(file.system, "\(error.description); the snapshot has the copy that an earlier backup saved")
            return false
        }
        let digest = SHA256.tree(bytes)
        guard digest == segment.digest else {
            warn(
                file.system,
                "its content has changed although its size and times have not, so the snapshot has the copy that an "
                    + "earlier backup saved; restore the file, or back up once with --force-read to save it as it is")
            return false
        }
        let run = try await bundle.add(bytes, digest: digest, path: file.system, lifespan: .long)
        let size = Int64(bytes.count)
        let target = ManifestWriter.CacheTarget(directory: file.directory, name: cached.name, stamp: cached.stamp)
        items.append(Item(content: .file(file.path, file.entry.attributes, size: size, [run], cache: target)))
        progress.update {
            $0.bytes += size
            $0.movedFiles += 1
            $0.movedBytes += size
        }
        return true
    }
}
