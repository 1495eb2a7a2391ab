import CSystem
import Glibc

/// Runs a program to its end without the node's capabilities, and within limits. No input or output touches a disk.
package struct ConfinedRun: Sendable {
    package struct Outcome: Sendable {
        package let exit: ChildProcess.Exit
        package let output: [UInt8]
        /// The end of its standard error.
        package let errors: String
        package let isTimedOut: Bool
        /// It wrote more than `outputMax`, so `output` is incomplete.
        package let isOverflowing: Bool

        package var isSuccess: Bool { exit == .code(0) && !isTimedOut && !isOverflowing }
    }

    package var program: String
    package var arguments: [String]
    package var environment: [String] = []
    package var input: [UInt8] = []
    /// The program finds them at `path(ofFile:)`.
    package var files: [FileDescriptor] = []
    /// It can open no socket of any family.
    package var deniesSockets = false
    /// The address space of each of its processes; 0 for no limit.
    package var memoryMax = 0
    package var outputMax = 1 << 20
    package var timeout: Duration = .seconds(60)

    /// The kernel's limit on output also applies to standard error, where programs write their progress.
    private static let fileMin = 1 << 20

    package init(_ program: String, _ arguments: [String]) { (self.program, self.arguments) = (program, arguments) }

    package static func path(ofFile index: Int) -> String { "/proc/self/fd/\(3 + index)" }

    /// Where a program of that name is installed; nil if it is not.
    package static func find(_ name: String) -> String? {
        let folders = Environment.all()["PATH"] ?? "/usr/local/bin:/usr/bin:/bin"
        return folders.split(separator: ":").filter { $0.hasPrefix("/") }.map { "\($0)/\(name)" }
            .first { access($0, X_OK) == 0 }
    }

    package func run() async throws(ChildProcess.SpawnError) -> Outcome {
        let output = try CapturedRun.memoryFile(for: program)
        let errors = try CapturedRun.memoryFile(for: program)
        let child = try await start(
            output: output.number, errors: errors.number, fileMax: max(outputMax + 1, Self.fileMin))
        let isTimedOut = await CapturedRun.wait(for: child, timeout)
        let exit = await child.wait()
        do throws(Errno) {
            let (bytes, text) = (
                try output.content(countMax: outputMax + 1), try errors.content(countMax: Self.fileMin)
            )
            return Outcome(
                exit: exit, output: bytes, errors: String(decoding: text.suffix(4096), as: UTF8.self),
                isTimedOut: isTimedOut, isOverflowing: bytes.count > outputMax)
        } catch {
            throw ChildProcess.SpawnError(program: program, code: error.code)
        }
    }

    /// For a user's own command: it writes where this program does, and has no limit on time or output.
    package func runInForeground() async throws(ChildProcess.SpawnError) -> ChildProcess.Exit {
        let child = try await start(output: STDOUT_FILENO, errors: STDERR_FILENO, fileMax: 0)
        return await withTaskCancellationHandler {
            await child.wait()
        } onCancel: {
            child.end()
        }
    }

    private func start(output: Int32, errors: Int32, fileMax: Int) async throws(ChildProcess.SpawnError) -> ChildProcess
    {
        let source = try CapturedRun.memoryFile(input, for: program)
        defer { withExtendedLifetime((source, files)) {} }
        let confinement = ChildProcess.Confinement(
            descriptors: files.map(\.number), errors: errors, deniesSockets: deniesSockets, memoryMax: memoryMax,
            fileMax: fileMax)
        return try await ChildProcess.spawn(
            program, arguments, environment: environment, input: source.number, output: output, confinement)
    }
}
