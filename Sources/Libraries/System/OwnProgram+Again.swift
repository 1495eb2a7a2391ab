import Glibc

extension OwnProgram {
    /// Runs this program with the same arguments, on the same terminal, and waits for it. Blocks. From then on, this
    /// process outlives an interruption, so that it can tidy up after the child.
    /// - Parameter variable: is set for the child, so that it knows.
    package static func runAgain(setting variable: String) throws(Errno) -> ChildProcess.Exit {
        let (program, leading) = command
        let own = ProcessArguments.all()
        let words = Array(own.prefix(1) + leading.map { Array($0.utf8) } + own.dropFirst())
        let variables = Environment.all().merging([variable: "1"]) { $1 }.map { Array("\($0)=\($1)".utf8) }
        // A child inherits the blocked signals of the thread that starts it.
        var (attributes, none) = (posix_spawnattr_t(), sigset_t())
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        sigemptyset(&none)
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
        var child = pid_t()
        let code = withCStrings(words) { arguments in
            withCStrings(variables) { posix_spawn(&child, program, nil, &attributes, arguments, $0) }
        }
        guard code == 0 else { throw Errno(code, "posix_spawn") }
        for number in [SIGINT, SIGHUP] { signal(number, SIG_IGN) }
        var status: Int32 = 0
        try retrying("waitpid") { Int(waitpid(child, &status, 0)) }
        return ChildProcess.Exit(status: status)
    }
}
