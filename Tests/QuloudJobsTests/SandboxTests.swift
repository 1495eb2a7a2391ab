import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudJobs
import QuloudSearch
import QuloudStores
import QuloudSystem
import QuloudTestKit
import QuloudWorker
import Testing

/// A runtime whose `llama-completion` is a Python script.
enum ScriptRuntime {
    static let isPossible = Bubblewrap() != nil && access("/usr/bin/python3", X_OK) == 0

    static func with<Value>(_ script: String, _ body: (LlamaSandbox, _ folder: String) async throws -> Value)
        async throws -> Value
    {
        try await withTemporaryFolder { folder in
            mkdir("\(folder)/runtime", 0o755)
            // A file that this process writes could still be open in a forked child, and could not be run then.
            try write("#!/usr/bin/python3\n\(script)\n", to: "\(folder)/script")
            let copy = try await CapturedRun.run(
                "/usr/bin/install", ["\(folder)/script", "\(folder)/runtime/llama-completion"])
            try #require(copy.exit == .code(0))
            let sandbox = LlamaSandbox(runtime: "\(folder)/runtime", threads: 1, cache: "\(folder)/models") {
                try await SQLiteTextIndex.open(at: nil)
            }
            return try await body(sandbox, folder)
        }
    }

    static func model(in sandbox: LlamaSandbox) async throws -> any PinnedModel {
        var found: (any PinnedModel)?
        try await Papers().each { file in
            if file.path == "/small.gguf" { found = try await sandbox.load(file) }
            return true
        }
        return try #require(found)
    }

    static func answer(_ script: String, to prompt: String = "", _ edit: (inout JobParameters) -> Void = { _ in })
        async throws -> String
    {
        var parameters = JobParameters()
        edit(&parameters)
        return try await with(script) { sandbox, _ in try await model(in: sandbox).answer(prompt, parameters) }
    }
}

@Suite(.timeLimit(.minutes(10)), .enabled(if: ScriptRuntime.isPossible, "needs bubblewrap and python3"))
struct SandboxTests {
    /// Stands for the node and for another job: it listens on a port and two sockets, and has a file.
    private static let neighbour = """
        import os, signal, socket, sys
        folder, kept = sys.argv[1], []
        for family, address in [(2, ("127.0.0.1", 0)), (1, folder + "/socket"), (1, "\\0" + folder)]:
            kept.append(socket.socket(family))
            kept[-1].bind(address)
            kept[-1].listen()
        open(folder + "/new", "w").write(f"{folder} {kept[0].getsockname()[1]} {os.getpid()}")
        os.rename(folder + "/new", folder + "/ready")
        signal.pause()
        """

    private static let probe = """
        import os, socket, sys
        folder, port, pid = open(sys.argv[sys.argv.index("--file") + 1]).read().split()
        tries = {
            "port": lambda: socket.socket().connect(("127.0.0.1", int(port))),
            "socket": lambda: socket.socket(1).connect(folder + "/socket"),
            "abstract": lambda: socket.socket(1).connect("\\0" + folder),
            "file": lambda: open(folder + "/ready"),
            "process": lambda: open(f"/proc/{pid}/cmdline").read().index(folder),
            "runtime": lambda: open(sys.argv[0], "a"),
            "model": lambda: os.write(os.open(sys.argv[sys.argv.index("--model") + 1], os.O_WRONLY), b"x"),
        }
        for name, attempt in tries.items():
            try:
                attempt()
                print(name, end=" ")
            except (OSError, ValueError):
                pass
        print("done")
        """

    @Test func aRuntimeReachesNothing() async throws {
        try await ScriptRuntime.with(Self.probe) { sandbox, folder in
            let process = try await ChildProcess.spawn(
                "/usr/bin/python3", ["-c", Self.neighbour, folder], output: STDERR_FILENO)
            defer { process.signal(SIGKILL) }
            while access("\(folder)/ready", F_OK) != 0 {
                try #require(process.exit == nil)
                try await Task.sleep(for: .milliseconds(50))
            }
            let places = try #require(try AtomicFile.read(Array("\(folder)/ready".utf8), sizeMax: 1024))
            let inside = try await ScriptRuntime.model(in: sandbox).answer(
                String(decoding: places, as: UTF8.self), JobParameters())
            #expect(inside == "done", "sandbox-has-network")

            try write("", to: "\(folder)/model")
            let outside = try await CapturedRun.run(
                "\(folder)/runtime/llama-completion", ["--file", "\(folder)/ready", "--model", "\(folder)/model"])
            #expect(outside.output == "port socket abstract file process runtime model done\n")
        }
    }

    @Test func aJobFindsNothingOfTheOneBefore() async throws {
        try await ScriptRuntime.with("import os\nprint(os.listdir('/tmp'))\nopen('/tmp/left', 'w')") { sandbox, _ in
            let model = try await ScriptRuntime.model(in: sandbox)
            for _ in 0..<2 { #expect(try await model.answer("", JobParameters()) == "[]") }
        }
    }

    @Test func limitsEndARuntime() async throws {
        let stubborn = "import signal\nsignal.signal(signal.SIGTERM, signal.SIG_IGN)\nwhile True: signal.pause()"
        #expect(try await failure { try await ScriptRuntime.answer(stubborn) { $0.seconds = 1 } } == .limitExceeded)
        let greedy = "import mmap\nmmap.mmap(-1, 512 << 20)\nprint('got it')"
        #expect(
            try await failure { try await ScriptRuntime.answer(greedy) { $0.memoryBytes = 256 << 20 } }
                == .limitExceeded)
        #expect(try await ScriptRuntime.answer(greedy) == "got it")
        #expect(try await failure { try await ScriptRuntime.answer("while True: print('x' * 1000)") } == .limitExceeded)
    }

    @Test func anAnswerThatLacksItsEndIsNoAnswer() async throws {
        let start = "import sys\nprint('generate: n_ctx = 512', file=sys.stderr)\n"
        #expect(try await ScriptRuntime.answer(start + "print('31 March [end of text]\\n')") == "31 March")
        #expect(try await ScriptRuntime.answer(start + "print('31\\n')") == "31 [cut off at 256 tokens]")
        #expect(try await failure { try await ScriptRuntime.answer(start + "print('31', end='')") } == .runtimeFailed)
    }

    @Test func aRuntimesComplaintsStayAtTheWorker() async throws {
        let error = await #expect(throws: JobError.self) {
            try await ScriptRuntime.answer("exit('cannot read: the lease')")
        }
        #expect(error?.name == .runtimeFailed && error?.detail.contains("lease") == false)
    }

    @Test func oneByteOfTheRuntimeOrTheCachedModelIsNoticed() async throws {
        try await ScriptRuntime.with("print(1)") { sandbox, folder in
            let program = "\(folder)/runtime/llama-completion"
            var digests = [try await sandbox.runtimeDigest()]
            try write("#!/usr/bin/python3\nprint(2)\n", to: program, permissions: 0o755)
            digests.append(try await sandbox.runtimeDigest())
            chmod(program, 0o700)
            digests.append(try await sandbox.runtimeDigest())
            #expect(Set(digests).count == 3)

            let model = try await ScriptRuntime.model(in: sandbox)
            try await model.cache()
            #expect(try await sandbox.cachedModel(model.digest)?.digest == SHA256.hash(Papers.model))
            try write("GGUF and some weighta", to: "\(folder)/models/\(model.digest.hex)")
            #expect(
                try await failure { try await sandbox.cachedModel(model.digest) } == .modelMismatch,
                "cached-model-trusted")
            #expect(try await sandbox.cachedModel(model.digest) == nil)
        }
    }
}
