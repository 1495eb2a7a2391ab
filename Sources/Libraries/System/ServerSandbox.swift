import CSystem

/// Starts a network server without capabilities, and with as little reach as the kernel can enforce.
package struct ServerSandbox: Sendable {
    /// The kernel can hide files from the server.
    package static let hasLandlock = quloud_has_landlock() == 1
    /// The kernel can limit its system calls.
    package static let hasSeccomp = quloud_has_seccomp() == 1
    /// For the dynamic loader, the resolver and Go's runtime. Not all of /usr, where a data directory may be.
    package static let systemFiles = [
        "/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib", "/usr/lib64", "/usr/share/zoneinfo", "/dev/urandom",
        "/etc/gai.conf", "/etc/host.conf", "/etc/hosts", "/etc/ld.so.cache", "/etc/localtime", "/etc/nsswitch.conf",
        "/etc/resolv.conf", "/proc/self", "/proc/sys/net/core/somaxconn", "/sys/fs/cgroup",
        "/sys/kernel/mm/transparent_hugepage",
    ]

    /// Its working directory, which it may read.
    private let folder: String
    /// Below `folder`.
    private let writable: String
    private let readable: [String]
    /// Its user and group; nil for those of this process.
    private let user: UInt32?
    /// It may listen below port 1024, if this process may.
    package var bindsLowPorts = false
    /// False for a client, which needs calls that a server does not.
    package var filtersCalls = true

    /// - Parameter readable: files and folders that it may read and run, if they exist.
    package init(folder: String, writable: String, readable: [String], user: UInt32?) {
        (self.folder, self.writable, self.readable, self.user) = (folder, writable, readable, user)
    }

    /// - Parameter descriptors: the open program, then others. The server gets them as 3, 4 and so on.
    package func start(
        _ program: String, _ arguments: [String], environment: [String], descriptors: [FileDescriptor],
        output: FileDescriptor
    ) async throws(ChildProcess.SpawnError) -> ChildProcess {
        defer { withExtendedLifetime((descriptors, output)) {} }
        let confinement = ChildProcess.Confinement(
            descriptors: descriptors.map(\.number), errors: output.number, deniesSockets: false, memoryMax: 0,
            fileMax: 0, sandbox: self)
        return try await ChildProcess.spawn(
            program, arguments, environment: environment, input: nil, output: output.number, confinement)
    }

    static func withPlain<Value>(_ sandbox: ServerSandbox?, _ body: (UnsafePointer<quloud_sandbox>?) -> Value) -> Value
    {
        guard let sandbox else { return body(nil) }
        let paths = [sandbox.folder, sandbox.writable] + sandbox.readable
        return withCStrings(paths.map { Array($0.utf8) }) { strings in
            let readable: [UnsafePointer<CChar>?] = strings.dropFirst(2).map { UnsafePointer($0) }
            return readable.withUnsafeBufferPointer { readable in
                let plain = quloud_sandbox(
                    folder: strings[0], writable: strings[1], readable: readable.baseAddress, user: sandbox.user ?? 0,
                    binds_low_ports: sandbox.bindsLowPorts ? 1 : 0, uses_landlock: hasLandlock ? 1 : 0,
                    uses_seccomp: hasSeccomp && sandbox.filtersCalls ? 1 : 0)
                return withUnsafePointer(to: plain) { body($0) }
            }
        }
    }
}
