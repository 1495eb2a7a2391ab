import QuloudCore

/// The chunks that a snapshot needs. Those of each part of its manifest are kept in the catalog, so only new parts are read.
struct SnapshotChunks: Sendable {
    struct Found: Sendable {
        var known = ChunkSet()
        /// Nil if the catalog knows them all.
        var unknownBytes: Int64?

        init() {}

        init(_ refs: [ChunkRef], in catalog: any ReleaseCatalog) async throws(CatalogError) {
            let numbers = try await catalog.numbers(of: refs.map(\.id))
            known = ChunkSet(numbers.values)
            let unknown = Dictionary(
                refs.filter { numbers[$0.id] == nil }.map { ($0.id, $0.sealedSize) }, uniquingKeysWith: max)
            unknownBytes = unknown.isEmpty ? nil : Int64(unknown.values.reduce(0, +))
        }

        mutating func add(_ other: Found) {
            known.formUnion(other.known)
            if let more = other.unknownBytes { unknownBytes = (unknownBytes ?? 0) + more }
        }
    }

    private(set) var content = Found()
    private(set) var manifest: Found
    private(set) var databases: [TreePath: Found] = [:]

    private static let partsAtOnce = 256

    init(_ snapshot: Snapshot, in context: OwnerContext) async throws {
        let reader = ManifestReader(context)
        let root = try await reader.root(of: snapshot)
        manifest = try await Found([snapshot.manifest] + root.chunks, in: context.catalog)
        for parts in root.parts.pages(of: Self.partsAtOnce) { try await add(parts, reader, context.catalog) }
        guard !root.databases.isEmpty else { return }
        var (path, found) = (TreePath.base, [TreePath: Found]())
        for database in root.databases { found[database.path] = Found() }
        try await reader.records(of: snapshot, around: root.databases.map(\.path)) { records in
            for record in records {
                path = record.path ?? path
                guard found[path] != nil else { continue }
                found[path]?.add(try await Found(record.segments.map(\.chunk), in: context.catalog))
            }
        }
        databases = found
    }

    mutating func add(_ other: SnapshotChunks) {
        content.add(other.content)
        manifest.add(other.manifest)
        databases.merge(other.databases) { $1 }
    }

    private mutating func add(_ parts: [[ChunkRef]], _ reader: ManifestReader, _ catalog: any OwnerCatalog) async throws
    {
        let kept = try await catalog.tallies(parts.compactMap(\.first?.id))
        var new: [ChunkID: [UInt8]] = [:]
        for part in parts {
            try Task.checkCancellation()
            // The first chunk of a longer part may be another's too.
            let id = part.count == 1 ? part[0].id : nil
            var bytes = id.flatMap { kept[$0] }.map { WireReader($0) } ?? WireReader([])
            if let known = try? ChunkSet(from: &bytes) {
                content.known.formUnion(known)
                continue
            }
            let found = try await Found(reader.records(in: part).flatMap { $0.segments.map(\.chunk) }, in: catalog)
            content.add(found)
            guard let id, found.unknownBytes == nil else { continue }
            var writer = WireWriter()
            found.known.write(to: &writer)
            new[id] = writer.bytes
        }
        if !new.isEmpty { try? await catalog.keep(tallies: new) }
    }
}
