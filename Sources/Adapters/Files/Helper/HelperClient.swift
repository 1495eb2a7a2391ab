import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// The restore helper behind its socket, or in this process where there is none.
package struct HelperClient: RestoreHelper {
    private let socket: String?
    private let state: HelperState
    private static let pool = BlockingPool(label: "quloud.helper.room", width: 2)

    package static let socketPath = "/run/quloud-helper/socket"

    /// - Parameters:
    ///   - socket: used if it exists.
    ///   - state: for the work that this process does itself.
    package init(socket: String?, state: HelperState) { (self.socket, self.state) = (socket, state) }

    package var isPrivileged: Bool { socket.map(FileAccess.exists) ?? false }

    private func connect() -> HelperConnection { HelperConnection(socket: isPrivileged ? socket : nil, state: state) }

    package func fence() async throws(TreeError) -> RestoreFence? {
        isPrivileged ? try await connect().ask(.fence).fence : nil
    }

    package func begin(_ plan: UndoablePlan) async throws(TreeError) -> any UndoableTree {
        try await HelperTree(plan, over: connect())
    }

    package func restores() async throws(TreeError) -> [UndoableRestore] {
        try await connect().ask(.restores).restores ?? []
    }

    package func undo(_ id: String) async throws(TreeError) -> UndoReport {
        try await connect().ask(.undo(id: id)).undone ?? UndoReport()
    }

    package func makeFolder(_ path: SystemPath) async throws(TreeError) {
        try await connect().ask(.makeFolder(path: RawText(bytes: path)))
    }

    package func freeze(_ folders: [SystemPath]) async throws(TreeError) -> any FrozenFolders {
        let connection = connect()
        let places = try await connection.ask(.freeze(folders: folders.map { RawText(bytes: $0) })).places ?? []
        return Frozen(places: places.map(\.bytes), connection: connection)
    }

    package func room(at path: SystemPath) async throws(TreeError) -> (mount: SystemPath, freeBytes: Int64) {
        try await Self.pool.tree { () throws(Errno) in
            let present = Self.nearestFolder(to: path)
            let free = try FileDescriptor.open(present.forSystem, FileDescriptor.pathOnly).room().free
            return (MountTable.mount(holding: present)?.folder ?? [], free)
        }
    }

    package func tryKeeping(in folder: SystemPath) async throws(TreeError) {
        try await Self.pool.tree { [state] () throws(Errno) in
            let parent = try FileDescriptor.open(Self.nearestFolder(to: folder).forSystem, O_RDONLY | O_DIRECTORY)
            let (name, before) = (RestoreNames.temporary(), try parent.status())
            defer {
                try? parent.removeDirectory(name)
                try? parent.setModified(seconds: before.modifiedSeconds, nanoseconds: before.modifiedNanoseconds)
            }
            _ = try state.privateFolder(name, in: parent, creating: true)
        }
    }

    private static func nearestFolder(to path: SystemPath) -> SystemPath {
        var present = path
        while !present.isEmpty, (try? FileDescriptor.open(present, FileDescriptor.pathOnly | O_DIRECTORY)) == nil {
            present = present.parentAndName.parent
        }
        return present
    }

    private struct Frozen: FrozenFolders {
        let places: [SystemPath]
        let connection: HelperConnection

        func close() async { _ = try? await connection.ask(.close) }
    }
}

/// Asks one thing at a time, on a thread of its own.
final class HelperConnection: Sendable {
    // SAFETY: only the pool's one lane uses it.
    private final class End: @unchecked Sendable {
        var socket: FileDescriptor?
        var session: HelperSession?
    }

    private let path: String?
    private let state: HelperState
    private let end = End()
    private let pool = BlockingPool(label: "quloud.helper", width: 1)
    let hasRefused = Atomic(false)

    /// - Parameter socket: nil works in this process.
    init(socket: String?, state: HelperState) { (path, self.state) = (socket, state) }

    /// Who does the writing.
    var user: UInt32 { path == nil ? geteuid() : 0 }

    @discardableResult
    func ask(_ request: HelperRequest, payload: ArraySlice<UInt8> = []) async throws(TreeError) -> HelperReply {
        let reply = try await pool.run { [self] () throws(TreeError) in try exchange(request, payload) }
        if reply.hasRefused == true { hasRefused.store(true, ordering: .relaxed) }
        if let error = reply.error { throw error }
        return reply
    }

    private func exchange(_ request: HelperRequest, _ payload: ArraySlice<UInt8>) throws(TreeError) -> HelperReply {
        guard let path else {
            if end.session == nil { end.session = try HelperSession(fence: nil, state: state) }
            return end.session?.answer(request, Array(payload)) ?? HelperReply()
        }
        do throws(Errno) {
            let socket = if let open = end.socket { open } else { try FileDescriptor.connect(toUnix: path) }
            end.socket = socket
            try HelperFrame.send(request, payload: payload, to: socket)
            let (reply, _): (HelperReply?, [UInt8]) = try HelperFrame.receive(from: socket)
            guard let reply else { throw Errno(EPROTO, "read") }
            return reply
        } catch {
            throw TreeError(.unreachable, "the restore helper does not answer at \(path): \(error.message)")
        }
    }
}
