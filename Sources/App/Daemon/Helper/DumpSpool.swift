import Glibc
import QuloudCore
import QuloudOwner
import QuloudSystem

/// Reads a dump as fast as it comes, and keeps what the backup has not taken yet in a file without a name.
///
/// MariaDB drops a client that reads nothing for `net_write_timeout`, a minute by default, and mariadb-dump cannot raise
/// it. The file takes at most half of the free space above the node's reserve; beyond that the dump has to wait.
final class DumpSpool: Sendable {
    private enum Part {
        case inMemory([UInt8])
        case inFile(FileDescriptor, Range<Int64>)
    }

    private struct State {
        var parts: ArraySlice<Part> = []
        /// What the reader has left of the last part.
        var rest: ArraySlice<UInt8> = []
        /// Of the file, without its holes.
        var diskBytes: Int64 = 0
        var end: Result<Void, TreeError>?
    }

    private static let partSize = 1 << 20
    private static let partsInMemory = 4
    private let state = Latest(State())
    private let pool = BlockingPool(label: "quloud.spool", width: 1)
    private let filling: Task<Void, Never>

    init(of source: @escaping SourceStream.Read, in folder: String, keepingFree reserve: Int64) {
        filling = Task { [state, pool] in
            let file = try? await pool.run {
                try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).openUnnamed(mode: 0o600)
            }
            do throws(TreeError) {
                try await Self.fill(state, from: source, file: file, reserve: reserve, pool)
                state.update { $0.end = .success(()) }
            } catch {
                state.update { $0.end = .failure(error) }
            }
        }
    }

    deinit { filling.cancel() }

    private static var interruption: TreeError { TreeError(.failed, "the dump was interrupted") }

    private static func fill(
        _ state: Latest<State>, from source: SourceStream.Read, file: FileDescriptor?, reserve: Int64,
        _ pool: BlockingPool
    ) async throws(TreeError) {
        var offset: Int64 = 0
        while true {
            let bytes = try await source(partSize)
            if bytes.isEmpty { return }
            let range = offset..<offset + Int64(bytes.count)
            while true {
                let now = state.value
                guard now.parts.count >= partsInMemory else {
                    state.update { $0.parts.append(.inMemory(bytes)) }
                    break
                }
                if let file, await pool.run({ write(bytes, to: file, at: range, besides: now.diskBytes + reserve) }) {
                    offset = range.upperBound
                    state.update {
                        $0.parts.append(.inFile(file, range))
                        $0.diskBytes += Int64(range.count)
                    }
                    break
                }
                // Each part that is taken makes room, so the dump goes on at the backup's pace.
                do { try await state.wait { $0.parts.count < now.parts.count } } catch { throw interruption }
            }
            if bytes.count < partSize { return }
        }
    }

    /// False if there is no room. It blocks.
    /// - Parameter kept: how much must stay free.
    private static func write(_ bytes: [UInt8], to file: FileDescriptor, at range: Range<Int64>, besides kept: Int64)
        -> Bool
    {
        guard let free = try? file.room().free, kept + Int64(bytes.count) < free else { return false }
        return (try? file.write(bytes, from: 0, count: bytes.count, at: range.lowerBound)) != nil
    }

    /// See `SourceStream.Read`. There is one reader.
    func read(_ count: Int) async throws(TreeError) -> [UInt8] {
        var unread = Array(state.value.rest)
        while unread.count < count, let part = try await nextPart() { unread += part }
        state.update { $0.rest = unread.dropFirst(count) }
        return Array(unread.prefix(count))
    }

    /// nil at the end.
    private func nextPart() async throws(TreeError) -> [UInt8]? {
        do { try await state.wait { !$0.parts.isEmpty || $0.end != nil } } catch { throw Self.interruption }
        // What a failed dump has delivered is of no use.
        try state.value.end?.get()
        var part: Part?
        state.update { part = $0.parts.popFirst() }
        switch part {
        case nil: return nil
        case .inMemory(let bytes): return bytes
        case .inFile(let file, let range):
            let (bytes, isFreed) = await pool.run {
                (try? file.read(at: range.lowerBound, count: range.count), (try? file.punchHole(range)) == true)
            }
            guard let bytes, bytes.count == range.count else {
                throw TreeError(.failed, "cannot read the dump back from its temporary file in the data directory")
            }
            if isFreed { state.update { $0.diskBytes -= Int64(range.count) } }
            return bytes
        }
    }
}
