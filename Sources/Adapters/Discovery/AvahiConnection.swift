import CAvahi

/// A connection to the daemon, for the thread of a loop. What was made with it goes with it.
final class AvahiConnection {
    let raw: OpaquePointer
    private let loop: AvahiLoop

    /// Fails at once when no daemon runs.
    init(_ loop: AvahiLoop) throws(DiscoveryError) {
        var code = Int32(AVAHI_ERR_FAILURE)
        // No callback: whoever takes turns asks for the state after each.
        guard let raw = avahi_client_new(loop.events, AvahiClientFlags(0), nil, nil, &code) else {
            throw DiscoveryError(code: code)
        }
        self.raw = raw
        self.loop = loop
    }

    deinit { avahi_client_free(raw) }

    var state: AvahiClientState { avahi_client_get_state(raw) }

    /// What the last call that failed did not like.
    var failure: DiscoveryError { DiscoveryError(code: avahi_client_errno(raw)) }
}
