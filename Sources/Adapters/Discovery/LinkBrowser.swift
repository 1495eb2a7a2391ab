import CAvahi

/// Follows the link ports that are announced on the local network, for the thread of a loop.
final class LinkBrowser {
    private struct Announcement: Hashable {
        let interface: AvahiIfIndex
        let proto: AvahiProtocol
        let name: String
    }

    /// The daemon has room for 1024 objects of a client, and each announcement takes two.
    private static let announcementsMax = 256

    private let connection: AvahiConnection
    /// A resolver stays while its announcement does, and reports each change of address or port.
    private var resolvers: [Announcement: [OpaquePointer]] = [:]
    private var resolved: [OpaquePointer: LinkSighting] = [:]
    private var refusal: DiscoveryError?

    init(_ connection: AvahiConnection) throws(DiscoveryError) {
        self.connection = connection
        // The browser and its resolvers are freed with the connection.
        let browser = avahi_service_browser_new(
            connection.raw, AvahiIfIndex(AVAHI_IF_UNSPEC), AvahiProtocol(AVAHI_PROTO_UNSPEC), LinkRecord.serviceType,
            nil, AVAHI_LOOKUP_USE_MULTICAST,
            { _, interface, proto, event, name, type, domain, _, context in
                LinkBrowser.of(context).heard(event, interface, proto, name, type, domain)
            }, Unmanaged.passUnretained(self).toOpaque())
        guard browser != nil else { throw connection.failure }
    }

    /// - Throws: if nothing more will be found.
    func sightings() throws(DiscoveryError) -> Set<LinkSighting> {
        guard connection.state != AVAHI_CLIENT_FAILURE else { throw .noDaemon }
        if let refusal { throw refusal }
        return Set(resolved.values)
    }

    private static func of(_ context: UnsafeMutableRawPointer?) -> LinkBrowser {
        guard let context else { preconditionFailure("a callback without its browser") }
        return Unmanaged<LinkBrowser>.fromOpaque(context).takeUnretainedValue()
    }

    private func heard(
        _ event: AvahiBrowserEvent, _ interface: AvahiIfIndex, _ proto: AvahiProtocol, _ name: UnsafePointer<CChar>?,
        _ type: UnsafePointer<CChar>?, _ domain: UnsafePointer<CChar>?
    ) {
        if event == AVAHI_BROWSER_FAILURE { refusal = connection.failure }
        guard let name, let type, let domain else { return }
        let announcement = Announcement(interface: interface, proto: proto, name: String(cString: name))
        if event == AVAHI_BROWSER_REMOVE {
            for resolver in resolvers.removeValue(forKey: announcement) ?? [] {
                resolved[resolver] = nil
                avahi_service_resolver_free(resolver)
            }
        }
        guard event == AVAHI_BROWSER_NEW, resolvers[announcement] == nil, resolvers.count < Self.announcementsMax else {
            return
        }
        // A resolver finds one address, so each family needs its own.
        for family in [AVAHI_PROTO_INET, AVAHI_PROTO_INET6] {
            let made = avahi_service_resolver_new(
                connection.raw, interface, proto, name, type, domain, AvahiProtocol(family), AVAHI_LOOKUP_USE_MULTICAST,
                { resolver, _, _, event, _, _, _, _, address, port, texts, _, context in
                    let found: AvahiAddress? = event == AVAHI_RESOLVER_FOUND ? address?.pointee : nil
                    LinkBrowser.of(context).update(resolver, found, port, texts)
                }, Unmanaged.passUnretained(self).toOpaque())
            if let made { resolvers[announcement, default: []].append(made) }
        }
    }

    private func update(
        _ resolver: OpaquePointer?, _ address: AvahiAddress?, _ port: UInt16,
        _ texts: UnsafeMutablePointer<AvahiStringList>?
    ) {
        guard let resolver else { return }
        guard let address, port > 0, let record = LinkRecord(texts: TextRecord.texts(texts)) else {
            resolved[resolver] = nil
            return
        }
        resolved[resolver] = LinkSighting(record, address: HostAddress.bytes(address), port: port)
    }
}
