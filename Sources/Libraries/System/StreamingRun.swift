import Glibc

/// A program whose output is read while it runs. It has no capabilities and, where the kernel has Landlock, sees only the
/// files that it is given. It is killed when released.
package final class StreamingRun: Sendable {
    private let child: ChildProcess
    private let output: FileDescriptor
    private let errors: FileDescriptor
    private let pool = BlockingPool(label: "quloud.stream", width: 1)

    /// Where the program finds `secret`.
    package static let secretPath = "/proc/self/fd/4"

    /// - Parameter readable: files and folders that it may read and run.
    package init(
        _ program: String, _ arguments: [String], environment: [String], secret: [UInt8], readable: [String]
    ) async throws {
        let (image, secretFile) = (
            try FileDescriptor.open(Array(program.utf8), O_RDONLY), try FileDescriptor.inMemory(secret)
        )
        // Programs ignore a password file that others could read.
        try secretFile.setPermissions(0o600)
        var ends: [Int32] = [0, 0]
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        guard socketpair(AF_UNIX, kind, 0, &ends) == 0 else { throw Errno(errno, "socketpair") }
        let (reading, writing, errors) = (
            FileDescriptor(ends[0]), FileDescriptor(ends[1]), try FileDescriptor.inMemory()
        )
        var sandbox = ServerSandbox(folder: "/usr", writable: "/dev/null", readable: readable, user: nil)
        sandbox.filtersCalls = false
        let confinement = ChildProcess.Confinement(
            descriptors: [image.number, secretFile.number], errors: errors.number, deniesSockets: false, memoryMax: 0,
            fileMax: 1 << 20, sandbox: sandbox)
        child = try await ChildProcess.spawn(
            program, arguments, environment: environment, input: nil, output: writing.number, confinement)
        withExtendedLifetime((image, secretFile, writing)) {}
        (output, self.errors) = (reading, errors)
    }

    deinit { child.end() }

    /// `count` bytes; fewer only at the end. Cancellation kills the program, and so does `patience` without them.
    package func read(_ count: Int, patience: Duration) async throws(Errno) -> [UInt8] {
        let watch = Task { [child] in
            try await Task.sleep(for: patience)
            child.end()
        }
        defer { watch.cancel() }
        let result = await withTaskCancellationHandler {
            await pool.run { [output] in Result { () throws(Errno) in try output.receive(count) } }
        } onCancel: {
            child.end()
        }
        return try result.get()
    }

    /// How it ended, and the end of its standard error.
    package func wait() async -> (exit: ChildProcess.Exit, errors: String) {
        let exit = await child.wait()
        return (exit, String(decoding: ((try? errors.content(countMax: 1 << 20)) ?? []).suffix(1024), as: UTF8.self))
    }
}
