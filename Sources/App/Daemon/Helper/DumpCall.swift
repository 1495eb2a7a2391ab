import QuloudServices
import QuloudSystem

/// The arguments of a dump program, and the content of its password file.
struct DumpCall {
    private let source: DumpSource
    let secret: String

    init(_ source: DumpSource, password: String) {
        self.source = source
        let escaped = password.replacing("\\", with: "\\\\")
        switch source.server {
        case .postgresql: secret = "*:*:*:*:\(escaped.replacing(":", with: "\\:"))\n"
        case .mariadb:
            secret = password.isEmpty ? "" : "[client]\npassword=\"\(escaped.replacing("\"", with: "\\\""))\"\n"
        }
    }

    var login: [String] {
        let host = source.host.isEmpty ? [] : ["--host=\(source.host)"]
        guard source.server == .mariadb else {
            return ["--no-password", "--port=\(source.port)", "--username=\(source.user)"] + host
        }
        // From 11.4 on the client insists on a certificate that it can verify, which older servers lack. This way it
        // uses TLS where the server offers it, as older clients and pg_dump do.
        let common = [
            "--defaults-file=\(StreamingRun.secretPath)", "--user=\(source.user)", "--skip-ssl-verify-server-cert",
        ]
        return common + (host.isEmpty ? [] : host + ["--port=\(source.port)", "--protocol=tcp"])
    }

    func arguments(withData: Bool, _ history: MariaDBHistory) -> [String] {
        guard source.server == .mariadb else {
            // A new server has no tablespaces, and may reserve other words.
            let options = ["--no-tablespaces", "--quote-all-identifiers", "--dbname=\(source.database)"]
            return login + options + (withData ? [] : ["--schema-only"])
        }
        // Debian 12's client would fail at a row of 16 MiB.
        var options = [
            "--single-transaction", "--quick", "--routines", "--events", "--hex-blob", "--skip-dump-date",
            "--no-tablespaces", "--max-allowed-packet=1G",
        ]
        if case .dumped = history { options.append("--dump-history") }
        return login + options + (withData ? [] : ["--no-data"]) + [source.database]
    }
}
