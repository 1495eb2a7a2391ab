import QuloudCore

/// A path of a snapshot, and where its content is read.
package struct SourcePlace: Sendable, Equatable {
    package let name: SystemPath
    package var location: SystemPath

    package init(_ name: SystemPath, at location: SystemPath) { (self.name, self.location) = (name, location) }
}

extension [SourcePlace] {
    /// By the innermost place that has the path.
    package func location(of path: SystemPath) -> SystemPath {
        let place = filter { path.isAt(orBelow: $0.name) }.max { $0.name.count < $1.name.count }
        return place.map { $0.location + path.dropFirst($0.name.count) } ?? path
    }
}

/// A file whose content a program writes, once and in order.
package struct SourceStream: Sendable {
    /// Returns fewer than `count` bytes only at the end, and throws there if the program has failed.
    package typealias Read = @Sendable (_ count: Int) async throws(TreeError) -> [UInt8]

    let path: SystemPath
    let attributes: EntryAttributes
    /// What its program cannot write, once it has started.
    let omission: Latest<String?>
    let start: @Sendable () async throws(TreeError) -> Read

    package init(
        at path: SystemPath, _ attributes: EntryAttributes, omission: Latest<String?> = Latest(nil),
        start: @escaping @Sendable () async throws(TreeError) -> Read
    ) {
        (self.path, self.attributes, self.start) = (path, attributes, start)
        self.omission = omission
    }

    /// The same stream after its program has written the first part, by when a dump has fixed the moment that it shows.
    package func begun() async -> SourceStream {
        // More than the heading, which mariadb-dump writes before it starts its transaction.
        let headSize = 1 << 16
        do throws(TreeError) {
            let next = try await start()
            let head = try await next(headSize)
            let (unread, isAll) = (Latest(head[...]), head.count < headSize)
            let read: Read = { (count) throws(TreeError) in
                let bytes = Array(unread.value.prefix(count))
                unread.update { $0 = $0.dropFirst(count) }
                return isAll || bytes.count == count ? bytes : bytes + (try await next(count - bytes.count))
            }
            return SourceStream(at: path, attributes, omission: omission) { read }
        } catch {
            return SourceStream(at: path, attributes) { () throws(TreeError) in throw error }
        }
    }

    /// A size of 0 says that only a reader learns it.
    var entry: SourceEntry {
        let (seconds, nanoseconds) = (attributes.modifiedSeconds, attributes.modifiedNanoseconds)
        let stamp = FileStamp(
            device: 0, inode: 0, size: 0, modifiedSeconds: seconds, modifiedNanoseconds: nanoseconds,
            changedSeconds: seconds,
            changedNanoseconds: nanoseconds, links: 1)
        return SourceEntry(name: TreeWalk.name(of: path), kind: .file, attributes: attributes, stamp: stamp)
    }
}

/// This machine's folders as one backup sees them: some are read elsewhere, and some files are streams.
struct SourceView: SourceTree {
    private let tree: any SourceTree
    private let places: [SourcePlace]
    private let streams: [SystemPath: SourceStream]
    private let started = Latest<Set<SystemPath>>([])

    init(of tree: any SourceTree, places: [SourcePlace], streams: [SourceStream]) {
        (self.tree, self.places) = (tree, places)
        self.streams = Dictionary(streams.map { ($0.path, $0) }, uniquingKeysWith: { $1 })
    }

    func resolve(_ path: [UInt8]) async throws(TreeError) -> SystemPath { try await tree.resolve(path) }
    func resolvePresent(_ path: [UInt8]) async -> SystemPath { await tree.resolvePresent(path) }

    func entry(at path: SystemPath) async throws(TreeError) -> SourceEntry {
        if let stream = streams[path] { return stream.entry }
        do {
            let found = try await tree.entry(at: places.location(of: path))
            var entry = SourceEntry(
                name: TreeWalk.name(of: path), kind: found.kind, attributes: found.attributes, stamp: found.stamp,
                note: found.note)
            entry.holeBytes = found.holeBytes
            return entry
        } catch  where error.kind == .vanished {
            // A snapshot records the folders above its roots, which need not exist here.
            let inner = (places.map(\.name) + streams.keys).filter { $0 != path && $0.isAt(orBelow: path) }
            guard let first = inner.min(by: { $0.lexicographicallyPrecedes($1) }) else { throw error }
            let below = try await entry(at: first)
            var attributes = below.attributes
            (attributes.mode, attributes.xattrs) = (0o755, [])
            return SourceEntry(
                name: TreeWalk.name(of: path), kind: .directory, attributes: attributes, stamp: below.stamp)
        }
    }

    func names(in directory: SystemPath) async throws(TreeError) -> DirectoryNames {
        try await tree.names(in: places.location(of: directory))
    }

    private func isMoved(_ name: [UInt8], in directory: SystemPath) -> Bool {
        let path = TreeWalk.join(directory, name)
        return streams[path] != nil || places.contains { $0.name == path }
    }

    func entries(_ names: [[UInt8]], in directory: SystemPath) async throws(TreeError) -> [Result<
        SourceEntry, TreeError
    >] {
        var results = try await tree.entries(names, in: places.location(of: directory))
        for index in names.indices where isMoved(names[index], in: directory) {
            do { results[index] = .success(try await entry(at: TreeWalk.join(directory, names[index]))) } catch {
                results[index] = .failure(error)
            }
        }
        return results
    }

    /// A file that is elsewhere has to be opened instead.
    func read(_ files: [SourceEntry], in directory: SystemPath) async -> [Result<[UInt8], TreeError>] {
        var plain = await tree.read(
            files.filter { !isMoved($0.name, in: directory) }, in: places.location(of: directory))[...]
        return files.map {
            isMoved($0.name, in: directory) ? .failure(.isChanged) : plain.popFirst() ?? .failure(.isChanged)
        }
    }

    func open(_ path: SystemPath) async throws(TreeError) -> any AttributedSourceFile {
        guard let stream = streams[path] else { return try await tree.open(places.location(of: path)) }
        var isFirst = false
        started.update { isFirst = $0.insert(path).inserted }
        guard isFirst else { throw TreeError(.vanished, "a dump can be read only once") }
        return StreamedFile(entry: stream.entry, next: try await stream.start())
    }

    func volume(at path: SystemPath) async throws(TreeError) -> SourceVolume {
        streams[path] != nil ? .unknown : try await tree.volume(at: places.location(of: path))
    }

    func mountPoints() async -> Set<SystemPath> {
        let points = await tree.mountPoints()
        let shown = places.flatMap { place in
            points.filter { $0 != place.location && $0.isAt(orBelow: place.location) }.map {
                place.name + $0.dropFirst(place.location.count)
            }
        }
        return points.filter { places.location(of: $0) == $0 }.union(shown)
    }
}

private struct StreamedFile: AttributedSourceFile {
    let entry: SourceEntry
    let next: SourceStream.Read

    var stamp: FileStamp { entry.stamp }
    func currentStamp() -> FileStamp { entry.stamp }
    func attributes() -> (EntryAttributes, note: String?) { (entry.attributes, nil) }
    func dataRanges() -> [Range<Int64>] { [0..<Int64.max] }

    func read(at offset: Int64, count: Int, behind head: ArraySlice<UInt8>) async throws(TreeError) -> [UInt8] {
        Array(head) + (try await next(count))
    }
}

extension BackupTask {
    /// What this backup reads of a machine.
    package func view(of tree: any SourceTree) -> any SourceTree {
        places.isEmpty && streams.isEmpty ? tree : SourceView(of: tree, places: places, streams: streams)
    }
}
