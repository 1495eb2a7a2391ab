// The C declaration of `environ` is a plain global variable.
@preconcurrency import Glibc

/// A command whose output is the standard input of this process, as in a shell pipeline.
///
/// Unlike a `ChildProcess`, it stays in the foreground, so it can ask for a password and gets Ctrl-C. It also survives
/// `ProcessUser.begin(as:)`, so it runs as the user who typed it.
package struct InputProducer: Sendable {
    private let id: pid_t
    /// Carries the process id across an exec of this program.
    private static let variable = "_QULOUD_INPUT_PRODUCER"

    /// Starts the command, or takes over the one that this process started before it executed itself again.
    /// - Parameter words: the program, which is looked up in `PATH`, and its arguments.
    package static func start(_ words: [[UInt8]]) throws(Errno) -> InputProducer {
        let inherited = Environment.all()[variable]?.split(separator: " ").compactMap { pid_t($0) } ?? []
        if inherited.count == 2, inherited[0] == getpid() { return InputProducer(id: inherited[1]) }

        var ends: [Int32] = [0, 0]
        guard pipe(&ends) == 0 else { throw Errno(errno, "pipe") }
        defer { for end in ends where end != STDIN_FILENO { close(end) } }
        for end in ends where end != STDIN_FILENO { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        // If it is ignored, the kernel discards the exit status.
        signal(SIGCHLD, SIG_DFL)
        let id = try spawn(words, output: ends[1])
        try retrying("redirect") { Int(dup2(ends[0], STDIN_FILENO)) }
        setenv(variable, "\(getpid()) \(id)", 1)
        return InputProducer(id: id)
    }

    /// Blocks until the command has ended. Call it once.
    package func wait() throws(Errno) -> ChildProcess.Exit {
        var status: Int32 = 0
        try retrying("wait") { Int(waitpid(id, &status, 0)) }
        return ChildProcess.Exit(status: status)
    }

    private static func spawn(_ words: [[UInt8]], output: Int32) throws(Errno) -> pid_t {
        var arguments: [UnsafeMutablePointer<CChar>?] = []
        defer { for argument in arguments { free(argument) } }
        for word in words { arguments.append(strdup(try cString(word, for: "start"))) }
        guard let first = arguments.first, let program = first else { throw Errno(EINVAL, "start") }
        arguments.append(nil)

        var (actions, attributes) = (posix_spawn_file_actions_t(), posix_spawnattr_t())
        posix_spawn_file_actions_init(&actions)
        posix_spawnattr_init(&attributes)
        defer {
            posix_spawn_file_actions_destroy(&actions)
            posix_spawnattr_destroy(&attributes)
        }
        posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
        // This process ignores SIGPIPE, and its worker threads block signals. The command inherits neither.
        var signals = sigset_t()
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        sigaddset(&signals, SIGPIPE)
        posix_spawnattr_setsigdefault(&attributes, &signals)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))

        var id: pid_t = 0
        let code = posix_spawnp(&id, program, &actions, &attributes, arguments, environ)
        guard code == 0 else { throw Errno(code, "start") }
        return id
    }
}
