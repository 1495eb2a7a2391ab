import QuloudCore
import QuloudRuntime
import QuloudSystem

/// The file that names the bucket in which the store was last used. A store on disk has none.
///
/// A partial or outdated copy of a store has the right id too, so a store that has moved is compared with the index.
struct StorePlace: Sendable {
    private let file: StateFile<String>
    static let howToMove =
        "copy the whole store first, as docs/larger-networks.md describes under \"Move a store\""

    init(_ directory: DataDirectory) {
        file = StateFile("store.bucket", in: directory.state, remedy: "the node compares the store with its index") {
            $0.starts(with: "s3://".utf8) ? TextFile.secret($0) : nil
        } encode: {
            Array("\($0)\n".utf8)
        }
    }

    func bucket() throws -> String? { file.readOrDiscard() }

    /// Records where the store is now, unless blobs are missing there.
    /// - Parameter new: nil for the blob directory.
    func move(to new: String?, _ store: any BlobStore, index: any ChunkIndex) async throws {
        guard try bucket() != new else { return }
        let missing = try await Self.missing(in: store, index)
        guard missing == 0 else { throw try refusal(of: new, "lacks \(Wording.count(missing, "chunk")) of this node") }
        try await DataDirectory.files.run { try file.write(new) }
    }

    func refusal(of new: String?, _ reason: String) throws -> Failure {
        let (old, disk) = (try bucket(), "the blob directory")
        guard old != new else {
            return Failure(
                .notFound, "\(new ?? disk) \(reason)",
                hint: "if the data is gone for good, stop the node and run `quloud fix blobs`")
        }
        return Failure(
            .notFound, "\(new ?? disk) \(reason); the store was last used in \(old ?? disk)",
            hint: "change [holder] store back, or \(Self.howToMove); if the data is gone for good, stop "
                + "the node and run `quloud fix blobs`")
    }

    private static func missing(in store: any BlobStore, _ index: any ChunkIndex) async throws -> Int {
        var missing = 0
        var position: PackID?
        while true {
            let records = try await index.packs(.after(position), limit: 1000)
            guard let lastKnown = records.last?.pack else { return missing }
            let names = try await store.packs(after: position, limit: 1000)
            let (end, present) = (min(lastKnown, names.last ?? lastKnown), Set(names))
            for record in records where record.pack <= end {
                // An outdated copy may have a pack without what was appended later.
                let size = present.contains(record.pack) ? try await store.size(of: record.pack) ?? 0 : 0
                guard size < record.length else { continue }
                let held = try await index.holdings(in: [record.pack])
                missing += held.count { $0.state == .stored && $0.place.offset + Int64($0.storedSize) > size }
            }
            position = end
        }
    }
}
