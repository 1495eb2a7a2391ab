import QuloudCore
import QuloudServices

/// Checks of values against one another.
enum ConfigurationRules {
    /// What is wrong, each with the `ConfigurationKey.path` to blame.
    static func complaints(about configuration: Configuration) -> [(key: String, message: String)] {
        fabric(configuration.fabric) + broker(configuration) + roles(configuration) + sets(configuration)
            + notifies(configuration.notifies) + page(configuration.page) + models(configuration)
            + bucket(configuration.holder) + stores(configuration) + strangers(configuration)
    }

    private static func bucket(_ holder: Configuration.Holder) -> [(key: String, message: String)] {
        guard !holder.store.isEmpty else { return [] }
        return [("s3_endpoint", holder.s3Endpoint), ("s3_credentials_file", holder.s3CredentialsFile)]
            .filter(\.1.isEmpty).map { ("holder.store", "[holder] store: set \($0.0) first") }
    }

    private static func stores(_ configuration: Configuration) -> [(key: String, message: String)] {
        configuration.stores.enumerated().flatMap { index, store in
            let earlier = configuration.stores[..<index]
            var messages = store.complaints
            if store.name.isEmpty { messages.append("needs a name") }
            if store.id.isEmpty { messages.append("has no id; remove this section, and run `quloud stores add`") }
            if earlier.contains(where: { $0.name == store.name }) { messages.append("another store has this name") }
            if earlier.contains(where: { $0.id == store.id }) { messages.append("another store has this id") }
            if !configuration.owner.enabled { messages.append("requires [owner] enabled = true") }
            return messages.map { ("store[\(index)]", "[[store]] \(quoted(store.name)): \($0)") }
        }
    }

    private static func page(_ page: Configuration.Page) -> [(key: String, message: String)] {
        let complaints = pair("page", "tls_cert_file", page.tlsCertificateFile, "tls_key_file", page.tlsKeyFile)
        guard page.enabled, page.isOpenToOthers, !page.usesTLS else { return complaints }
        let message =
            "other machines can reach \(page.listen), so set own_certificate = true, or tls_cert_file and tls_key_file"
        return complaints + [("page.listen", "[page] listen: \(message)")]
    }

    private static func sets(_ configuration: Configuration) -> [(key: String, message: String)] {
        var names: Set<String> = []
        var complaints: [(key: String, message: String)] = []
        for (index, set) in configuration.backups.enumerated() {
            func complain(_ message: String) { complaints.append(("backup[\(index)]", "[[backup]] \(message)")) }
            if set.name.isEmpty {
                complain("needs a name")
            } else if !names.insert(set.name).inserted {
                complain("\(quoted(set.name)): another set has this name")
            }
            if set.paths.isEmpty, set.dumps.isEmpty { complain("\(quoted(set.name)): needs paths") }
            if !set.readFrom.isEmpty, set.readFrom.count != set.paths.count {
                complain("\(quoted(set.name)): read_from needs one place for each of the paths")
            }
            for message in set.complaints(aboutDestinationsAmong: configuration.stores) {
                complain("\(quoted(set.name)): \(message)")
            }
            for former in set.formerNames {
                let claims = configuration.backups.count { $0.name == former || $0.formerNames.contains(former) }
                guard claims > 1 || former == set.name else { continue }
                complain("\(quoted(set.name)): \(quoted(former)) is in use as a name; remove it from former_names")
            }
            if set.tags.count > SnapshotNotes.tagsMax { complain("\(quoted(set.name)): has more than 16 tags") }
            if !configuration.owner.enabled { complain("\(quoted(set.name)): requires [owner] enabled = true") }
        }
        return complaints
    }

    private static func notifies(_ notifies: [Configuration.Notify]) -> [(key: String, message: String)] {
        var names: Set<String> = []
        return notifies.enumerated().flatMap { index, notify in
            var messages: [String] = []
            switch notify.ways.count {
            case 0: messages.append("needs one of command, mail, webhook, ntfy, gotify or ping")
            case 1:
                if !names.insert(notify.title).inserted {
                    messages.append("\(quoted(notify.title)): another channel has this name; give each a unique name")
                }
                if !notify.smtpUser.isEmpty, notify.smtp.isEmpty || notify.secretFile.isEmpty {
                    messages.append(
                        "\(quoted(notify.title)): smtp_user needs smtp, and a secret_file with the password")
                }
                if !notify.smtpTLS, !notify.smtp.hasPrefix("smtp:") || !notify.smtpUser.isEmpty {
                    messages.append(
                        "\(quoted(notify.title)): smtp_tls = false needs an smtp:// server and no smtp_user, because a "
                            + "password is only sent over TLS")
                }
                if !notify.gotify.isEmpty, notify.secretFile.isEmpty {
                    messages.append(
                        "\(quoted(notify.title)): Gotify requires a token; set secret_file to a file containing it")
                }
            default:
                let ways = notify.ways.map(\.name).joined(separator: " and ")
                messages.append("\(ways) cannot be combined; use a separate [[notify]] for each")
            }
            return messages.map { ("notify[\(index)]", "[[notify]] \($0)") }
        }
    }

    private static func fabric(_ fabric: Configuration.Fabric) -> [(key: String, message: String)] {
        var complaints = pair("fabric", "user", fabric.user, "password_file", fabric.passwordFile)
        complaints += pair("fabric", "tls_cert_file", fabric.tlsCertificateFile, "tls_key_file", fabric.tlsKeyFile)
        let logins = [
            ("user", fabric.user), ("token_file", fabric.tokenFile), ("credentials_file", fabric.credentialsFile),
            ("nkey_seed_file", fabric.nkeySeedFile),
        ].filter { !$0.1.isEmpty }.map(\.0)
        if logins.count > 1, let last = logins.last {
            let names = logins.joined(separator: " and ")
            complaints.append(("fabric.\(last)", "[fabric] \(names) are different login methods; set only one"))
        }
        return complaints
    }

    private static func broker(_ configuration: Configuration) -> [(key: String, message: String)] {
        let broker = configuration.broker
        let complaints = pair("broker", "user", broker.user, "password_file", broker.passwordFile)
        return complaints
            + pair("broker", "tls_cert_file", broker.tlsCertificateFile, "tls_key_file", broker.tlsKeyFile)
    }

    private static func roles(_ configuration: Configuration) -> [(key: String, message: String)] {
        var complaints: [(key: String, message: String)] = []
        if configuration.audit.grace < configuration.audit.retryAfter {
            let bounds = (
                DurationText.text(configuration.audit.grace), DurationText.text(configuration.audit.retryAfter)
            )
            complaints.append(
                ("audit.grace", "[audit] grace: \(bounds.0) is less than retry_after, which is \(bounds.1)"))
        }
        // A node with an embedded broker and no role is a hub for others.
        if !configuration.owner.enabled, !configuration.holder.enabled, configuration.fabric.broker != .embedded,
            !configuration.isStranger
        {
            let message = "the node is not an owner, a holder or a broker host; enable at least one role"
            complaints.append(("holder.enabled", "[holder] enabled: \(message)"))
        }
        return complaints
    }

    private static func pair(
        _ section: String, _ first: String, _ firstValue: String, _ second: String, _ secondValue: String
    ) -> [(key: String, message: String)] {
        guard firstValue.isEmpty != secondValue.isEmpty else { return [] }
        let (present, absent) = firstValue.isEmpty ? (second, first) : (first, second)
        return [("\(section).\(present)", "[\(section)] \(present): \(absent) must also be set")]
    }
}
