import Glibc
import QuloudSystem

/// What paths in a configuration mean on this machine.
package struct ConfigurationPaths: Sendable {
    /// The user's home folder.
    package let home: String
    /// Where relative paths of the command line and the environment start.
    package let workingDirectory: String
    /// Whether the process works on the node of the machine, and not on one of a user.
    package let isOfMachine: Bool

    /// Paths of a machine that may be another than this one.
    package init(home: String, workingDirectory: String, isOfMachine: Bool) {
        self.home = home
        self.workingDirectory = workingDirectory
        self.isOfMachine = isOfMachine
    }

    /// Where the node of the machine keeps what it owns. Root works on it, and the user to whom this belongs.
    package static let machineDataDirectory = "/var/lib/quloud"
    package static let machineFile = "/etc/quloud/node.toml"
    /// The same for the second node that the package quloud-worker runs.
    package static let workerDataDirectory = "/var/lib/quloud-worker"
    package static let workerFile = "/etc/quloud/worker.toml"
    /// The same for the holder that quloud-bucket.service runs.
    package static let bucketDataDirectory = "/var/lib/quloud-bucket"
    package static let bucketFile = "/etc/quloud/bucket.toml"

    /// The usual one of the packaged service that reads this file; nil if none does.
    package static func dataDirectory(ofServiceWith file: String) -> String? {
        let services = [
            machineFile: machineDataDirectory, workerFile: workerDataDirectory, bucketFile: bucketDataDirectory,
        ]
        // The folder may be named through a link, a mount or `..`.
        let slash = file.lastIndex(of: "/") ?? file.startIndex
        var (given, usual) = (stat(), stat())
        guard stat(String(file[..<slash]), &given) == 0, stat("/etc/quloud", &usual) == 0,
            (given.st_dev, given.st_ino) == (usual.st_dev, usual.st_ino)
        else { return services[file] }
        return services["/etc/quloud" + file[slash...]]
    }

    /// Whether commands for the node with this configuration need `sudo`. In a container they run as root anyway.
    package static func needsRoot(_ file: String) -> Bool {
        [machineFile, workerFile].contains(file) && !Container.isHere
    }

    /// The paths of this process. Without HOME, "~" is the working directory.
    package static func current(environment: [String: String]) -> Self {
        let directory = String(decoding: workingDirectory(), as: UTF8.self)
        let home = environment["HOME"] ?? ""
        let isOfMachine = ProcessUser.isRoot || ProcessUser.owner(of: machineDataDirectory) == geteuid()
        return Self(home: home.isEmpty ? directory : home, workingDirectory: directory, isOfMachine: isOfMachine)
    }

    /// Of this process, byte for byte; "/" when it has none.
    package static func workingDirectory() -> [UInt8] {
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX) + 1)
        guard unsafe getcwd(&buffer, buffer.count) != nil else { return [UInt8(ascii: "/")] }
        return buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:))
    }

    /// Where keys, databases and blobs lie when nothing is said.
    package var defaultDataDirectory: String {
        isOfMachine
            ? Self.machineDataDirectory : absolute(Configuration.Node().dataDirectory, from: workingDirectory)
    }

    /// Where `node.toml` is looked for, best first. `flag` and `QULOUD_CONFIG` are not searched but taken.
    package var searchPath: [String] {
        [
            absolute("node.toml", from: workingDirectory), absolute("~/.config/quloud/node.toml", from: "/"),
            Self.machineFile,
        ]
    }

    /// `path` with "~/" expanded, made absolute from `directory`. "" stays "".
    package func absolute(_ path: String, from directory: String) -> String {
        if path.isEmpty || path.hasPrefix("/") { return path }
        if path == "~" { return home }
        if path.hasPrefix("~/") { return joined(home, path.dropFirst(2)) }
        let relative = path.hasPrefix("./") ? path.dropFirst(2) : Substring(path)
        return relative == "." || relative.isEmpty ? directory : joined(directory, relative)
    }

    private func joined(_ directory: String, _ name: Substring) -> String {
        directory.hasSuffix("/") ? directory + name : "\(directory)/\(name)"
    }
}
