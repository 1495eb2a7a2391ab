/// Keys that have the manual's name beside the one under which they were released.
///
/// Both names work wherever a key is read. Texts and new files show the manual's name. The released one stays the key's
/// identity, and so remains in JSON, in the web UI's routes and in the stored settings.
extension ConfigurationKey {
    private static let shownNames: [String: (section: String, name: String)] = [
        "owner.quorum": ("owner", "replicas"), "backup.quorum": ("backup", "replicas"),
        "holder.grant": ("holder", "quota"), "strangers.grant": ("strangers", "quota"),
        "owner.guard": ("owner", "deletion_lock"), "fabric.patience": ("fabric", "timeout"),
        "heal.automatic": ("repair", "automatic"),
    ]

    /// The same key under the name that users see.
    package var shown: ConfigurationKey {
        guard let (section, name) = Self.shownNames[path] else { return self }
        return Self(section: section, name: name, kind: kind, documentation: documentation, read: read, write: write)
    }

    /// The key under each of its names, the shown one first.
    package var spellings: [ConfigurationKey] { Self.shownNames[path] == nil ? [self] : [shown, self] }

    /// The variable that overrides this key, if one is set.
    package func variable(in environment: [String: String]) -> String? {
        spellings.map(\.environmentName).first { environment[$0] != nil }
    }

    /// The sections with their keys, as the example file and the reference show them.
    package static var shownSections: [(name: String, documentation: String, keys: [ConfigurationKey])] {
        sections.map { section in
            let keys = all.filter { $0.section == section.name }.map(\.shown)
            return (keys.first?.section ?? section.name, section.documentation, keys)
        }
    }
}
