extension Snapshot {
    /// Where the ciphertexts of encrypted tables lie in their snapshots.
    package static let tablesFolder = "/quloud-tables/"
    /// Where the objects that programs store lie in theirs.
    package static let objectsFolder = "/quloud-objects/"
    /// Where the databases that programs upload lie in theirs.
    package static let uploadsFolder = "/quloud-databases/"
    package static let objectTag = "object"
    package static let uploadTag = "upload"

    /// It holds one version of an object. There may be thousands of these.
    package var isOfObject: Bool { has(Self.objectTag, in: Self.objectsFolder) }

    package var isOfUpload: Bool { has(Self.uploadTag, in: Self.uploadsFolder) }

    /// It holds a table, an object or an uploaded database, and no files of a machine.
    package var isOfProgram: Bool { isOfObject || isOfUpload || has("table", in: Self.tablesFolder) }

    private func has(_ tag: String, in folder: String) -> Bool {
        notes.tags.contains(tag) && roots.allSatisfy { base.appending($0).starts(with: folder.utf8) }
    }
}
