import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// Only root can change a mount unit, and only the node's user may work on the node. So root's process runs the command
/// again as a child for the node's part, and changes the unit before or after it.
private enum NodePart {
    private static let mark = "_QULOUD_NODE_PART"

    static var isThisProcess: Bool { Environment.all()[mark] != nil }

    /// Ends this process with the child's status, unless that has succeeded. The child has said why.
    static func run(orUndo undo: () async -> Void = {}) async throws {
        let pool = BlockingPool(label: "quloud.child", width: 1)
        let result = await pool.run { Result { try OwnProgram.runAgain(setting: mark) } }
        if case .success(.code(0)) = result { return }
        await undo()
        guard case .code(let status) = try result.get() else { throw Failure.interrupted }
        exit(status)
    }
}

/// `quloud stores add NAME PLACE`, where the place may be a device.
struct AddDiskCommand: Command {
    /// The result on a machine without a node.
    private struct Mounted: Encodable { let name: String, place: String }

    var name: String
    var place: String
    var options: StoreOptions

    var worksAsNode: Bool { NodePart.isThisProcess || !DiskSetup.isDevice(place) }

    func run(_ session: Session) async throws {
        guard DiskSetup.isDevice(place) else { return try await add(at: place, session) }
        var store = Configuration.Store()
        try store.set("name", to: name)
        let setup = try DiskSetup(device: place, store: name)
        if NodePart.isThisProcess { return try await add(onDisk: setup.mount.place, session) }
        guard ProcessUser.isRoot else {
            throw Failure(.usage, "only root can have a disk mounted", hint: "run the command again with sudo")
        }
        let file = try session.existingFile()
        guard DiskMount.isForService(with: file) else {
            throw Failure(
                .usage, "only the Quloud service can have a disk mounted, not the node of \(file)",
                hint: "mount it yourself, and name its mount point")
        }
        let hasWizard = session.setupContact?.isServed == true
        if hasWizard || !FileAccess.exists(file) { return try await mountOnly(setup, hasWizard: hasWizard, session) }
        try await setup.install()
        try await NodePart.run(orUndo: setup.undo)
        session.output.note("the disk is mounted whenever it is plugged in; eject it before you unplug it")
    }

    private func add(at place: String, _ session: Session) async throws {
        try await AddStoreCommand(name: name, origin: .place(place), options: options).run(session)
    }

    /// A failure takes the mount back, so advice has to name the device.
    private func add(onDisk folder: String, _ session: Session) async throws {
        do { try await add(at: folder, session) } catch let failure as Failure {
            throw Failure(
                failure.kind, failure.messages.map { $0.replacing(folder, with: place) },
                hint: failure.hint?.replacing(folder, with: Wording.argument(place)))
        }
    }

    /// For the setup or the recovery that is still to come.
    private func mountOnly(_ setup: DiskSetup, hasWizard: Bool, _ session: Session) async throws {
        guard options.isEmpty else {
            throw Failure(
                .usage, "this machine is not set up yet, so a store cannot have options",
                hint: "leave them out, and set them later with `quloud stores edit`")
        }
        try await setup.install()
        let folder = setup.mount.place
        var hasStore = true
        do { hasStore = try await setup.handOverStore() } catch {
            // A recovery only has to read it.
            session.output.warning(Failure(explaining: error).message)
        }
        let commands =
            hasStore
            ? "run `sudo quloud recover --from \(Wording.argument(folder))`"
            : "run `sudo quloud init`, and then this command again"
        let text =
            "mounted the disk on \(folder), now and whenever it is plugged in\n"
            + "next, \(hasWizard ? "go on in the web UI, or " : "")\(commands)"
        try session.conclude(Mounted(name: name, place: folder), text: text, nil)
    }
}

/// `quloud stores remove`, and then the unit that mounts the store's disk.
struct RemoveDiskCommand: Command {
    var removal: RemoveStoreCommand

    var worksAsNode: Bool { NodePart.isThisProcess || !ProcessUser.isRoot || DiskMount.installed.isEmpty }

    func run(_ session: Session) async throws {
        let name = removal.name
        let file = try session.existingFile()
        let stores = FileAccess.exists(file) ? try session.existingNode().configuration.stores : []
        let store = stores.first { $0.name == name }
        let mounts = DiskMount.isForService(with: file) ? DiskMount.installed(onlyFor: name, among: stores) : []
        guard ProcessUser.isRoot, !NodePart.isThisProcess, !mounts.isEmpty else {
            try session.becomeUserOfNode()
            try await removal.run(session)
            for mount in mounts where !NodePart.isThisProcess { session.output.warning(mount.leftoverAdvice) }
            return
        }
        if store != nil { try await NodePart.run() }
        for mount in mounts {
            try await mount.remove()
            if mount.isMounted {
                session.output.warning(
                    "\(mount.place) is in use; run `sudo umount \(Wording.argument(mount.place))` before you unplug it")
            }
            session.output.note("the disk is no longer mounted when it is plugged in")
        }
    }
}
