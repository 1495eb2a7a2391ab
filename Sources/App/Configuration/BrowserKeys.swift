import QuloudCore
import QuloudServices

/// The keys of the configuration that a browser may change.
///
/// None of them names a command or a program. None names a file that the node reads a secret from, either: a
/// notification channel would send that file to any address.
package enum BrowserKeys {
    package static let general = keys(
        ConfigurationKey.all, \.path,
        [
            "node.label", "broker.public_host", "links.map_ports", "holder.capacity", "holder.reserve_free",
            "holder.grant", "owner.quorum", "owner.pieces", "limits.up", "limits.down", "page.listen", "page.hosts",
            "page.own_certificate", "broker.listen", "strangers.door", "strangers.max", "strangers.rate",
            "strangers.link_number", "strangers.capacity", "strangers.grant", "strangers.store",
        ])
    package static let set = keys(
        ConfigurationKey.backupKeys, \.name,
        [
            "paths", "schedule", "excludes", "exclude_caches", "exclude_larger_than", "one_file_system", "vault",
            "quorum", "pieces", "up", "keep.last", "keep.hourly", "keep.daily", "keep.weekly", "keep.monthly",
            "keep.yearly", "keep.within", "keep.tags", "exclude_ignore_case", "btrfs_snapshot", "ignore_inode", "dumps",
            "to", "suspended",
        ])
    package static let channel = keys(
        ConfigurationKey.notifyKeys, \.name, ["on", "mail", "smtp", "smtp_tls", "smtp_user", "mail_from"] + webKeys)
    /// In the file, these may name a file instead of a URL.
    private static let webKeys = ["webhook", "ntfy", "gotify", "ping"]

    private static func keys(
        _ all: [ConfigurationKey], _ name: (ConfigurationKey) -> String, _ names: [String]
    ) -> [(name: String, key: ConfigurationKey)] {
        all.filter { names.contains(name($0)) }.map { (name($0), $0) }
    }

    /// The values in TOML, in the order of the keys; nil for those that return to their defaults.
    package static func toml(
        _ values: [String: [String]], among keys: [(name: String, key: ConfigurationKey)]
    ) throws(Failure) -> [(key: ConfigurationKey, toml: String?)] {
        if let other = values.keys.sorted().first(where: { name in !keys.contains { $0.name == name } }) {
            throw Failure(
                .usage, "\(other) cannot be set from the web UI", hint: "edit the configuration file instead")
        }
        var result: [(key: ConfigurationKey, toml: String?)] = []
        for (name, key) in keys {
            guard let words = values[name] else { continue }
            if name == "paths", let relative = words.first(where: { !$0.hasPrefix("/") }) {
                throw Failure(.usage, "\"\(relative)\" is not an absolute path", hint: "begin it with a slash")
            }
            if webKeys.contains(name), let url = words.first?.lowercased(),
                !["http://", "https://"].contains(where: url.hasPrefix)
            {
                throw Failure(.usage, "\(name) needs a URL", hint: "begin it with https:// or http://")
            }
            if let complaint = complaint(about: words.joined(separator: " "), as: name) {
                throw Failure(.usage, complaint, hint: "nothing was changed")
            }
            do {
                result.append((key, words.isEmpty ? nil : try key.toml(from: words) { $0 }))
            } catch {
                throw Failure(error.kind, error.message, hint: "nothing was changed")
            }
        }
        return result
    }

    /// Refuses values that the file accepts for the sake of old configurations, but that would have no effect.
    package static func complaint(about text: String, as name: String) -> String? {
        switch name {
        case "keep.within": DurationText.ambiguity(of: text)
        case "holder.capacity" where text.contains("."), "holder.grant" where text.contains("."),
            "holder.reserve_free" where text.contains("."),
            "exclude_larger_than" where text.contains("."):
            ByteSize.doubt(about: text)
        case "strangers.capacity" where text.contains("."), "strangers.grant" where text.contains("."):
            ByteSize.doubt(about: text)
        case "broker.public_host": ConfigurationCheck.publicHost(text).map { "\"\(text.prefix(100))\" \($0)" }
        case "broker.listen" where !text.hasPrefix("0.0.0.0:"):
            "\"\(text.prefix(100))\" is not of the form 0.0.0.0:PORT"
        default: nil
        }
    }
}
