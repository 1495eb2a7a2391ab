import QuloudCore
import QuloudDiscovery

/// Announces open invitations on the local network, where an Avahi daemon runs: a guest there needs no address. Those for which the code
/// is sent in writing are not announced.
actor InvitationBeacons {
    private let port: UInt16
    private var beacons: [UInt16: InvitationBeacon] = [:]

    init(port: UInt16) { self.port = port }

    func show(_ invitations: [Invitation]) async {
        let open = Set(invitations.map(\.code).filter { !$0.isTicket }.map(\.number))
        for number in beacons.keys where !open.contains(number) { beacons.removeValue(forKey: number)?.end() }
        for number in open where beacons[number] == nil {
            // Without a daemon, the guest types the address.
            beacons[number] = try? await InvitationBeacon(number: Int(number), port: port)
        }
    }
}
