import Glibc
import QuloudCore
import QuloudJobs
import QuloudSystem

/// Runs programs in namespaces of their own. They see `/usr`, a runtime, an empty `/tmp` and the files that they are given.
package struct Bubblewrap: Sendable {
    package struct Limits: Codable, Sendable {
        package var timeout: Duration
        package var memoryMax: Int
        package var outputMax: Int

        package init(timeout: Duration, memoryMax: Int, outputMax: Int) {
            (self.timeout, self.memoryMax, self.outputMax) = (timeout, memoryMax, outputMax)
        }
    }

    package struct Outcome: Sendable {
        package let exit: ChildProcess.Exit
        package let output: [UInt8]
        /// The end of its standard error.
        package let errors: String

        package var isSuccess: Bool { exit == .code(0) }
    }

    /// Where programs see the runtime.
    package static let runtimeFolder = "/runtime"
    private static let scratchBytes = 16 << 20

    private let program: String

    /// nil if it is not installed.
    package init?() {
        guard let program = ConfinedRun.find("bwrap") else { return nil }
        self.program = program
    }

    package static func required() throws(JobError) -> Bubblewrap {
        guard let sandbox = Bubblewrap() else {
            throw JobError(.sandboxUnavailable, "bwrap is not installed; it is in the package bubblewrap")
        }
        return sandbox
    }

    /// Returns how the program ended. Throws if it could not start, or exceeded a limit.
    /// - Parameter files: it finds them at `ConfinedRun.path(ofFile:)`, and can change any that is not sealed.
    package func run(
        _ command: [String], runtime: String? = nil, files: [FileDescriptor] = [], _ limits: Limits
    ) async throws(JobError) -> Outcome {
        guard SandboxSocket.isForThisUser else {
            return try await runHere(command, runtime: runtime, files: files, limits)
        }
        return try await SandboxSocket.run(
            SandboxSocket.Order(command: command, runtime: runtime, limits: limits), files: files)
    }

    func runHere(_ command: [String], runtime: String?, files: [FileDescriptor], _ limits: Limits)
        async throws(JobError) -> Outcome
    {
        var run = ConfinedRun(program, Self.arguments(runtime) + ["--"] + command)
        (run.files, run.timeout, run.memoryMax, run.outputMax) = (
            files, limits.timeout, limits.memoryMax, limits.outputMax
        )
        let outcome: ConfinedRun.Outcome
        do { outcome = try await run.run() } catch { throw JobError(.sandboxUnavailable, "\(error)") }
        let name = command.first?.split(separator: "/").last ?? ""
        if outcome.isTimedOut {
            throw JobError(
                .limitExceeded, "\(name) ran out of time", expected: "at most \(limits.timeout.components.seconds) s")
        }
        if outcome.isOverflowing {
            throw JobError(
                .limitExceeded, "\(name) wrote too much", expected: "at most \(Wording.bytes(limits.outputMax))")
        }
        // Its own messages come before the program has started, so they have none of the program's input.
        if !outcome.isSuccess, outcome.errors.hasPrefix("bwrap: ") {
            let reason = String(outcome.errors.prefix { $0 != "\n" })
            throw JobError(reason.hasPrefix("bwrap: execvp") ? .runtimeFailed : .sandboxUnavailable, reason)
        }
        return Outcome(exit: outcome.exit, output: outcome.output, errors: outcome.errors)
    }

    private static func arguments(_ runtime: String?) -> [String] {
        var words = [
            "--unshare-all", "--unshare-user", "--disable-userns", "--die-with-parent", "--new-session", "--clearenv",
            "--cap-drop", "ALL", "--ro-bind", "/usr", "/usr",
        ]
        // Links into /usr on Debian 12, and folders on older systems.
        for folder in ["/bin", "/lib", "/lib64"] { words += ["--ro-bind-try", folder, folder] }
        if let runtime {
            words += [
                "--ro-bind", runtime, runtimeFolder, "--setenv", "LD_LIBRARY_PATH",
                "\(runtimeFolder)/lib:\(runtimeFolder)/bin:\(runtimeFolder)",
            ]
        }
        return words + [
            "--proc", "/proc", "--dev", "/dev", "--remount-ro", "/dev", "--size", String(scratchBytes), "--tmpfs",
            "/tmp",
            "--remount-ro", "/", "--chdir", "/tmp", "--setenv", "HOME", "/tmp", "--setenv", "PATH", "/usr/bin",
        ]
    }
}

extension FileDescriptor {
    /// A file in memory that nobody can change.
    static func sealed(_ bytes: [UInt8]) throws(JobError) -> FileDescriptor {
        do {
            let file = try inMemory(bytes)
            try file.seal()
            return file
        } catch {
            throw JobError(.limitExceeded, "\(error)")
        }
    }
}
