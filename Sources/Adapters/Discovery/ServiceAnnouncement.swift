import CAvahi

/// One service that the daemon announces over one connection, for the thread of a loop.
final class ServiceAnnouncement {
    private let type: String
    private let record: [String]
    private let port: UInt16
    private let connection: AvahiConnection
    /// Goes with the connection.
    private let group: OpaquePointer
    private var name: String
    private var isRegistered = false

    init(
        _ name: String, type: String, texts: [String], port: UInt16, _ connection: AvahiConnection
    ) throws(DiscoveryError) {
        self.name = name
        self.type = type
        record = texts
        self.port = port
        self.connection = connection
        // The library wants a callback; `follow` asks for the state instead.
        guard let group = avahi_entry_group_new(connection.raw, { _, _, _ in }, nil) else { throw connection.failure }
        self.group = group
    }

    /// Does what the daemon's state asks for; to be called after each turn.
    func follow() throws(DiscoveryError) {
        switch connection.state {
        case AVAHI_CLIENT_S_RUNNING:
            if !isRegistered { return try register() }
            switch UInt32(bitPattern: avahi_entry_group_get_state(group)) {
            case AVAHI_ENTRY_GROUP_COLLISION.rawValue:
                try rename()
                try register()
            case AVAHI_ENTRY_GROUP_FAILURE.rawValue: throw connection.failure
            default: break
            }
        case AVAHI_CLIENT_S_REGISTERING, AVAHI_CLIENT_S_COLLISION:
            // The machine is getting another name, and the service would lead to the old one.
            if isRegistered { avahi_entry_group_reset(group) }
            isRegistered = false
        default: throw .noDaemon
        }
    }

    private func register() throws(DiscoveryError) {
        var texts: UnsafeMutablePointer<AvahiStringList>?
        for text in record { texts = avahi_string_list_add(texts, text) }
        defer { avahi_string_list_free(texts) }
        // Names that other programs on this machine have are refused at once, those of other machines some time later.
        for _ in 0..<100 {
            let code = avahi_entry_group_add_service_strlst(
                group, AvahiIfIndex(AVAHI_IF_UNSPEC), AvahiProtocol(AVAHI_PROTO_UNSPEC), AvahiPublishFlags(0), name,
                type, nil, nil, port, texts)
            if code == AVAHI_ERR_COLLISION {
                try rename()
                continue
            }
            guard code == AVAHI_OK else { throw DiscoveryError(code: code) }
            let committed = avahi_entry_group_commit(group)
            guard committed == AVAHI_OK else { throw DiscoveryError(code: committed) }
            isRegistered = true
            return
        }
        throw DiscoveryError(code: Int32(AVAHI_ERR_COLLISION))
    }

    /// "Name" becomes "Name #2", and so on.
    private func rename() throws(DiscoveryError) {
        guard let next = avahi_alternative_service_name(name) else {
            throw DiscoveryError(code: Int32(AVAHI_ERR_NO_MEMORY))
        }
        defer { avahi_free(next) }
        name = String(cString: next)
        avahi_entry_group_reset(group)
    }
}
