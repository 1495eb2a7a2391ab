import Foundation
import QuloudConfiguration
import QuloudCrypto
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Changes every key of the configuration, and changes it back, on a node that is backing up.
@Suite(.timeLimit(.minutes(40))) struct EveryKeyTests {
    /// They replace the owner role, or the way in which it reaches holders.
    private static let interrupting: Set = [
        "owner.enabled", "owner.read_only", "links.enabled", "fabric.broker", "strangers.store",
    ]

    /// What the node says instead of applying them.
    private static let refused = [
        "node.data_dir": "stop the node", "holder.blob_dir": "blob directory",
        "strangers.store": "not open", "strangers.link": "joined with a link", "strangers.pseudonymous": "second node",
    ]

    @Test func eachKeyAppliesOrSaysWhyNotAndTheBackupGoesOn() async throws {
        // More than the slow set can send within the time limit, so the backup outlasts the changes on any machine.
        try await Pair.with(megabytes: 60) { pair in
            let values = try Self.values(in: pair)
            let keys = ConfigurationKey.all + ConfigurationList.all.flatMap(\.keys)
            var backup = try await pair.beginSlowBackup()
            for (number, key) in keys.enumerated() where !Self.interrupting.contains(key.path) {
                let changes = try #require(
                    values[key.path] ?? Self.drawnValue(for: key, pair), "give \(key.path) a value")
                guard isLongForm || number.isMultiple(of: 10) else { continue }
                let starts = pair.starts
                try await check(key, changes, on: pair)
                let ended = backup.process.exit == nil ? nil : await backup.outcome()
                try #require(ended == nil, "\(key.path) has ended the backup")
                #expect(pair.starts == starts, "\(key.path) has restarted the backup")
            }
            for key in keys where Self.interrupting.contains(key.path) {
                let changes = try #require(values[key.path] ?? Self.drawnValue(for: key, pair))
                try await check(key, changes, on: pair)
                if backup.process.exit != nil { backup = try await pair.host.begin("backup", "slow") }
            }
            #expect(try await pair.host.status().machine.failures == nil)
            _ = try await pair.reload(["backup.up": "[]"])
            let outcome = await backup.outcome()
            #expect(outcome.exit == .code(0), "\(outcome)")
        }
    }

    private func check(_ key: ConfigurationKey, _ changes: Pair.Settings, on pair: Pair) async throws {
        let outcome = try await pair.reload(changes)
        let back = try await pair.reload()
        try #require(back.exit == .code(0), "\(key.path): \(back)")
        if let reason = Self.refused[key.path] {
            #expect(outcome.exit != .code(0) && outcome.text.contains(reason), "\(key.path): \(outcome)")
            return
        }
        #expect(outcome.exit == .code(0), "\(key.path): \(outcome)")
        let changed = (try? outcome.object(ReloadReport.self))?.changed ?? []
        #expect(changed.contains(key.path), "\(key.path): \(outcome)")
        #expect(!key.components.isEmpty, "no component gets \(key.path)")
    }

    /// A neighbour of the current value, where the key's kind gives one.
    private static func drawnValue(for key: ConfigurationKey, _ pair: Pair) -> Pair.Settings? {
        let value: String? =
            switch (key.kind, key.defaultValue) {
            case (.flag, .flag(let isOn)): pair.settings[key.path] == nil ? "\(!isOn)" : "\(isOn)"
            case (.number(let range), .number(let number)): "\(range.contains(number + 1) ? number + 1 : number - 1)"
            case (.bytes(let range), .number(let bytes)):
                "'\(range.contains(bytes + 1024) ? bytes + 1024 : bytes / 2) B'"
            case (.duration(let range), .duration(let span)):
                "'\(max(min(span * 2, range.upperBound), range.lowerBound, .seconds(60)).components.seconds)s'"
            case (.choice(let choices), .text(let text)): choices.first { $0 != text }.map { "'\($0)'" }
            case (.rates, _): "'30 kB/s'"
            default: nil
            }
        return value.map { [key.path: $0] }
    }

    /// For the other keys, each with the keys that it needs.
    private static func values(in pair: Pair) throws -> [String: Pair.Settings] {
        let folder = pair.folder.path
        let now = Int64(Date().timeIntervalSince1970)
        let (chain, key) = try Certificates.forBrowsers(
            named: "localhost", alternatives: ["IP:127.0.0.1"], Certificates.Span(begin: now - 3600, end: now + 86_400))
        let files = [
            "secret": Array("0123456789abcdef0123456789abcdef\n".utf8), "ca.pem": chain, "cert.pem": chain,
            "key.pem": key,
            "s3": Array("[default]\naws_access_key_id = a\naws_secret_access_key = b\n".utf8),
            "excludes": Array("*.tmp\n".utf8),
        ]
        for (name, bytes) in files {
            _ = FileManager.default.createFile(
                atPath: "\(folder)/\(name)", contents: Data(bytes), attributes: [.posixPermissions: 0o600])
        }
        let secret = "'\(folder)/secret'"
        let certificate = "'\(folder)/cert.pem'"
        let privateKey = "'\(folder)/key.pem'"
        let nowhere = "'http://127.0.0.1:9'"
        let singles = [
            "node.data_dir": "'\(folder)/elsewhere'", "node.name": "'attic'", "node.label": "'home'",
            "node.region": "'eu'", "node.daily_hour": "'4:30'",
            "fabric.broker": "'nats://127.0.0.1:9'", "fabric.token_file": secret, "fabric.credentials_file": secret,
            "fabric.nkey_seed_file": secret, "fabric.ca_file": "'\(folder)/ca.pem'",
            "fabric.tls_name": "'broker.example'",
            "broker.server": "'\(try #require(NATSServers.all.first))'", "broker.listen": "'127.0.0.2:0'",
            "broker.public_host": "'localhost'", "links.listen": "'127.0.0.1:0'", "links.public_host": "'localhost'",
            "holder.blob_dir": "'\(folder)/other-disk'", "holder.when_missed": "'true'", "holder.s3_endpoint": nowhere,
            "holder.s3_region": "'eu-central-1'", "holder.s3_credentials_file": "'\(folder)/s3'",
            "owner.passphrase_file": secret, "owner.pieces": "'2 of 3'", "owner.excludes": "['*.tmp']",
            "limits.only_if": "'true'", "page.listen": "'127.0.0.2:0'", "page.hosts": "['nas.example']",
            "page.token_file": secret, "search.runtime": "'\(folder)'", "backup.keep.within": "'2d'",
            "worker.runtime": "'\(folder)'", "worker.tpm": "'device:/dev/null'",
            "worker.endorsement_certificate_file": certificate, "worker.endorsement_password_file": secret,
            "attestation.ca_files": "['\(folder)/ca.pem']", "tables.evaluate_for": "['member']",
            "strangers.blob_dir": "'\(folder)/strangers'",
            "strangers.link": "'quloud://127.0.0.1:9/\(String(repeating: "ab", count: 32))'",
            "bfv.folder": "'\(folder)'",
            "backup.name": "'renamed'", "backup.paths": "['\(folder)/documents/many']", "backup.schedule": "'yearly'",
            "backup.excludes": "['*.tmp']", "backup.exclude_file": "'\(folder)/excludes'", "backup.tags": "['a']",
            "backup.vault": "'other'", "backup.pieces": "'2 of 3'", "backup.before": "'true'", "backup.after": "'true'",
            "backup.dumps": "['postgresql://ada@127.0.0.1:9/shop']", "backup.read_from": "['\(folder)/documents']",
            "backup.keep.tags": "['a']", "notify.name": "'renamed'", "notify.on": "['loss']",
            "notify.command": "'true'", "backup.to": "['@members']", "backup.former_names": "['earlier']",
        ]
        let noCommand = ["notify.command": "''"]
        let groups: [Pair.Settings] = [
            ["fabric.user": "'ada'", "fabric.password_file": secret],
            ["fabric.tls_cert_file": certificate, "fabric.tls_key_file": privateKey],
            ["broker.user": "'ada'", "broker.password_file": secret],
            [
                "broker.tls_cert_file": certificate, "broker.tls_key_file": privateKey,
                "fabric.ca_file": "'\(folder)/ca.pem'",
            ],
            ["page.tls_cert_file": certificate, "page.tls_key_file": privateKey],
            [
                "holder.store": "'s3://bucket'", "holder.s3_endpoint": nowhere,
                "holder.s3_credentials_file": "'\(folder)/s3'",
            ],
            ["search.runtime": "'\(folder)'", "search.model_file": secret, "search.embedding_model_file": secret],
            ["search.endpoint": nowhere, "search.endpoint_model": "'a'", "search.endpoint_embedding_model": "'b'"],
            noCommand.merging(["notify.mail": "'ada@example.org'"]) { $1 },
            noCommand.merging([
                "notify.mail": "'ada@example.org'", "notify.smtp": "'smtp://127.0.0.1:9'", "notify.smtp_user": "'ada'",
                "notify.mail_from": "'nas@example.org'", "notify.secret_file": secret,
            ]) { $1 },
            noCommand.merging([
                "notify.mail": "'ada@example.org'", "notify.smtp": "'smtp://127.0.0.1:9'", "notify.smtp_tls": "false",
            ]) { $1 },
            noCommand.merging(["notify.webhook": nowhere, "notify.secret_file": secret]) { $1 },
            noCommand.merging(["notify.ntfy": "'http://127.0.0.1:9/topic'"]) { $1 },
            noCommand.merging(["notify.gotify": nowhere, "notify.secret_file": secret]) { $1 },
            noCommand.merging(["notify.ping": nowhere, "notify.every": "'10min'"]) { $1 },
        ]
        var values = singles.reduce(into: [String: Pair.Settings]()) { $0[$1.key] = [$1.key: $1.value] }
        for group in groups {
            for path in group.keys where values[path] == nil { values[path] = group }
        }
        // A disk that is away. Adding it changes all of its keys.
        let id = String(repeating: "ab", count: 32)
        let store = ["store.name": "'usb'", "store.place": "'\(folder)'", "store.id": "'\(id)'"]
        for key in ConfigurationList.all.flatMap(\.keys) where key.section == "store" { values[key.path] = store }
        return values
    }
}
