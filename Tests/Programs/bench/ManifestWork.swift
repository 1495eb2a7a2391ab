import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudOwner
import QuloudRuntime
import QuloudSQLite
import QuloudSystem

/// Many snapshots of many files, whose manifests lie in the catalog: looking for a name, going through folders as a mount does, and finding
/// out what is wanted. Times are of the whole; memory is what this process took at most meanwhile.
struct ManifestWork {
    let path: String
    let files: Int
    let snapshots: Int
    private static let partSize = 700_000

    private func context(_ catalog: SQLiteOwnerCatalog) throws -> OwnerContext {
        let root = SecretBytes(copying: [UInt8](repeating: 1, count: OwnerKeys.rootCount))
        return OwnerContext(
            keys: try OwnerKeys(root: root), catalog: catalog, broker: BrokerChannel(in: ConnectionSlot()),
            time: SystemTime(),
            entropy: SystemEntropy(), settings: OwnerSettings(), ownNode: nil)
    }

    func run() async throws -> JSONValue {
        let catalog = try await SQLiteOwnerCatalog.open(at: path)
        let context = try context(catalog)
        try await fill(context)
        var report: [JSONValue.Field] = [.init("files", .integer(files)), .init("snapshots", .integer(snapshots))]
        func measure(_ name: String, _ work: () async throws -> Int) async throws {
            PeakMemory.reset()
            let start = ContinuousClock.now
            let count = try await work()
            let took = (ContinuousClock.now - start) / .milliseconds(1)
            report.append(
                .init(
                    name,
                    .object([
                        .init("milliseconds", .number(took)), .init("found", .integer(count)),
                        .init("peakMiB", .integer(PeakMemory.mebibytes)),
                    ])))
        }
        let all = try await catalog.snapshots()
        for (name, pattern) in [
            ("one name", Synthetic.name(files / 2)), ("pattern", "*e-*\(files / 2)*"), ("nothing", "no*thing"),
        ] {
            try await measure("find: \(name)") {
                guard let pattern = SearchPattern(Array(pattern.utf8)) else { throw WrongAnswer("a pattern") }
                var count = 0
                try await ManifestSearch(context).run(all, where: pattern.matches, take: { _ in count += 1 })
                return count
            }
        }
        try await measure("prune: what is wanted") {
            var wanted = WantedChunks(context)
            for snapshot in all { try await wanted.add(snapshot) }
            return try await catalog.chunks(numberedAfter: 0, limit: files * 2).count { wanted.contains($0.number) }
        }
        try await measure("mount: every folder") {
            let browser = SnapshotBrowser(context)
            guard let last = all.last else { return 0 }
            var count = 0
            for folder in 0..<files / Synthetic.filesPerDirectory {
                guard let place = TreePath(Array(Synthetic.directory(folder).dropFirst())) else { continue }
                count += try await browser.entries(of: place, in: last).count
            }
            return count
        }
        try await catalog.close()
        return .object(report)
    }

    // MARK: Making them

    /// Each snapshot has changed files in one of a hundred folders.
    private func fill(_ context: OwnerContext) async throws {
        let sealer = try ChunkSealer(
            keys: context.keys.own, proofs: context.keys.ownership.proofs, compressionLevel: 1)
        var known: [Int: [ChunkRef]] = [:]
        for start in stride(from: 0, to: files, by: 10_000) {
            try await context.catalog.prepare((start..<min(start + 10_000, files)).map(Synthetic.prepared))
        }
        let folders = files / Synthetic.filesPerDirectory
        // What begins with a folder has its number.
        let perPart = max(1, Self.partSize / 230 / Synthetic.filesPerDirectory)
        for snapshot in 0..<snapshots {
            for part in 0...((folders - 1) / perPart) where known[part] == nil || (part + snapshot) % 100 == 0 {
                let range = part * perPart..<min((part + 1) * perPart, folders)
                known[part] = [try await keep(records(range, snapshot), sealer, context)]
            }
            let parts = known.sorted { $0.key < $1.key }.map(\.value)
            let root = try await keep(ManifestRoot(parts: parts).encoded, sealer, context)
            let last = try await context.catalog.head()?.mark
            _ = try await context.catalog.advance(
                to: HeadRecord(sequence: UInt64(snapshot + 1), bytes: [UInt8(snapshot)]), after: last,
                adding: [Synthetic.snapshot(snapshot + 1, manifest: root)], forgetting: [], at: Synthetic.now)
        }
    }

    private func records(_ folders: Range<Int>, _ snapshot: Int) throws -> [ManifestRecord] {
        try folders.flatMap { folder in
            var records: [ManifestRecord] = []
            let attributes = EntryAttributes(
                mode: 0o644, user: 1000, group: 1000, modifiedSeconds: Int64(snapshot), modifiedNanoseconds: 0)
            guard let place = TreePath(Array(Synthetic.directory(folder).dropFirst())) else {
                throw WrongAnswer("a path")
            }
            records.append(.directory(place, attributes))
            for number in folder * Synthetic.filesPerDirectory..<(folder + 1) * Synthetic.filesPerDirectory {
                let file = Synthetic.file(number)
                guard let path = place.appending(file.name) else { throw WrongAnswer("a name") }
                records.append(.file(path, attributes, size: 400_000, try FileContent.decode(file.content)))
            }
            return records
        }
    }

    private func keep(_ records: [ManifestRecord], _ sealer: ChunkSealer, _ context: OwnerContext) async throws
        -> ChunkRef
    {
        var writer = WireWriter()
        for record in records { record.write(to: &writer) }
        let ref = try await keep(writer.bytes, sealer, context)
        try await context.catalog.keepPaths([ref.id: PathList.encode(records.compactMap(\.path))])
        return ref
    }

    private func keep(_ plaintext: [UInt8], _ sealer: ChunkSealer, _ context: OwnerContext) async throws -> ChunkRef {
        let fingerprint = context.keys.own.fingerprint(of: SHA256.tree(plaintext))
        let sealed = try sealer.seal(plaintext, fingerprint: fingerprint)
        try await context.catalog.prepare([
            PreparedChunk(
                chunk: CatalogChunk(
                    id: sealed.id, epoch: context.keys.own.epoch, fingerprint: fingerprint,
                    contentKey: sealed.contentKey,
                    plainSize: plaintext.count, sealedSize: sealed.bytes.count, purpose: .metadata, quorum: 3,
                    createdAt: Synthetic.now), source: [])
        ])
        try await context.catalog.keepSealed(sealed.bytes, of: sealed.id)
        return sealed.ref
    }
}

/// What this process had in memory at most since the last reset.
private enum PeakMemory {
    static func reset() {
        guard let file = fopen("/proc/self/clear_refs", "w") else { return }
        fputs("5", file)
        fclose(file)
    }

    static var mebibytes: Int {
        guard let file = fopen("/proc/self/status", "r") else { return 0 }
        defer { fclose(file) }
        var line = [CChar](repeating: 0, count: 256)
        while fgets(&line, 256, file) != nil {
            let text = String(decoding: line.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
            if text.hasPrefix("VmHWM:") { return (Int(text.filter(\.isNumber)) ?? 0) / 1024 }
        }
        return 0
    }
}
