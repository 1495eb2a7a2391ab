import CAvahi

/// Collects the addresses of hosts that announce an invitation, for the thread of a loop.
final class InvitationBrowser {
    /// Announcements that are looked at, however many strangers make up. The daemon has room for 1024 objects of a client, and each
    /// takes two.
    private static let announcementsMax = 256
    /// Whoever answers at one of them has a guess at the invitation's code.
    private static let foundMax = 16

    private(set) var found: [String] = []
    private var refusal: DiscoveryError?
    private let wanted: InvitationRecord
    private let connection: AvahiConnection
    private var announcements = 0

    init(for wanted: InvitationRecord, _ connection: AvahiConnection) throws(DiscoveryError) {
        self.wanted = wanted
        self.connection = connection
        // Only this network: a name server elsewhere has no say. The browser goes with the connection, which goes with this object.
        let browser = avahi_service_browser_new(
            connection.raw, AvahiIfIndex(AVAHI_IF_UNSPEC), AvahiProtocol(AVAHI_PROTO_UNSPEC),
            InvitationRecord.serviceType, nil, AVAHI_LOOKUP_USE_MULTICAST,
            { _, interface, proto, event, name, type, domain, _, context in
                InvitationBrowser.of(context).heard(event, interface, proto, name, type, domain)
            }, Unmanaged.passUnretained(self).toOpaque())
        guard browser != nil else { throw connection.failure }
    }

    /// Why nothing more will be found.
    var failure: DiscoveryError? { connection.state == AVAHI_CLIENT_FAILURE ? .noDaemon : refusal }

    private static func of(_ context: UnsafeMutableRawPointer?) -> InvitationBrowser {
        guard let context else { preconditionFailure("a callback without its browser") }
        return Unmanaged<InvitationBrowser>.fromOpaque(context).takeUnretainedValue()
    }

    private func heard(
        _ event: AvahiBrowserEvent, _ interface: AvahiIfIndex, _ proto: AvahiProtocol, _ name: UnsafePointer<CChar>?,
        _ type: UnsafePointer<CChar>?, _ domain: UnsafePointer<CChar>?
    ) {
        if event == AVAHI_BROWSER_FAILURE { refusal = connection.failure }
        guard event == AVAHI_BROWSER_NEW, let name, let type, let domain, announcements < Self.announcementsMax else {
            return
        }
        announcements += 1
        // One question has one address for its answer.
        for family in [AVAHI_PROTO_INET, AVAHI_PROTO_INET6] {
            // Without a resolver, this announcement is as good as not heard.
            _ = avahi_service_resolver_new(
                connection.raw, interface, proto, name, type, domain, AvahiProtocol(family), AVAHI_LOOKUP_USE_MULTICAST,
                { resolver, interface, _, event, _, _, _, _, address, port, texts, _, context in
                    if event == AVAHI_RESOLVER_FOUND, let address {
                        InvitationBrowser.of(context).resolved(address.pointee, port, texts, interface)
                    }
                    avahi_service_resolver_free(resolver)
                }, Unmanaged.passUnretained(self).toOpaque())
        }
    }

    private func resolved(
        _ address: AvahiAddress, _ port: UInt16, _ texts: UnsafeMutablePointer<AvahiStringList>?,
        _ interface: AvahiIfIndex
    ) {
        guard found.count < Self.foundMax, wanted.isAnnounced(by: TextRecord.texts(texts)),
            let text = HostAddress.text(address, port: port, from: interface), !found.contains(text)
        else { return }
        found.append(text)
    }
}
