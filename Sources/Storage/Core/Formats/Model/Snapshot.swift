import QuloudCrypto

/// Points to a sealed chunk and says how to open it: all that is needed to read it, given a holder.
package struct ChunkRef: Hashable, Sendable {
    package let id: ChunkID
    package let epoch: EpochID
    package let contentKey: Bytes32
    /// Bytes of plaintext.
    package let plainSize: Int
    /// Bytes that a holder keeps. Sums are checked over so many, so no holder has a say in it.
    package let sealedSize: Int
    package var handle: ChunkHandle { ChunkHandle(id, in: epoch) }
    package init(id: ChunkID, epoch: EpochID, contentKey: Bytes32, plainSize: Int, sealedSize: Int) {
        self.id = id
        self.epoch = epoch
        self.contentKey = contentKey
        self.plainSize = plainSize
        self.sealedSize = sealedSize
    }
}

/// What its owner says of a snapshot, besides a label.
package struct SnapshotNotes: Sendable, Equatable {
    /// The backup set that it belongs to; empty for none.
    package var set = ""
    package var tags: [String] = []
    /// No policy forgets it.
    package var isPinned = false
    /// It has what an unfinished backup had read so far.
    package var isPartial = false
    /// Where its file content is to be.
    package var reach = Reach.everywhere

    package init(set: String = "", tags: [String] = [], isPinned: Bool = false) {
        self.set = set
        self.tags = tags
        self.isPinned = isPinned
    }

    package static let tagsMax = 16
    /// Bytes of a set's name, or of a tag.
    package static let nameMax = 64

    /// What keeps a text from being the name of a set, or a tag; nil for nothing.
    package static func complaint(aboutName text: String) -> String? {
        guard !text.isEmpty, text.utf8.count <= nameMax else { return "must be 1 to \(nameMax) bytes long" }
        guard text != "latest" else { return "is reserved; choose another name" }
        let isName =
            !text.hasPrefix("-") && text == text.plain(sizeMax: nameMax)
            && text.unicodeScalars.allSatisfy { !$0.properties.isDefaultIgnorableCodePoint }
            && !text.contains { "/@,".contains($0) || ($0.isWhitespace && $0 != " ") }
            && text.first != " " && text.last != " "
        return isName ? nil : "is not a valid name; use letters, digits, dots, dashes and inner spaces"
    }

    /// The same for all tags of a snapshot: a list of snapshots that no node can read again would be the end of them all.
    package static func complaint(aboutTags tags: [String]) -> String? {
        guard tags.count <= tagsMax else { return "a snapshot can have at most \(tagsMax) tags" }
        return tags.lazy.compactMap { tag in complaint(aboutName: tag).map { "\"\(tag)\" \($0)" } }.first
    }
}

/// One backed-up state of some folders.
package struct Snapshot: Sendable, Equatable {
    package let id: SnapshotID
    /// Its place in the history, by which `inHistoryOrder` goes: clocks may jump.
    package private(set) var number: UInt64
    package let createdAt: Timestamp
    package let label: String
    package let host: String
    /// Common parent of the roots: entries' paths are relative to it.
    package let base: SystemPath
    package let roots: [TreePath]
    /// The manifest's root chunk.
    package private(set) var manifest: ChunkRef
    package let files: Int
    package let directories: Int
    package let bytes: Int64
    /// Files that could not be read, or changed while they were read.
    package let problems: Int
    package var notes: SnapshotNotes

    package init(
        id: SnapshotID, number: UInt64, createdAt: Timestamp, label: String, host: String, base: SystemPath,
        roots: [TreePath],
        manifest: ChunkRef, files: Int, directories: Int, bytes: Int64, problems: Int,
        notes: SnapshotNotes = SnapshotNotes()
    ) {
        self.id = id
        self.number = number
        self.createdAt = createdAt
        self.label = label
        self.host = host
        self.base = base
        self.roots = roots
        self.manifest = manifest
        self.files = files
        self.directories = directories
        self.bytes = bytes
        self.problems = problems
        self.notes = notes
    }

    /// The same at another place of the history.
    package func numbered(_ number: UInt64) -> Snapshot {
        var snapshot = self
        snapshot.number = number
        return snapshot
    }

    /// The same, sealed anew.
    package func led(by manifest: ChunkRef) -> Snapshot {
        var snapshot = self
        snapshot.manifest = manifest
        return snapshot
    }
}
