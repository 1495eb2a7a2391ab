import CAvahi

/// Why nothing can be announced or looked for on the local network. The description says what to do instead.
package struct DiscoveryError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: Sendable, Equatable {
        /// No Avahi daemon runs on this machine, or no D-Bus to reach it by.
        case noDaemon
        /// The daemon's configuration does not permit it.
        case refused
        /// The daemon, or D-Bus, takes calls and does not answer.
        case silent
        case failed
    }
    package let kind: Kind
    /// The description without the advice, which is for invitations.
    package let reason: String

    package var description: String { "\(reason); specify the address that `quloud invite` shows" }

    init(_ kind: Kind, _ reason: String) {
        self.kind = kind
        self.reason = reason
    }

    static let noDaemon = DiscoveryError(.noDaemon, "the Avahi daemon is not running")
    static let silent = DiscoveryError(.silent, "the Avahi daemon is not responding")

    /// - Parameter code: one of the library's `AVAHI_ERR_…`.
    init(code: Int32) {
        switch Int(code) {
        // Without D-Bus, there is no telling whether the daemon runs, and no use in it.
        case AVAHI_ERR_NO_DAEMON, AVAHI_ERR_DISCONNECTED, AVAHI_ERR_DBUS_ERROR: self = .noDaemon
        case AVAHI_ERR_NOT_PERMITTED, AVAHI_ERR_ACCESS_DENIED:
            self.init(.refused, "the Avahi daemon denied the request")
        case AVAHI_ERR_TIMEOUT: self = .silent
        default: self.init(.failed, "Avahi: \(String(cString: avahi_strerror(code)))")
        }
    }
}
