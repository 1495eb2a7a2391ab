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
    package let hostName: String
    /// Of a new owner.
    package let words: [String]?
    /// False for a stranger that got its old seat back.
    var isNewcomer = true
}

/// Joins a fabric with a code: proves to know it, and takes home a login and whom to trust.
struct Joining: NetworkEntry {
    let address: HostAndPort
    let code: InviteCode

    func overrides(in directory: DataDirectory) -> [ConfigurationOverride] { brokerOverrides(in: directory) }

    /// How a node that joined nobody reaches others.
    static let none = [
        ("fabric.broker", "embedded"), ("fabric.ca_file", ""), ("fabric.tls_name", ""), ("fabric.nkey_seed_file", ""),
    ].map { ConfigurationOverride(key: $0.0, value: $0.1, flag: "leave") }

    func run(in directory: DataDirectory) async throws -> String {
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
        broker = try broker.loggingIn(as: keys, savedIn: directory.login)
        try await BrokerDoor.tryLogin(broker)
        try AtomicFile.write(shown, to: Array(directory.authority.utf8), permissions: 0o644, replacing: true)
        // With a roster the node can return to a recovered host even if it has not run in between. It asks again later.
        let told = try? await BrokerDoor.ask(HostMessage([]), as: keys.identity, at: broker).content
        try directory.state.roster.write(KnownRoster(told ?? [], of: welcome.fabricKey))
        return welcome.hostName
    }
}
