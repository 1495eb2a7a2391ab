import QuloudRuntime

extension ConfigurationKey {
    /// The components of a running node that get a new value. Each applies it in place, or restarts. There are none for
    /// `data_dir`, which needs a restart of the daemon.
    package var components: Set<ComponentName> {
        switch path {
        case "node.data_dir": []
        case "node.name": [.owner, .notifications, .hosting]
        case "node.label", "node.daily_hour": [.owner, .holder]
        case "node.region": [.holder]
        case "fabric.patience": [.owner]
        case "fabric.broker", "broker.listen", "broker.public_host", "broker.tls_cert_file":
            [.broker, .links, .linkPort, .hosting, .owner, .holder, .strangerStore]
        case "broker.server", "broker.memory_max", "broker.store_max": [.broker, .coHost]
        case "strangers.door": [.broker, .strangerDoor, .strangers]
        case "strangers.capacity", "strangers.grant", "strangers.notice": [.strangers, .strangerStore]
        case "strangers.blob_dir": [.strangerStore, .owner]
        case "strangers.store", "strangers.link", "strangers.pseudonymous": [.strangers, .owner]
        case "links.enabled": [.links]
        case "links.map_ports": [.linkPort, .hosting]
        case "holder.blob_dir": [.holder, .owner]
        case "holder.trustee", "owner.rotate_after": [.sharing]
        case "owner.enabled", "owner.read_only": [.owner, .sharing, .eventLogs, .delegation]
        case "limits.up", "limits.down": [.process, .broker, .coHost]
        case "log.level", "log.format": [.process]
        // The first store and the last decide whether the node needs its broker.
        case "store.id": [.owner, .broker, .holder]
        case "search.runtime", "search.threads": [.jobs, .search]
        default: Self.components[section] ?? []
        }
    }

    /// By section.
    private static let components: [String: Set<ComponentName>] = [
        "fabric": [.broker], "broker": [.broker], "links": [.linkPort], "strangers": [.strangerDoor],
        "holder": [.holder], "owner": [.owner],
        "audit": [.owner], "heal": [.owner], "drill": [.owner], "limits": [.process], "page": [.page],
        "log": [.eventLogs], "worker": [.jobs], "attestation": [.jobs], "tables": [.rooms], "bfv": [.rooms],
        backup: [.owner], notify: [.notifications], store: [.owner], "search": [.search],
    ]

    /// It names a file that its component reads only when it starts, so new content counts as a new value.
    package var namesStartupFile: Bool { name.hasSuffix("_file") && !components.isDisjoint(with: [.broker, .page]) }
}

extension Configuration {
    /// The keys whose values differ. A key of a list differs if it does in any entry, or their number does.
    package func changedKeys(since old: Configuration) -> [ConfigurationKey] {
        func values(of key: ConfigurationKey, in all: Configuration) -> [ConfigurationValue] {
            switch key.section {
            case ConfigurationKey.backup: all.backups.map { key.read(Configuration(backup: $0)) }
            case ConfigurationKey.notify: all.notifies.map { key.read(Configuration(notify: $0)) }
            case ConfigurationKey.store: all.stores.map { key.read(Configuration(store: $0)) }
            default: [key.read(all)]
            }
        }
        let keys = ConfigurationKey.all + ConfigurationList.all.flatMap(\.keys)
        return keys.filter { values(of: $0, in: self) != values(of: $0, in: old) }
    }
}
