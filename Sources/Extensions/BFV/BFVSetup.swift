import Glibc
import QuloudCore
import QuloudCrypto
import QuloudRooms
import QuloudSystem

/// Installs the engine's wheels into a virtual environment. pip refuses any file whose hash is not pinned.
package struct BFVSetup: Sendable {
    private let folder: String

    package init(into folder: String) { self.folder = folder }

    /// Returns the version of an engine that has passed its self-test.
    package func run() async throws -> String {
        let names = (try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names()) ?? []
        guard names.isEmpty || BFVProgram.isEnvironment(folder) else {
            throw Failure(.failed, "\(folder) is not empty, and is no virtual environment", hint: "change [bfv] folder")
        }
        // The system's Python comes first: a service cannot read one in a home folder.
        guard let python = access("/usr/bin/python3", X_OK) == 0 ? "/usr/bin/python3" : ConfinedRun.find("python3")
        else {
            throw Failure(.notFound, "python3 is not installed", hint: "run `apt install python3-venv`")
        }
        try await run(
            [python, "-I", "-m", "venv", folder], "make the virtual environment", "run `apt install python3-venv`")
        try await run(
            [
                folder + "/bin/python", "-I", "-m", "pip", "install", "--quiet", "--disable-pip-version-check",
                "--no-cache-dir", "--no-input", "--require-hashes", "--only-binary", ":all:", "--no-deps",
                "--requirement", ConfinedRun.path(ofFile: 0),
            ], "install TenSEAL",
            "check that this machine reaches PyPI; for a folder of wheels, set PIP_FIND_LINKS and PIP_NO_INDEX=1")
        return try await BFV(BFVProgram(folder: folder, otherwise: folder, timeout: .seconds(300))).selfTest().version
    }

    private func run(_ command: [String], _ work: String, _ hint: String) async throws {
        // The node's user and the engine's own have to read what root installs. Standard output is for the result.
        var run = ConfinedRun("/bin/sh", ["-c", "umask 022; exec \"$@\" >&2", "sh"] + command)
        run.environment = Environment.all().map { "\($0.key)=\($0.value)" }
        run.files = [try .inMemory(PackageResources.requirements_txt)]
        let exit = try await run.runInForeground()
        try Task.checkCancellation()
        guard exit == .code(0) else {
            throw Failure(.failed, "cannot \(work) in \(folder): it \(exit.summary)", hint: hint)
        }
    }
}
