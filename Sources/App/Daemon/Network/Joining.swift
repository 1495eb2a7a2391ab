import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudRuntime

/// What came of joining.
package struct Joined: Sendable {
    package let welcome: Welcome
    /// Of a new owner.
    package let words: [String]?
}

/// Joins a fabric with a code: proves to know it, and takes home a login and whom to trust.
struct Joining: Sendable {
    let address: HostAndPort
    let code: InviteCode

    private var url: String { "tls://\(address)" }

    /// How the node reaches the fabric from now on.
    func overrides(in directory: DataDirectory) -> [ConfigurationOverride] {
        [
            ("fabric.broker", url), ("fabric.ca_file", directory.authority), ("fabric.tls_name", FabricKeys.brokerName),
            ("fabric.nkey_seed_file", directory.login),
        ].map { ConfigurationOverride(key: $0.0, value: $0.1, flag: "join") }
    }

    /// How a node that joined nobody reaches others.
    static let none = [
        ("fabric.broker", "embedded"), ("fabric.ca_file", ""), ("fabric.tls_name", ""), ("fabric.nkey_seed_file", ""),
    ].map { ConfigurationOverride(key: $0.0, value: $0.1, flag: "leave") }

    private func shownAuthority() async throws -> [UInt8] {
        do throws(FabricError) { return try await BrokerDoor.authority(at: url) } catch {
            guard error.kind == .unreachable else { throw error }
            throw Failure(
                .fabricUnreachable, error.description,
                hint: "check the address, and that the host's node is running; from outside its LAN, its router must "
                    + "forward TCP port \(address.port) to it")
        }
    }

    /// With the keys of the node in `directory`. What it writes there is of use only together with the configuration.
    func run(in directory: DataDirectory) async throws -> Welcome {
        let keys = try directory.nodeKeys()
        let login = try Ed25519.KeyPair(seed: keys.login)
        let shown = try await shownAuthority()
        guard let authority = Certificates.fingerprint(pem: shown) else { throw JoinError.garbled }
        // What is there belongs to a fabric that the node is in until the new one has let it in.
        let trial = directory.authority + ".new"
        defer { unlink(trial) }
        try AtomicFile.write(shown, to: Array(trial.utf8), permissions: 0o644, replacing: true)
        var broker = NATSSettings(
            urls: [url], tls: .init(authorityFile: trial, serverName: FabricKeys.brokerName))
        let guest = Guest(code, over: JoinChannel(authority: authority), as: keys, login: login.publicKey)
        let line = PatientDoorLine(line: try await BrokerDoor.visit(broker), time: SystemTime())
        let welcome = try await guest.join(over: line)
        try KeyFile.write(
            Array((NKeySeed.text(ofSeed: keys.login) + "\n").utf8), to: Array(directory.login.utf8), replacing: true)
        broker.credentials = .nkeySeedFile(directory.login)
        broker.inbox = FabricPermissions.inbox(of: keys.id)
        try await BrokerDoor.tryLogin(broker)
        try AtomicFile.write(shown, to: Array(directory.authority.utf8), permissions: 0o644, replacing: true)
        // With a roster the node can return to a recovered host even if it has not run in between. It asks again later.
        let told = try? await BrokerDoor.ask(HostMessage([]), as: keys.identity, at: broker).content
        try directory.state.roster.write(KnownRoster(told ?? [], of: welcome.fabricKey))
        return welcome
    }
}
