import Glibc
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudRuntime
import QuloudSystem

/// Where a node keeps what it owns. One process at a time works in it.
package struct DataDirectory: Sendable {
    let path: String

    let state: StateDirectory

    /// For small files.
    static let files = BlockingPool(label: "quloud.files", width: 1)

    /// - Parameter note: hears of damaged files.
    package init(path: String, note: @escaping @Sendable (Note) -> Void = { _ in }) {
        self.path = path
        state = StateDirectory(FileStateStore(path), note: note)
    }

    var nodeKey: String { path + "/node.key" }
    var ownerKey: String { path + "/owner.key" }
    /// Of the fabric whose broker the node runs.
    var fabricKey: String { path + "/fabric.key" }
    /// What the node logs in with to the broker of a fabric that it joined, and whom that one's certificate comes from.
    var login: String { path + "/login.nk" }
    var aliasLogin: String { path + "/alias.nk" }
    var authority: String { path + "/authority.pem" }
    /// What the fabric that the node joined told it last.
    var roster: String { path + "/friends" }
    var peers: String { path + "/peers" }
    /// The key that takes the place of the owner's. The catalog tells whether it has.
    var nextOwnerKey: String { path + "/owner.key.next" }
    package var index: String { path + "/index.sqlite" }
    package var catalog: String { path + "/catalog.sqlite" }
    /// Events that wait for holders, and the latest of those that holders have.
    package var logs: String { path + "/logs.sqlite" }
    var broker: String { path + "/broker" }
    /// There while an owner is being recovered: until it is gone, key and catalog are half of one.
    var recoveryMark: String { path + "/recovery" }
    /// There while a node is being made, with the path of its configuration in it: until it is gone, there is no node.
    var setupMark: String { path + "/init" }
    /// There while the index is being made anew from the blobs: until it is gone, the index is half of one.
    var rebuildMark: String { path + "/index.rebuild" }
    /// Copies of owners' catalog heads, for when the index is lost.
    package var heads: String { path + "/heads" }
    /// What owners entrusted to this node: nobody else has it.
    package var deeds: String { path + "/deeds" }
    /// Which store the blob directory must hold.
    var storeNote: String { path + "/store.id" }
    var indexClosed: ClosedMark { ClosedMark(path: path + "/index.closed") }
    var catalogClosed: ClosedMark { ClosedMark(path: path + "/catalog.closed") }
    /// There since the owner first opened its catalog. Unlike `catalog.closed`, it outlasts a crash and `rm catalog*`.
    var catalogMark: String { path + "/had-catalog" }
    /// What happened at this node.
    var events: String { path + "/events" }
    /// Copies of databases, each there while a backup reads it.
    var copies: String { path + "/copies" }
    var tokens: String { path + "/tokens.json" }
    /// Repair tokens that this node holds, and revocations.
    var repair: String { path + "/repair" }
    /// A trustee's records of jobs, until their owners have them.
    var releases: String { path + "/releases" }
    /// A requester's recent jobs, to resume them.
    var orders: String { path + "/orders" }
    /// A worker's cache of models.
    var models: String { path + "/models" }
    /// The BFV engine, where a user other than root has installed it.
    var engine: String { path + "/bfv" }
    /// The public half of a worker's attestation key.
    var enrolment: String { path + "/attestation.pub" }
    /// The folder of a co-host's server.
    var coHost: String { path + "/cohost" }
    /// There after a recovery until every holder has booked its chunks to this node.
    var rebookingMark: String { path + "/rebooking" }
    /// The settings that a recovery found, where it could not put all of them into the configuration.
    var recoveredSettings: String { path + "/recovered-settings.toml" }
    var pageKey: String { path + "/page.key" }
    var controlSocket: String { path + "/control.sock" }
    var daemon: RunningNode { RunningNode(socket: controlSocket) }
    var pageSocket: String { path + "/page.sock" }

    func blobs(_ holder: Configuration.Holder) -> String {
        holder.blobDirectory.isEmpty ? path + "/blobs" : holder.blobDirectory
    }

    /// Makes the directory and its parents, readable by this user alone.
    func create() throws(Failure) {
        var made = ""
        for name in path.split(separator: "/") {
            made += "/" + name
            guard mkdir(made, 0o700) != 0 else { continue }
            let code = errno
            var status = stat()
            let isThere = code == EEXIST && stat(made, &status) == 0
            if isThere, status.st_mode & S_IFMT == S_IFDIR { continue }
            throw Failure(
                .failed,
                "cannot create folder \(made): "
                    + (isThere ? "a file with that name exists" : String(cString: strerror(code))),
                hint: "choose another [node] data_dir, or create the folder and make this user its owner")
        }
    }

    func nodeKeys() throws -> NodeKeys { try NodeKeys(secret: SecretFile.node.read(nodeKey)) }

    func aliasKeys() throws -> NodeKeys { try NodeKeys.alias(secret: SecretFile.node.read(nodeKey)) }

    /// There is a node here: its key exists.
    var hasNode: Bool { FileAccess.permits(F_OK, nodeKey) }
    var hasOwner: Bool { FileAccess.permits(F_OK, ownerKey) }
    var hasJoined: Bool { FileAccess.permits(F_OK, roster) }
    var hasCatalog: Bool { FileAccess.permits(F_OK, catalog) }
    var hasIndex: Bool { FileAccess.permits(F_OK, index) }
    /// The index is not whole yet.
    package var isRebuilding: Bool { FileAccess.permits(F_OK, rebuildMark) }
    /// The making of a node was interrupted, or is under way.
    var isSettingUp: Bool { FileAccess.permits(F_OK, setupMark) }
    /// A recovery is under way, or was interrupted.
    var isRecovering: Bool { FileAccess.permits(F_OK, recoveryMark) }

    func requireNode() throws(Failure) {
        guard !isSettingUp else {
            throw Failure(
                .notFound, "the setup of the node in \(path) did not finish", hint: "run `quloud init` again")
        }
        guard !hasNode else { return }
        guard FileAccess.permits(F_OK, nodeKey) || errno != EACCES else {
            throw Failure(
                .failed, "cannot access \(path): permission denied",
                hint: "run quloud as root or as the node's user")
        }
        throw nodeKeyFault
            ?? Failure(
                .notFound, "no node found in \(path)",
                hint: "run `quloud init` to create one, or `quloud recover` to recover one from its recovery phrase")
    }

    /// The node could not use what root leaves in its folder.
    func requireUser() throws(Failure) {
        guard ProcessUser.isRoot, let user = ProcessUser.owner(of: path), user != 0 else { return }
        throw Failure(
            .failed, "cannot use \(path) as root: it belongs to another user, and the daemon is not running",
            hint: "start the daemon first, for example with `systemctl start quloud`")
    }

    /// An index on a file system without working locks or durable writes loses data.
    func checkFileSystem(_ holder: Configuration.Holder, withBlobs: Bool = true) throws(Failure) {
        guard !holder.allowUnsafeFilesystem else { return }
        for directory in [path] + (withBlobs ? [blobs(holder)] : []) where FileAccess.permits(F_OK, directory) {
            guard let kind = try? FileSystemKind.detect(at: Array(directory.utf8)), let reason = kind.unsafeForIndex
            else { continue }
            throw Failure(
                .failed, "\(directory) is on an unsafe file system (\(kind)): \(reason)",
                hint: Container.wouldLose(directory)
                    ? "mount a volume there, and start a new container"
                    : "move it to a local disk, or set [holder] allow_unsafe_filesystem = true to accept the risk"
            )
        }
    }
}

/// The node's and the owner's secrets on disk: one line that names the kind, one with 64 hexadecimal digits.
package enum SecretFile: String, CaseIterable, Sendable {
    case node = "quloud node key 1"
    case owner = "quloud owner key 1"
    case fabric = "quloud fabric key 1"

    func write(_ secret: SecretBytes, to path: String, replacing: Bool = false) throws {
        let hex = secret.withUnsafeBytes { Hex.encode(Array($0)) }
        try KeyFile.write(Array((rawValue + "\n" + hex + "\n").utf8), to: Array(path.utf8), replacing: replacing)
    }

    func read(_ path: String) throws -> SecretBytes {
        try secret(of: KeyFile.read(Array(path.utf8)), path: path)
    }

    /// The secret in the text of the file at `path`.
    package func secret(of text: [UInt8], path: String) throws(Failure) -> SecretBytes {
        let lines = String(decoding: text, as: UTF8.self).split(separator: "\n")
        guard lines.first.map(String.init) == rawValue else {
            let kind = self == .fabric ? "broker" : "\(self)"
            throw Failure(
                .wrongKey, "\(path) is not a Quloud \(kind) key file", hint: damage(at: path).hint)
        }
        guard lines.count == 2, let key = Bytes32(hex: String(lines[1])) else { throw damage(at: path) }
        return SecretBytes(copying: key)
    }

    func damage(at path: String) -> Failure {
        Failure(
            .wrongKey, "\(path) is damaged: its key cannot be read",
            hint: self == .fabric ? "restore it from a backup" : "restore it from a backup, or \(DataDirectory.fixHint)"
        )
    }
}

extension Configuration {
    var directory: DataDirectory { DataDirectory(path: node.dataDirectory) }
}
