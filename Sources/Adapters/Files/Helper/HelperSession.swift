import Glibc
import QuloudCore
import QuloudSystem

/// One connection to the restore helper: at most one restore, and btrfs snapshots that end with it. Calls block.
package final class HelperSession {
    private let ground: HelperGround
    private var writer: HelperWriter?
    private var snapshots: [TreePath: BtrfsSnapshot] = [:]

    init(fence: RestoreFence?, state: HelperState) throws(TreeError) {
        ground = try HelperGround(fence: fence, state: state)
        state.tidy()
    }

    deinit { writer?.close() }

    /// Answers until the connection ends.
    /// - Parameter fence: for the account at the other end; throws to turn it away.
    package static func serve(
        _ socket: FileDescriptor, state: HelperState,
        fence: (_ user: UInt32, _ group: UInt32) throws(TreeError) -> RestoreFence
    ) {
        let session = Result { () throws(TreeError) -> HelperSession in
            let peer = try TreeError.catching { () throws(Errno) in try socket.peerAccount() }
            return try HelperSession(fence: try fence(peer.user, peer.group), state: state)
        }
        while let (request, payload): (HelperRequest?, [UInt8]) = try? HelperFrame.receive(from: socket) {
            guard case .success(let session) = session, let request else {
                var error = TreeError(
                    .failed, "the helper does not understand the request; restart the node after an upgrade")
                if case .failure(let refusal) = session { error = refusal }
                try? HelperFrame.send(HelperReply(error: error), to: socket)
                return
            }
            guard (try? HelperFrame.send(session.answer(request, payload), to: socket)) != nil else { return }
        }
    }

    func answer(_ request: HelperRequest, _ payload: [UInt8]) -> HelperReply {
        var reply = HelperReply()
        do { try perform(request, payload, &reply) } catch { reply.error = error }
        if ground.hasRefused { reply.hasRefused = true }
        return reply
    }

    private func perform(_ request: HelperRequest, _ payload: [UInt8], _ reply: inout HelperReply) throws(TreeError) {
        switch request {
        case .fence: reply.fence = ground.fence
        case .begin(let title, let overwrites, let tops):
            guard writer == nil else { throw TreeError(.failed, "a restore has already begun") }
            ground.tops = tops.compactMap { try? $0.absolutePath() }.map(asideTop).map(nearestFolder)
            writer = try HelperWriter(ground, title: title, overwrites: overwrites)
            reply.id = writer?.journal.record.id
        case .restores: reply.restores = ground.state.restores().filter { $0.keptUntil > SystemTime().now.milliseconds }
        case .undo(let id): reply.undone = try RestoreUndo.run(id, on: ground)
        case .makeFolder(let path): try ground.makeFolder(path.absolutePath())
        case .freeze(let folders):
            var places: [RawText] = []
            for folder in folders { places.append(RawText(bytes: try freeze(folder.absolutePath()))) }
            reply.places = places
        case .close:
            writer?.close()
            (writer, snapshots) = (nil, [:])
        default:
            guard let writer else { throw TreeError(.failed, "no restore has begun") }
            try perform(request, payload, with: writer, &reply)
        }
    }

    private func perform(
        _ request: HelperRequest, _ payload: [UInt8], with writer: HelperWriter, _ reply: inout HelperReply
    )
        throws(TreeError)
    {
        switch request {
        case .expect(let entries): try writer.expect(entries)
        case .makeDirectory(let path, let isReset):
            reply.origin = try writer.makeDirectory(path.absolutePath(), isReset: isReset)
        case .finishDirectory(let path, let attributes):
            reply.notes = try writer.finishDirectory(path.absolutePath(), attributes?.value)
        case .makeSymlink(let path, let target, let attributes):
            reply.notes = try writer.make(.symlink(target: target.bytes), at: path.absolutePath(), attributes.value)
        case .makeSpecial(let path, let isFIFO, let attributes):
            reply.notes = try writer.make(.special(isFIFO ? .fifo : .socket), at: path.absolutePath(), attributes.value)
        case .makeDevice(let path, let isBlock, let major, let minor, let attributes):
            let number = DeviceNumber(major: major, minor: minor)
            let device: SpecialFile = isBlock ? .blockDevice(number) : .characterDevice(number)
            reply.notes = try writer.make(.special(device), at: path.absolutePath(), attributes.value)
        case .makeHardLink(let path, let original):
            reply.notes = try writer.makeHardLink(path.absolutePath(), to: original.absolutePath())
        case .makeFile(let path, let attributes):
            reply.notes = try writer.makeFile(path.absolutePath(), payload, attributes.value)
        case .beginFile(let path, let size, let continues):
            reply.isKept = try writer.beginFile(path.absolutePath(), size: size, continues: continues)
        case .write(let offset): try writer.write(payload, at: offset)
        case .finishFile(let size, let attributes): reply.notes = try writer.finishFile(size: size, attributes.value)
        case .setAttributes(let path, let attributes):
            reply.notes = try writer.setAttributes(attributes.value, of: path.absolutePath())
        case .setAsideLogs(let path): reply.notes = try writer.setAsideLogs(of: path.absolutePath())
        case .setAside(let path): try writer.mover.setAside(path.absolutePath())
        case .sync: try writer.sync()
        case .fence, .begin, .restores, .undo, .makeFolder, .freeze, .close: break
        }
    }

    /// Old files are kept beside a restored folder instead of in it, where the keeper may write there.
    private func asideTop(for top: TreePath) -> TreePath {
        guard top.names.count > 1 else { return top }
        guard ground.state.keeper != 0 else { return top.parent }
        let parent = try? ground.folder.directory(top.parent).status()
        return parent.map { $0.user == geteuid() && $0.permissions & 0o700 == 0o700 } == true ? top.parent : top
    }

    /// An undo could not remove a folder that the restore has made if it kept the restored files in there.
    private func nearestFolder(to path: TreePath) -> TreePath {
        var present = path
        while present != .base, (try? ground.folder.directory(present)) == nil { present = present.parent }
        return present
    }

    private func freeze(_ folder: TreePath) throws(TreeError) -> SystemPath {
        if ground.fence == nil { ground.tops = [folder] }
        let subvolume = try BtrfsSnapshot.subvolume(of: folder, on: ground)
        if let taken = snapshots[subvolume] { return taken.place(of: folder) }
        let snapshot = try BtrfsSnapshot(of: subvolume, holding: folder, on: ground)
        snapshots[subvolume] = snapshot
        return snapshot.place(of: folder)
    }
}
