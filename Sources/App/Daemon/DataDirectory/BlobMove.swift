import Glibc
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudSystem

/// A move of the blob directory. The bulk is copied while the holder serves; the holder finishes the move when it next
/// opens its store in the new place. A note in the data directory carries it over a crash.
struct BlobMove: Sendable {
    private struct Note: Sendable {
        let source: String
        let target: String

        var mirror: BlobMirror { BlobMirror(from: source, to: target) }
    }

    private let file: StateFile<Note>
    private static let pool = BlockingPool(label: "quloud.blobs.move", width: 2)

    init(_ directory: DataDirectory) {
        file = StateFile("store.moving", in: directory.state, remedy: "delete it, and start the move again") {
            let paths = $0.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
            return paths.count == 2 && $0.last == 0 ? Note(source: paths[0], target: paths[1]) : nil
        } encode: {
            Array("\($0.source)\0\($0.target)\0".utf8)
        }
    }

    /// Copies what is there now. An earlier attempt with the same target is resumed.
    /// - Parameter needed: the bytes that the store takes, and those that the holder keeps free.
    func copy(from source: String, to target: String, needed: Int64, progress: @escaping @Sendable (Int64) -> Void)
        async throws
    {
        try await Self.pool.run {
            let note = Note(source: source, target: target)
            let folder = try FileDescriptor.open(Array(target.utf8), O_RDONLY | O_DIRECTORY)
            let known = try file.read()
            if known?.source != source || known?.target != target {
                guard try folder.names().allSatisfy(SystemEntry.matches(bytes:)) else {
                    throw Failure(.usage, "\(target) is not empty", hint: "delete that folder, or choose another disk")
                }
                let free = try folder.room().free
                guard free > needed else {
                    throw Failure(
                        .failed,
                        "other members' data and the space that is always kept free take "
                            + "\(Wording.bytes(needed)), but that disk has \(Wording.bytes(free)) free",
                        hint: "choose a larger disk")
                }
                try file.write(note)
            }
            var copied: Int64 = 0
            try Self.explained(note) {
                try note.mirror.unseal()
                try note.mirror.update {
                    copied += $0
                    progress(copied)
                }
            }
        }
    }

    /// Before the holder opens its store in `place`.
    func complete(at place: String) async throws {
        try await Self.pool.run {
            guard let note = try file.read(), note.target == place else { return }
            try Self.explained(note) { if try !note.mirror.isSealed() { try note.mirror.seal() } }
        }
    }

    /// Once it has.
    func conclude(at place: String, log: @escaping @Sendable (String) -> Void) async throws {
        try await Self.pool.run {
            guard let note = try file.read() else { return }
            // The holder goes on in the old place, so the copy is out of date.
            guard note.target == place else { return _ = try? note.mirror.unseal() }
            do { try note.mirror.removeSource() } catch {
                log("cannot delete the old copy in \(note.source): \(error)")
            }
            try file.write(nil)
        }
    }

    private static func explained(_ note: Note, _ work: () throws -> Void) throws(Failure) {
        do { try work() } catch {
            throw Failure(
                .failed, "cannot copy \(note.source) to \(note.target): \(Failure(explaining: error).message)",
                hint: "nothing was deleted; start the move again to resume it")
        }
    }
}
