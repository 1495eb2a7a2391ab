package struct BlobStoreError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: Sendable, Equatable {
        /// No room left; what was to be written is not stored.
        case full
        /// The device failed a write or an fsync. The store takes nothing more until it is opened again.
        case degraded
        case tooLarge
        /// The store itself is not there any more, or another is in its place: nothing is said about any blob.
        case absent
        case failed
    }
    /// Why a store cannot be used. The kind says what follows for its blobs; the cause, what state the store is in.
    package enum Cause: Sendable, Equatable, CaseIterable {
        /// It is slow to answer, or has asked for a pause. Calls are still waiting for it.
        case busy
        /// It was busy until its deadline.
        case unresponsive
        /// No connection can be made.
        case unreachable
        /// It does not accept the key, or this user.
        case refused
        case readOnly
        /// It answered with an error, or with a damaged marker.
        case unreadable
    }
    package let kind: Kind
    /// Nil if the kind says all.
    package let cause: Cause?
    /// What was done to what, and why it failed; no secret.
    package let description: String
    /// The object is in a bucket's archive, and cannot be read until somebody has it restored.
    package let isArchived: Bool
    /// What to do, if the usual advice for its cause would mislead.
    package let remedy: String?
    package init(
        _ kind: Kind, _ description: String, cause: Cause? = nil, isArchived: Bool = false, remedy: String? = nil
    ) {
        self.remedy = remedy
        self.kind = kind
        self.cause = cause
        self.description = description
        self.isArchived = isArchived
    }

    /// A batch was used after its end.
    package static let committedBefore = Self(.failed, "cannot store blobs: the batch has already been committed")
}

package struct DiskRoom: Sendable, Equatable {
    package let freeBytes: Int64
    package let totalBytes: Int64
    package init(freeBytes: Int64, totalBytes: Int64) {
        self.freeBytes = freeBytes
        self.totalBytes = totalBytes
    }
}

/// Writes to one pack that become durable together. Each may go to the disk at once, so that memory holds none for long.
///
/// When `commit` returns, all of them and the pack's name survive a power cut. Until then any part of them may be
/// there or not, and the rest of the pack stays as it was.
package protocol BlobBatch: Sendable {
    /// Several may run at the same time. Each has whole blocks to itself, and may leave anything in the rest of its last.
    /// - Parameter offset: a multiple of `BlobPlace.alignment`.
    func write(_ bytes: ArraySlice<UInt8>, at offset: Int64) async throws(BlobStoreError)

    /// After the last write; throws when it is called again. Also makes durable what an earlier process wrote.
    func commit() async throws(BlobStoreError)
}

/// Keeps packs: files of blobs, which it knows only as bytes. Removing what is not there succeeds.
///
/// Gone, damaged and unreadable are three things. That a pack is *gone* is said only by a store that is demonstrably the right
/// one. Whatever cannot be read just now throws, `.absent` when the store is not there: then nothing is written anywhere, and
/// nothing that was asked to be removed counts as removed.
package protocol BlobStore: Sendable {
    /// False if a pack must be written in one batch, and never changes.
    var appends: Bool { get }

    /// - Parameter isNew: no batch of this pack has been committed. Otherwise, writing fails if the pack is gone.
    func batch(into pack: PackID, isNew: Bool) -> any BlobBatch

    /// Fewer bytes only at the end of the pack; `nil` when it is gone.
    func read(_ count: Int, at place: BlobPlace) async throws(BlobStoreError) -> [UInt8]?

    /// `nil` when the pack is gone.
    func size(of pack: PackID) async throws(BlobStoreError) -> Int64?

    /// Frees ranges of whole blocks, which then read as zeros. The pack's next commit makes that durable.
    /// Returns false if the store cannot do this.
    func punch(_ holes: [Range<Int64>], in pack: PackID) async throws(BlobStoreError) -> Bool

    func remove(_ packs: [PackID]) async throws(BlobStoreError)

    /// Moves a file that cannot be decrypted out of the way, where a person can look at it.
    func quarantine(_ pack: PackID) async throws(BlobStoreError)

    /// Throws `.degraded` when the store takes nothing more.
    func room() async throws(BlobStoreError) -> DiskRoom

    /// Names in ascending order after `pack`, for rebuilding the index and for finding orphans.
    func packs(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [PackID]

    /// The same packs, with their sizes where the store can tell them without a request for each.
    func listing(after pack: PackID?, limit: Int) async throws(BlobStoreError) -> [ListedPack]
}

package struct ListedPack: Sendable, Equatable {
    package let pack: PackID
    package let size: Int64?

    package init(_ pack: PackID, size: Int64?) { (self.pack, self.size) = (pack, size) }
}

extension BlobStoreError: ExplainedError {
    package var failure: Failure {
        switch kind {
        case .full: .fullDisk(description)
        case .absent: Failure(.failed, description, hint: "mount the volume; the node resumes by itself")
        case .degraded, .tooLarge, .failed:
            Failure(
                .failed, description,
                hint: "restore the named file from a backup, or upgrade quloud; otherwise check the disk with "
                    + "`quloud doctor`")
        }
    }
}
