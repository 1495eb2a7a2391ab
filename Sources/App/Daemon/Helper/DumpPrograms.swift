import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudOwner
import QuloudServices
import QuloudSystem

/// Runs pg_dump and mariadb-dump with fixed options, confined, and with the password on a descriptor.
package struct DumpPrograms: DumpRunner {
    private let directory: DataDirectory
    /// How much of the data directory's disk stays free. It follows the configuration.
    private let reserve: @Sendable () -> Int
    /// How long a dump may deliver less than was asked for, as when it waits for a lock.
    private static let patience: Duration = .seconds(3600)
    private static let readable =
        ["/usr", "/lib", "/lib64", "/dev/urandom"]
        + [
            "ld.so.cache", "hosts", "host.conf", "gai.conf", "nsswitch.conf", "resolv.conf", "passwd", "localtime",
            "services", "ssl/certs", "ssl/openssl.cnf",
        ].map { "/etc/" + $0 }

    package init(_ directory: DataDirectory, reserve: @escaping @Sendable () -> Int = { 0 }) {
        (self.directory, self.reserve) = (directory, reserve)
    }

    package var account: (user: UInt32, group: UInt32) { (geteuid(), getegid()) }

    package func start(_ source: DumpSource, omits: @Sendable (String) -> Void) async throws(TreeError)
        -> SourceStream.Read
    {
        let read = try await start(source, password: nil, withData: true, patience: Self.patience, omits: omits)
        // pg_dump turns its server's timeouts off, so it can wait for the backup.
        guard source.server == .mariadb else { return read }
        let spool = DumpSpool(of: read, in: directory.path, keepingFree: Int64(reserve()))
        return { (count) throws(TreeError) in try await spool.read(count) }
    }

    /// Dumps only the schema, and discards it.
    /// - Parameter password: instead of the saved one.
    func test(_ source: DumpSource, password: String?) async throws(TreeError) {
        let read = try await start(source, password: password, withData: false, patience: .seconds(30)) { _ in }
        while try await !read(1 << 16).isEmpty {}
    }

    private func file(of source: DumpSource) -> SystemPath { Array(directory.passwordFile(of: source).utf8) }

    /// An empty one removes it. It blocks.
    package func save(password: String, for source: DumpSource) throws {
        guard !password.unicodeScalars.contains(where: { $0.value < 0x20 }) else {
            throw Failure(.usage, "a database password must not contain control characters", hint: "give one line")
        }
        guard !password.isEmpty else { return _ = try AtomicFile.remove(file(of: source)) }
        try DataDirectory(path: directory.credentials).create()
        try KeyFile.write(Array(password.utf8), to: file(of: source), replacing: true)
    }

    private func start(
        _ source: DumpSource, password given: String?, withData: Bool, patience: Duration, omits: (String) -> Void
    ) async throws(TreeError) -> SourceStream.Read {
        let name = source.server == .postgresql ? "pg_dump" : "mariadb-dump"
        var history = MariaDBHistory.absent
        let run: StreamingRun
        do {
            let (program, saved) = try await DataDirectory.files.run { [path = file(of: source)] in
                (Self.program(for: source.server), try AtomicFile.read(path, sizeMax: 4096) ?? [])
            }
            guard let program else {
                throw Failure(
                    .notFound, "it is not installed; run `sudo apt-get install \(source.server.rawValue)-client`")
            }
            let password = (given ?? String(decoding: saved, as: UTF8.self)).filter { !$0.isNewline }
            let call = DumpCall(source, password: password)
            if source.server == .mariadb { history = try await Self.examine(source, by: call) }
            run = try await Self.launch(program, call.arguments(withData: withData, history), secret: call.secret)
        } catch let error as TreeError {
            throw error
        } catch {
            throw TreeError(.failed, "cannot start \(name): \(Failure(explaining: error).message)")
        }
        if case .leftOut(let reason) = history {
            omits("the dump has only the current rows of system-versioned tables, not the earlier ones: \(reason)")
        }
        return Self.output(of: run, named: name, after: history.preamble, patience: patience)
    }

    private static func output(of run: StreamingRun, named name: String, after preamble: String, patience: Duration)
        -> SourceStream.Read
    {
        let (unread, end) = (Latest(Array(preamble.utf8)), Latest<[UInt8]>([]))
        return { (count) throws(TreeError) in
            var bytes = Array(unread.value.prefix(count))
            unread.update { $0.removeFirst(bytes.count) }
            do throws(Errno) { bytes += try await run.read(count - bytes.count, patience: patience) } catch {
                throw TreeError(.failed, "\(name): \(error)")
            }
            end.update { $0 = ($0 + bytes.suffix(DumpFormat.endSize)).suffix(DumpFormat.endSize) }
            guard bytes.count < count else { return bytes }
            let (exit, errors) = await run.wait()
            guard exit == .code(0) else {
                let said = lastLines(of: errors)
                throw TreeError(
                    .failed,
                    said.isEmpty ? "\(name) stopped delivering data, or was killed" : "the dump failed: \(said)")
            }
            guard DumpFormat.isEnd(end.value) else {
                throw TreeError(.failed, "the dump failed: \(name) ended without its closing comment")
            }
            return bytes
        }
    }

    private static func lastLines(of errors: String) -> String {
        errors.replacing("\t", with: "").split(whereSeparator: \.isNewline).suffix(2).joined(separator: " ")
    }

    private static func launch(_ program: String, _ arguments: [String], secret: String) async throws -> StreamingRun {
        let environment = ["PGPASSFILE=\(StreamingRun.secretPath)", "PGCONNECT_TIMEOUT=20", "HOME=/nonexistent"]
        return try await StreamingRun(
            program, arguments, environment: environment, secret: Array(secret.utf8), readable: readable)
    }

    /// Asks the server about what mariadb-dump would leave out in silence.
    private static func examine(_ source: DumpSource, by call: DumpCall) async throws -> MariaDBHistory {
        let question = [
            "--batch", "--skip-column-names", "--execute=SHOW GRANTS; \(MariaDBHistory.query(for: source))",
        ]
        let run = try await launch("/usr/bin/mariadb", call.login + question, secret: call.secret)
        let output = String(decoding: try await run.read(1 << 20, patience: .seconds(120)), as: UTF8.self)
        let (exit, errors) = await run.wait()
        guard exit == .code(0) else {
            let said = errors.isEmpty ? "the server does not answer" : lastLines(of: errors)
            throw TreeError(.failed, "the dump failed: \(said)")
        }
        guard MariaDBGrants(output).showAll(of: source.database) else {
            throw Failure(
                .failed,
                "the dump would lack triggers or stored routines; grant the login SELECT, SHOW VIEW, TRIGGER and EVENT on *.*"
            )
        }
        return MariaDBHistory(output)
    }

    /// The newest pg_dump reads every older server. Debian's wrapper would read files that the sandbox hides.
    private static func program(for server: DumpSource.Server) -> String? {
        let folder = "/usr/lib/postgresql"
        let versions = ((try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names()) ?? []).compactMap
        { Int(String(decoding: $0, as: UTF8.self)) }
        let candidates =
            server == .postgresql
            ? versions.sorted(by: >).map { "\(folder)/\($0)/bin/pg_dump" } + ["/usr/bin/pg_dump"]
            : ["/usr/bin/mariadb-dump"]
        return candidates.first { FileAccess.permits(X_OK, $0) }
    }
}
