import Glibc
import QuloudCore
import QuloudSystem

/// Runs another backup program. Its repository and password travel in the environment, never in its arguments.
struct ForeignProgram: Sendable {
    /// It ended with an error.
    struct Failed: Error {
        let exit: ChildProcess.Exit
        /// The end of its standard error, on one line.
        let complaint: String

        func mentions(_ phrases: String...) -> Bool { phrases.contains { complaint.lowercased().contains($0) } }
    }

    let name: String
    private let path: String
    var environment: [String: String]

    /// - Parameters:
    ///   - path: nil to look for `name` in `PATH`.
    ///   - advice: how to get the program.
    init(_ name: String, at path: String?, environment: [String: String], advice: String) throws(Failure) {
        let folders = (environment["PATH"] ?? "/usr/local/bin:/usr/bin:/bin").split(separator: ":").filter {
            $0.hasPrefix("/")
        }
        let candidates: [String] = path.map { [$0] } ?? folders.map { "\($0)/\(name)" }
        guard let found = candidates.first(where: { FileAccess.permits(X_OK, $0) && !FileAccess.exists($0 + "/.") })
        else {
            throw Failure(
                .notFound, path.map { "\($0) is not an executable file" } ?? "\(name) is not installed", hint: advice)
        }
        (self.name, self.path) = (name, found)
        self.environment = environment.filter { !$0.key.hasPrefix("QULOUD_") }
    }

    /// - Parameters:
    ///   - directory: where it runs; nil for where this process does.
    ///   - output: nil discards it.
    func start(
        _ arguments: [String], in workspace: Workspace, directory: String? = nil, output: Int32? = nil
    ) async throws -> ChildProcess {
        let nothing = try FileDescriptor.open(Array("/dev/null".utf8), O_WRONLY)
        defer { withExtendedLifetime(nothing) {} }
        // A child has one descriptor for both of its outputs. The shell parts them, and becomes the program.
        let script = #"exec 2>"$0"; cd "$1" && shift && exec "$@""#
        return try await ChildProcess.spawn(
            "/bin/sh", ["-c", script, workspace.path + "/errors", directory ?? ".", path] + arguments,
            environment: environment.map { "\($0.key)=\($0.value)" }, output: output ?? nothing.number)
    }

    /// Runs it to its end, and folds its output as it comes.
    /// - Throws: `Failed`.
    func run<State: Sendable>(
        _ arguments: [String], in workspace: Workspace, directory: String? = nil, into state: State,
        _ take: @escaping @Sendable (inout State, ArraySlice<UInt8>) throws -> Void
    ) async throws -> State {
        var ends: [Int32] = [0, 0]
        guard pipe(&ends) == 0 else { throw Errno(errno, "pipe") }
        let (reading, writing) = (FileDescriptor(ends[0]), FileDescriptor(ends[1]))
        let child = try await start(arguments, in: workspace, directory: directory, output: writing.number)
        try writing.close()
        defer { child.end() }
        let (result, exit) = try await withTaskCancellationHandler {
            let result = try await workspace.pool.run {
                var (state, buffer) = (state, [UInt8](repeating: 0, count: 1 << 16))
                while true {
                    let count = read(reading.number, &buffer, buffer.count)
                    if count > 0 { try take(&state, buffer[..<count]) }
                    if count == 0 { return state }
                    if count < 0, errno != EINTR { throw Errno(errno, "read") }
                }
            }
            return (result, await child.wait())
        } onCancel: {
            child.end()
        }
        try Task.checkCancellation()
        guard exit == .code(0) else { throw Failed(exit: exit, complaint: complaint(in: workspace)) }
        return result
    }

    /// For a program that prints little.
    @discardableResult
    func run(_ arguments: [String], in workspace: Workspace, directory: String? = nil) async throws -> [UInt8] {
        try await run(arguments, in: workspace, directory: directory, into: []) { $0 += $1 }
    }

    func complaint(in workspace: Workspace) -> String {
        guard let file = try? FileDescriptor.open(Array((workspace.path + "/errors").utf8), O_RDONLY),
            let size = try? file.status().size, let bytes = try? file.read(at: max(0, size - 8192), count: 8192)
        else { return "" }
        let lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
        return Self.withoutPasswords(Self.gist(of: lines))
    }

    /// Borg prints a traceback after its message. If that is only "Local Exception", the traceback ends with the reason.
    static func gist(of lines: [Substring]) -> String {
        let report = lines.prefix { !$0.hasPrefix("Platform:") }
        let said = report.prefix { !$0.hasPrefix("Traceback") }
        if said.last?.hasSuffix("Exception") == true, let reason = report.last { return String(reason) }
        return (said.isEmpty ? Array(lines) : Array(said)).suffix(4).joined(separator: " ")
    }

    /// A repository's address may have a password in it.
    static func withoutPasswords(_ text: String) -> String {
        text.split(separator: " ").map { word in
            guard let start = word.firstRange(of: "://")?.upperBound, let end = word.lastIndex(of: "@"), start < end,
                let colon = word[start..<end].firstIndex(of: ":")
            else { return String(word) }
            return word[...colon] + "***" + word[end...]
        }.joined(separator: " ")
    }
}
