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
    /// How long a dump may deliver less than was asked for, as when it waits for a lock.
    private static let patience: Duration = .seconds(3600)
    private static let readable =
        ["/usr", "/lib", "/lib64", "/dev/urandom"]
        + [
            "ld.so.cache", "hosts", "host.conf", "gai.conf", "nsswitch.conf", "resolv.conf", "passwd", "localtime",
            "services", "ssl/certs", "ssl/openssl.cnf",
        ].map { "/etc/" + $0 }

    package init(_ directory: DataDirectory) { self.directory = directory }

    package var account: (user: UInt32, group: UInt32) { (geteuid(), getegid()) }

    package func start(_ source: DumpSource) async throws(TreeError) -> SourceStream.Read {
        try await start(source, password: nil, withData: true, patience: Self.patience)
    }

    /// Dumps only the schema, and discards it.
    /// - Parameter password: instead of the saved one.
    func test(_ source: DumpSource, password: String?) async throws(TreeError) {
        let read = try await start(source, password: password, withData: false, patience: .seconds(30))
        while try await !read(1 << 16).isEmpty {}
    }

    private func file(of source: DumpSource) -> SystemPath {
        Array("\(directory.credentials)/dump-\(SHA256.hash(Array(source.login.utf8)).hex.prefix(32))".utf8)
    }

    /// An empty one removes it. It blocks.
    package func save(password: String, for source: DumpSource) throws {
        guard !password.unicodeScalars.contains(where: { $0.value < 0x20 }) else {
            throw Failure(.usage, "a database password must not contain control characters", hint: "give one line")
        }
        guard !password.isEmpty else { return _ = try AtomicFile.remove(file(of: source)) }
        try DataDirectory(path: directory.credentials).create()
        try KeyFile.write(Array(password.utf8), to: file(of: source), replacing: true)
    }

    private func start(_ source: DumpSource, password given: String?, withData: Bool, patience: Duration)
        async throws(TreeError) -> SourceStream.Read
    {
        let name = source.server == .postgresql ? "pg_dump" : "mariadb-dump"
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
            let (arguments, secret) = Self.call(for: source, password: password, withData: withData)
            if source.server == .mariadb {
                let login = arguments.prefix { $0 != "--single-transaction" }
                try await Self.requireGrants(on: source.database, login: login, secret: secret)
            }
            run = try await Self.launch(program, arguments, secret: secret)
        } catch {
            throw TreeError(.failed, "cannot start \(name): \(Failure(explaining: error).message)")
        }
        return { (count) throws(TreeError) in
            let bytes: [UInt8]
            do throws(Errno) { bytes = try await run.read(count, patience: patience) } catch {
                throw TreeError(.failed, "\(name): \(error)")
            }
            guard bytes.count < count else { return bytes }
            let (exit, errors) = await run.wait()
            guard exit == .code(0) else {
                let said = errors.replacing("\t", with: "").split(whereSeparator: \.isNewline).suffix(2).joined(
                    separator: " ")
                throw TreeError(
                    .failed,
                    said.isEmpty ? "\(name) stopped delivering data, or was killed" : "the dump failed: \(said)")
            }
            return bytes
        }
    }

    private static func launch(_ program: String, _ arguments: [String], secret: String) async throws -> StreamingRun {
        let environment = ["PGPASSFILE=\(StreamingRun.secretPath)", "PGCONNECT_TIMEOUT=20", "HOME=/nonexistent"]
        return try await StreamingRun(
            program, arguments, environment: environment, secret: Array(secret.utf8), readable: readable)
    }

    private static func requireGrants(on database: String, login: ArraySlice<String>, secret: String) async throws {
        let run = try await launch("/usr/bin/mariadb", login + ["--batch", "--execute=SHOW GRANTS"], secret: secret)
        let output = String(decoding: try await run.read(1 << 20, patience: .seconds(30)), as: UTF8.self)
        // The dump itself says why a login fails.
        guard await run.wait().0 == .code(0), !MariaDBGrants(output).showAll(of: database) else { return }
        throw Failure(
            .failed,
            "the dump would lack triggers or stored routines; grant the login SELECT, SHOW VIEW, TRIGGER and EVENT on *.*"
        )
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

    private static func call(for source: DumpSource, password: String, withData: Bool) -> (
        arguments: [String], secret: String
    ) {
        let escaped = password.replacing("\\", with: "\\\\")
        let host = source.host.isEmpty ? [] : ["--host=\(source.host)"]
        guard source.server == .mariadb else {
            let login = [
                "--no-password", "--port=\(source.port)", "--username=\(source.user)", "--dbname=\(source.database)",
            ]
            return (
                login + host + (withData ? [] : ["--schema-only"]), "*:*:*:*:\(escaped.replacing(":", with: "\\:"))\n"
            )
        }
        let place = host.isEmpty ? [] : host + ["--port=\(source.port)", "--protocol=tcp"]
        let options = [
            "--single-transaction", "--quick", "--routines", "--events", "--hex-blob", "--skip-dump-date",
            "--no-tablespaces",
        ]
        let secret = password.isEmpty ? "" : "[client]\npassword=\"\(escaped.replacing("\"", with: "\\\""))\"\n"
        return (
            ["--defaults-file=\(StreamingRun.secretPath)", "--user=\(source.user)"] + place + options
                + (withData ? [] : ["--no-data"]) + [source.database], secret
        )
    }
}
