import QuloudCore
import QuloudCrypto
import QuloudOwner

extension ForeignParser {
    /// What an owner reads back of its own: records, roots, the list of snapshots, what a head points to.
    static let manifests = [
        manifestRecord, manifestStream, manifestRoot, snapshotList, headContent, savedFiles, fileContent, custodyEntry,
        custodyLog,
    ]

    private static let refs = [ForeignKeys.chunk, ForeignKeys.otherChunk].map {
        ChunkRef(id: $0, epoch: EpochID(0), contentKey: SHA256.hash([3]), plainSize: 1000, sealedSize: 288)
    }
    private static let segments = refs.enumerated().map { index, ref in
        Segment(
            fileOffset: Int64(index * 900), length: 900, chunk: ref, chunkOffset: 100,
            digest: SHA256.hash([UInt8(index)]))
    }

    private static func records() throws -> [ManifestRecord] {
        guard let folder = TreePath(Array("a".utf8)), let file = TreePath(Array("a/b".utf8)) else { return [] }
        let attributes = EntryAttributes(
            mode: 0o644, user: 1, group: 2, modifiedSeconds: 3, modifiedNanoseconds: 4,
            xattrs: [ExtendedAttribute(name: Array("user.x".utf8), value: [1, 2])])
        return [
            .directory(folder, attributes), .file(file, attributes, size: 1800, segments), .more(segments),
            .symlink(file, attributes, target: [1, 2]), .hardLink(file, original: folder),
            .special(file, attributes, .fifo), .special(file, attributes, .socket),
            .special(file, attributes, .characterDevice(DeviceNumber(major: 1, minor: 3))),
            .special(file, attributes, .blockDevice(DeviceNumber(major: 8, minor: 1))),
        ]
    }

    private static func encoded(_ records: [ManifestRecord]) -> [UInt8] {
        var writer = WireWriter()
        for record in records { record.write(to: &writer) }
        return writer.bytes
    }

    private static let manifestRecord = ForeignParser("manifest-record") {
        try records().map { Array(encoded([$0]).dropFirst(4)) }
    } parse: { bytes in
        .canonical(encoded([try ManifestRecord.decode(bytes)]).dropFirst(4), bytes)
    }

    /// The first byte says where the stream is cut in two: the records are the same however the cuts fall.
    private static let manifestStream = ForeignParser("manifest-stream") {
        [[40] + encoded(try records())]
    } parse: { bytes in
        guard let first = bytes.first else { return .refused }
        let stream = Array(bytes.dropFirst())
        _ = try? ManifestPart(stream).records()
        var whole = ManifestParser()
        let records = try whole.feed(stream)
        try whole.finish()
        var parts = ManifestParser()
        var again = try parts.feed(Array(stream.prefix(Int(first))))
        again += try parts.feed(Array(stream.dropFirst(Int(first))))
        guard again == records else { return .broken("other records when it is cut") }
        guard (try? ManifestPart(stream).records()) == records else { return .broken("other records as a part") }
        return .canonical(encoded(records), stream)
    }

    private static let manifestRoot = ForeignParser("manifest-root") {
        guard let path = TreePath(Array("a/b".utf8)) else { return [] }
        let database = SavedDatabase(path: path, size: 4096, digest: ForeignKeys.requestHash)
        var annex = ManifestAnnex()
        annex.add(ManifestAnnex.Problem(path: path, reason: "permission denied"))
        (annex.users, annex.groups) = ([0: "root", 1000: "ada"], [100: "users"])
        var recording = annex
        let patterns = [SavedExclusions.Pattern(path.bytes, ignoresCase: true, linkedFolder: Array("/srv".utf8))]
        recording.exclusions = SavedExclusions(patterns: patterns, filesAbove: 1000, skipsCaches: true)
        recording.exclusions?.add(skipped: path)
        return [
            ManifestRoot(parts: []).encoded, ManifestRoot(parts: [refs], annex: annex, depth: 2).encoded,
            ManifestRoot(parts: [refs], annex: annex).encoded, ManifestRoot(parts: [refs], annex: recording).encoded,
            ManifestRoot(parts: [refs, refs], databases: [database, database]).encoded,
        ]
    } parse: { bytes in
        let root = try ManifestRoot(encoded: bytes)
        guard !root.annex.isEmpty else { return .canonical(root.encoded, bytes) }
        // The texts of an annex are mended as they are read.
        return .promise(try ManifestRoot(encoded: root.encoded) == root, "read again it is another root")
    }

    /// Labels are mended as they are read: the second reading changes nothing more.
    private static let snapshotList = ForeignParser("snapshot-list") {
        guard let root = TreePath(Array("a/b".utf8)) else { return [] }
        let snapshot = Snapshot(
            id: SnapshotID(ForeignKeys.requestHash), number: 1, createdAt: ForeignKeys.now, label: "label",
            host: "host",
            base: Array("/home".utf8), roots: [root, .base], manifest: refs[0], files: 1, directories: 2, bytes: 3,
            problems: 4)
        let history = [1, 2].map { HeadMark(sequence: $0, hash: ForeignKeys.requestHash) }
        return [
            SnapshotList(snapshots: [], history: [], ring: []).encoded,
            SnapshotList(snapshots: [snapshot, snapshot.numbered(2)], history: history, ring: [1, 2, 3]).encoded,
        ]
    } parse: { bytes in
        let list = try SnapshotList(encoded: bytes)
        return .promise(try SnapshotList(encoded: list.encoded) == list, "read again it is another list")
    }

    private static let headContent = ForeignParser("head-content") {
        var withFiles = HeadContent(list: refs)
        withFiles.files = refs.first
        return [
            withFiles.encoded, HeadContent(list: []).encoded, HeadContent(list: refs).encoded,
            HeadContent(list: refs, isIndexed: true).encoded,
        ]
    } parse: { bytes in
        .canonical(try HeadContent(encoded: bytes).encoded, bytes)
    }

    private static let savedFiles = ForeignParser("saved-files") {
        let files = SavedFiles([.init(.notification, "/token"): .bytes([1, 2]), .init(.excludes, "/list"): .tooLarge])
        return [SavedFiles().encoded, files.encoded]
    } parse: { bytes in
        .canonical(try SavedFiles(encoded: bytes).encoded, bytes)
    }

    private static let fileContent = ForeignParser("file-content") {
        [[], FileContent.encode(segments)]
    } parse: { bytes in
        .canonical(FileContent.encode(try FileContent.decode(bytes)), bytes)
    }

    private static let custodyEntry = ForeignParser("custody-entry") {
        let member = MemberRecord(node: NodeID(ForeignKeys.requestHash), name: "garden", roles: [.own])
        let batch = LogBatch(
            name: "ssh", number: 1, events: 1...9, times: ForeignKeys.now...ForeignKeys.now,
            root: ForeignKeys.requestHash, chunks: refs)
        let pointer = Pointer(name: "photos", content: ForeignKeys.requestHash, digest: ForeignKeys.requestHash)
        let facts: [CustodyFact] = [.memberAdmitted(member), .logBatch(batch), .pointerMoved(pointer)]
        return facts.map { CustodyEntry($0, at: ForeignKeys.now).encoded }
    } parse: { bytes in
        .canonical(try CustodyEntry(encoded: bytes).encoded, bytes)
    }

    private static let custodyLog = ForeignParser("custody-log") {
        var log = CustodyLog()
        var logs = [log.encoded]
        for number in 0..<5 as Range<UInt64> {
            let entry = CustodyEntry(.logTrimmed(name: "ssh", before: number), at: ForeignKeys.now)
            _ = log.append(CustodyLeaf(index: number, entry))
            logs.append(log.encoded)
        }
        return logs
    } parse: { bytes in
        .canonical(try CustodyLog(encoded: bytes).encoded, bytes)
    }
}
