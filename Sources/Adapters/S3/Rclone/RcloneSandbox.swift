import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// What it takes to start rclone for one store.
struct RcloneLaunch: Sendable {
    let path: String
    /// The file at `path`, which a service may be unable to reach.
    let program: FileDescriptor
    let address: RemoteAddress
    let settings: RemoteSettings
    /// With the password, which a command line would show to every user.
    let environment: [String]
    let output: FileDescriptor
}

/// `rclone rcd` as a child of this process. It faces a foreign server, so it sees only one temporary folder, and can
/// start no program and reach no Unix socket. Root runs it as another user. It ends when this is released.
final class RcloneSandbox: Sendable {
    /// The folder that rclone may write to, from its working directory.
    static let writable = "work"
    static let configuration = "rclone.conf"
    /// The remote that stands for the store's folder.
    static let alias = "quloud-own-store"

    /// Debian and systemd assign this id to nobody. The broker has the next one.
    private static let user: UInt32 = 60998
    private static let prefix = "quloud-rclone-"
    private static let asFolder = O_RDONLY | O_DIRECTORY | O_NOFOLLOW
    private static let authorities = [
        "/etc/ssl/certs", "/etc/ssl/cert.pem", "/etc/ssl/ca-bundle.pem", "/etc/pki/tls/certs", "/etc/ca-certificates",
        "/etc/pki/ca-trust/extracted", "/usr/share/ca-certificates", "/usr/local/share/ca-certificates",
    ]
    private static let arguments = [
        // Version 1.60 has no Unix socket.
        "rcd", "--rc-addr=127.0.0.1:0", "--rc-serve", "--config=\(writable)/\(configuration)",
        "--cache-dir=\(writable)/cache", "--temp-dir=\(writable)", "--ask-password=false",
        // WebDAV would keep the old bytes of a file of equal size.
        "--ignore-times",
        // Audits check the content, and the sandbox has no call that sets a time.
        "--ignore-checksum", "--local-no-set-modtime", "--local-no-preallocate",
        // The node retries, and has the deadlines.
        "--low-level-retries=3", "--contimeout=20s", "--multi-thread-streams=0", "--buffer-size=0",
        "--max-stats-groups=16",
    ]

    let child: ChildProcess
    private let parent: FileDescriptor
    private let name: [UInt8]
    /// Its lock tells the folder from one that a killed process has left.
    private let folder: FileDescriptor

    /// - Parameter place: where it makes its folder.
    init(_ launch: RcloneLaunch, in place: String) async throws {
        let text = Self.prefix + Hex.encode(RandomSource.bytes(12))
        let (parent, name) = (try FileDescriptor.open(Array(place.utf8), O_RDONLY | O_DIRECTORY), Array(text.utf8))
        Self.removeLeftovers(in: parent)
        try parent.makeDirectory(name, mode: 0o700)
        do {
            let folder = try parent.open(name, Self.asFolder)
            try folder.lock()
            let user = try Self.fill(folder, for: launch)
            let sandbox = ServerSandbox(
                folder: "\(place)/\(text)", writable: Self.writable,
                readable: ServerSandbox.systemFiles + Self.authorities, user: user)
            // Later versions would add a temporary name of their own.
            let environment = launch.environment + ["HOME=\(place)/\(text)/\(Self.writable)", "RCLONE_INPLACE=true"]
            child = try await sandbox.start(
                launch.path, Self.arguments, environment: environment, descriptors: [launch.program],
                output: launch.output)
            (self.parent, self.name, self.folder) = (parent, name, folder)
        } catch {
            try? parent.removeTree(name)
            throw error
        }
    }

    deinit { end() }

    func end() {
        child.signal(SIGKILL)
        try? parent.removeTree(name)
    }

    /// Returns the user that rclone is to run as; nil for this one.
    private static func fill(_ folder: FileDescriptor, for launch: RcloneLaunch) throws(Errno) -> UInt32? {
        try folder.makeDirectory(Array(writable.utf8), mode: 0o700)
        let work = try folder.open(Array(writable.utf8), asFolder)
        // Root cannot give files away in a user namespace with one user.
        let user = ProcessUser.isRoot && (try? work.setOwner(user: user, group: user)) != nil ? user : nil
        for (name, content) in launch.settings.files(for: launch.address, as: alias, in: writable) {
            let file = try work.open(Array(name.utf8), O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
            try file.write(content)
            if let user { try file.setOwner(user: user, group: user) }
        }
        if user != nil { try folder.setPermissions(0o711) }
        return user
    }

    private static func removeLeftovers(in parent: FileDescriptor) {
        for name in (try? parent.names()) ?? [] where name.starts(with: prefix.utf8) {
            // A folder is locked before it gets any content.
            guard let folder = try? parent.open(name, asFolder), (try? folder.status().user) == geteuid(),
                (try? folder.names().isEmpty) == false, (try? folder.lock()) != nil
            else { continue }
            try? parent.removeTree(name)
        }
    }
}
