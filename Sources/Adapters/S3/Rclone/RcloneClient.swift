import QuloudCore
import QuloudCrypto
import QuloudSystem
import Synchronization

/// Operations on the files in one folder of an rclone remote, and in its subfolders.
final class RcloneClient: ObjectClient {
    struct Entry: Decodable, Sendable {
        let name: String
        let size: Int64
        let isFolder: Bool

        private enum CodingKeys: String, CodingKey {
            case name = "Name"
            case size = "Size"
            case isFolder = "IsDir"
        }
    }

    private struct Listing: Decodable { let list: [Entry]? }
    private struct Lookup: Decodable { let item: Entry? }
    private struct Usage: Decodable { let free: Int64? }

    /// Has the uploads that are under way. Their names begin with the time.
    static let unfinished = "tmp"
    /// No upload of a pack takes longer, even on the slowest line.
    private static let unfinishedFor: Duration = .seconds(3 * 3600)
    /// Other uploads may have taken this much at the time of a failure, and have been deleted since.
    private static let nearlyFull: Int64 = 64 << 20
    /// Bytes a second. With less, the uploads that share it would miss their deadlines.
    private static let leastLimit = Double(4 * S3Settings.leastRate)
    private static let remote = RcloneSandbox.alias + ":"
    // Not stored: the leak check cannot follow the tagged pointer of an indirect case.
    private static var root: JSONValue { .string(remote) }
    private static var spool: JSONValue { .string(RcloneSandbox.writable) }
    private static var brief: JSONValue { ["noModTime": true, "noMimeType": true] }

    let line: RcloneLine
    private let sweptAt = Mutex<Duration?>(nil)
    private let uploadRate: @Sendable () -> Double?
    private let wasLimited = Flag()
    private let unsynced = Mutex(UnsyncedFiles())

    init(_ line: RcloneLine, uploadRate: @escaping @Sendable () -> Double?) {
        (self.line, self.uploadRate) = (line, uploadRate)
    }

    /// A pool's thread may hold the line until a command has exited, which would leave rclone's folder behind.
    deinit { line.close() }

    var naming: (place: String, setting: String) { (line.address.description, "the remote and its path") }

    func get(_ key: String) async throws(BlobStoreError) -> [UInt8]? {
        guard let part = try await part(of: key, at: 0, count: S3Client.objectMax, isOfFile: false) else { return nil }
        guard part.objectSize <= S3Client.objectMax else {
            throw BlobStoreError(.tooLarge, "cannot read \(line.address)/\(key): the file is too large")
        }
        return part.bytes
    }

    func get(_ key: String, at offset: Int64, count: Int) async throws(BlobStoreError) -> S3Part? {
        try await part(of: key, at: offset, count: count, isOfFile: true)
    }

    private func part(of key: String, at offset: Int64, count: Int, isOfFile: Bool) async throws(BlobStoreError)
        -> S3Part?
    {
        let request = RcloneRequest(reading: key, in: Self.remote, at: offset, count: count)
        switch try await send(request, accept: { $0.part(at: offset, count: count) }) {
        case .success(let part): return part
        case .failure(.missing): return nil
        case .failure(let fault):
            throw error(fault, "read", key, kind: isOfFile && fault.mayBeOfFile ? .failed : .absent)
        }
    }

    /// Every backend may leave a part of a file under its name, so the file gets that name last.
    func put(_ key: String, _ bytes: [UInt8]) async throws(BlobStoreError) {
        await sweep()
        unsynced.withLock { $0.forget(key) }
        let result = try await line.attempt { rclone throws(RcloneFault) in
            let name = "\(line.time.now.milliseconds / 1000)-\(Hex.encode(RandomSource.bytes(12)))"
            let temporary = "\(Self.unfinished)/\(name)"
            try await spool(bytes, as: name, in: rclone)
            do throws(RcloneFault) {
                try await limitUploads(of: rclone)
                var upload = Self.moving(name, in: Self.spool, to: temporary)
                upload.sending = bytes.count
                try await confirm(upload, rclone)
                try await requireSize(bytes.count, of: temporary, rclone)
                // A backend that cannot rename sends the file again.
                var rename = Self.moving(temporary, in: Self.root, to: key)
                rename.sending = bytes.count
                try await confirm(rename, rclone)
            } catch {
                throw await cleanUp(after: error, name, size: bytes.count, rclone)
            }
        }
        if case .failure(let fault) = result {
            throw error(fault, "write", key, kind: fault == .full ? .full : .absent)
        }
        unsynced.withLock { $0.add(.init(key: key, size: bytes.count, writtenAt: line.time.uptime)) }
    }

    /// Fails as for an outage if the newest files are gone or cut short, since that is how a power cut shows.
    func requireNewestFiles() async throws(BlobStoreError) {
        for file in unsynced.withLock({ $0.due(at: line.time.uptime) }) {
            let size: Int64?
            switch try await send(Self.lookingUp(file.key), accept: Self.lookup) {
            case .success(let found): size = found.item?.size
            case .failure(.missing): size = nil
            case .failure(let fault): throw error(fault, "read", file.key)
            }
            guard unsynced.withLock({ $0.settle(file) }), size != Int64(file.size) else { continue }
            throw BlobStoreError(
                .absent, "\(line.address) has lost files that were just written, as after a power cut",
                cause: .unreachable, remedy: "a running node lists the store, and writes them again")
        }
    }

    /// The node's limit only spaces packs out, and each would fill the router's buffer. Call it before every upload:
    /// an idle rclone saves up a burst of 4 MiB, which setting the limit discards.
    private func limitUploads(of rclone: RcloneProcess) async throws(RcloneFault) {
        let rate = uploadRate().map { Int(min(max($0, Self.leastLimit), 1e12)) }
        if rate != nil { wasLimited.raise() }
        if wasLimited.isRaised { try await confirm(RcloneRequest(uploadRate: rate), rclone) }
    }

    /// A full spool is this machine's problem, and must not pass for a full server.
    private func spool(_ bytes: [UInt8], as name: String, in rclone: RcloneProcess) async throws(RcloneFault) {
        do { try await confirm(RcloneRequest(spooling: bytes, as: name), rclone) } catch {
            await discard(name, in: Self.spool, rclone, after: error)
            throw error == .full ? .other("its temporary folder on this machine is full") : error
        }
    }

    private func requireSize(_ size: Int, of name: String, _ rclone: RcloneProcess) async throws(RcloneFault) {
        let found = try await line.send(Self.lookingUp(name), to: rclone, accept: Self.lookup)
        guard found.item?.size == Int64(size) else { throw .other("the server has kept only a part of the file") }
    }

    /// Returns the fault to report. A full SFTP server gives only a general error, so it is asked for its free space.
    private func cleanUp(after fault: RcloneFault, _ name: String, size: Int, _ rclone: RcloneProcess) async
        -> RcloneFault
    {
        await discard(name, in: Self.spool, rclone, after: fault)
        guard fault == .full || fault.mayBeOfFile else { return fault }
        await discard("\(Self.unfinished)/\(name)", in: Self.root, rclone, after: fault)
        guard case .other = fault else { return fault }
        let usage = try? await line.send(RcloneRequest("about", ["fs": Self.root]), to: rclone) {
            $0.status == 200 ? $0.decoded(Usage.self) : nil
        }
        return usage?.free.map { $0 < Int64(size) + Self.nearlyFull } == true ? .full : fault
    }

    /// Also for a task that was cancelled, or the spool would fill up.
    private func discard(_ name: String, in root: JSONValue, _ rclone: RcloneProcess, after fault: RcloneFault) async {
        guard fault != .silent, fault != .ended else { return }
        let request = RcloneRequest("deletefile", ["fs": root, "remote": .string(name)])
        await Task { try? await confirm(request, rclone) }.value
    }

    /// Deletes what a power cut or a lost connection has left. A failure shows in the write that follows.
    private func sweep() async {
        let isDue = sweptAt.withLock { last in
            guard last.map({ line.time.uptime - $0 >= Self.unfinishedFor }) ?? true else { return false }
            last = line.time.uptime
            return true
        }
        guard isDue, let entries = try? await entries(in: Self.unfinished) else { return }
        let newest = line.time.now.milliseconds / 1000 - Self.unfinishedFor.components.seconds
        for entry in entries where Int64(entry.name.prefix { $0 != "-" }).map({ $0 < newest }) == true {
            try? await delete("\(Self.unfinished)/\(entry.name)")
        }
    }

    func delete(_ key: String) async throws(BlobStoreError) {
        unsynced.withLock { $0.forget(key) }
        let request = RcloneRequest("deletefile", ["fs": Self.root, "remote": .string(key)])
        if case .failure(let fault) = try await send(request, accept: Self.isDone), fault != .missing {
            throw error(fault, "delete", key)
        }
    }

    func move(_ key: String, to target: String) async throws(BlobStoreError) {
        unsynced.withLock { $0.forget(key) }
        let request = Self.moving(key, in: Self.root, to: target)
        if case .failure(let fault) = try await send(request, accept: Self.isDone), fault != .missing {
            throw error(fault, "move", key)
        }
    }

    /// One folder at a time, so that no request grows with the store.
    func listWithSizes<Item>(
        _ folder: String, after start: String?, limit: Int, _ parse: (String, Int64?) -> Item?
    ) async throws(BlobStoreError) -> [Item] {
        let start = start ?? ""
        let top = try await keys(in: folder).keys.sorted().filter {
            $0 > start || $0.last == "/" && start.hasPrefix($0)
        }
        var (items, rest) = ([Item](), top[...])
        while items.count < limit, !rest.isEmpty {
            let group = Array(rest.prefix(S3Client.width))
            rest = rest.dropFirst(group.count)
            let found = try await expand(group).filter { $0.key > start && $0.key.last != "/" }
            items += found.sorted { $0.key < $1.key }.compactMap { parse($0.key, $0.value < 0 ? nil : $0.value) }
        }
        return Array(items.prefix(max(0, limit)))
    }

    /// Replaces each folder by its content.
    private func expand(_ keys: [String]) async throws(BlobStoreError) -> [String: Int64] {
        let results = await withTaskGroup(of: Result<[String: Int64], BlobStoreError>.self) { group in
            for key in keys where key.last == "/" {
                group.addTask {
                    do throws(BlobStoreError) { return .success(try await self.keys(in: key)) } catch {
                        return .failure(error)
                    }
                }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        var all = Dictionary(keys.map { ($0, Int64(-1)) }, uniquingKeysWith: max)
        for result in results { all.merge(try result.get(), uniquingKeysWith: max) }
        return all
    }

    /// With their sizes, which are negative if unknown. Folders end in a slash.
    private func keys(in folder: String) async throws(BlobStoreError) -> [String: Int64] {
        let found = try await entries(in: String(folder.dropLast()))
        return Dictionary(found.map { (folder + $0.name + ($0.isFolder ? "/" : ""), $0.size) }, uniquingKeysWith: max)
    }

    /// Empty for a folder that does not exist. Leaves out what the server's system has put there.
    func entries(in folder: String) async throws(BlobStoreError) -> [Entry] {
        let request = RcloneRequest("list", ["fs": Self.root, "remote": .string(folder), "opt": Self.brief])
        switch try await send(request, accept: { $0.status == 200 ? $0.decoded(Listing.self)?.list : nil }) {
        case .success(let entries): return entries.filter { !SystemEntry.matches($0.name) }
        case .failure(.missing): return []
        case .failure(let fault): throw error(fault, "list", folder)
        }
    }

    private static func moving(_ name: String, in source: JSONValue, to target: String) -> RcloneRequest {
        RcloneRequest(
            "movefile", ["srcFs": source, "srcRemote": .string(name), "dstFs": root, "dstRemote": .string(target)])
    }

    private static func lookingUp(_ name: String) -> RcloneRequest {
        RcloneRequest("stat", ["fs": root, "remote": .string(name), "opt": brief])
    }

    private static func lookup(_ response: RcloneRequest.Response) -> Lookup? {
        response.status == 200 ? response.decoded(Lookup.self) : nil
    }

    private static func isDone(_ response: RcloneRequest.Response) -> Bool? { response.status == 200 ? true : nil }

    private func confirm(_ request: RcloneRequest, _ rclone: RcloneProcess) async throws(RcloneFault) {
        _ = try await line.send(request, to: rclone, accept: Self.isDone)
    }

    private func send<Value>(
        _ request: RcloneRequest, accept: (RcloneRequest.Response) -> Value?
    ) async throws(BlobStoreError) -> Result<Value, RcloneFault> {
        try await line.attempt { rclone throws(RcloneFault) in try await line.send(request, to: rclone, accept: accept)
        }
    }

    private func error(_ fault: RcloneFault, _ verb: String, _ key: String, kind: BlobStoreError.Kind = .absent)
        -> BlobStoreError
    {
        let place = "\(line.address)" + (key.isEmpty || line.address.path.isEmpty ? key : "/" + key)
        return BlobStoreError(
            kind, "cannot \(verb) \(place): \(fault.explanation)", cause: fault.cause, remedy: fault.hint)
    }
}
