import QuloudConfiguration
import QuloudCore
import QuloudMembership
import QuloudPresentation
import QuloudRuntime

extension QuloudNode {
    /// How a machine that replaces this one gets back to the broker.
    package static func recoveryRoute(_ configuration: Configuration) -> RecoveryInstructions.Route {
        guard !configuration.isStranger else { return .stranger(link: configuration.strangers.link) }
        let fabric = configuration.fabric
        guard case .urls(let urls) = fabric.broker, let url = urls.first else {
            guard let listen = HostAndPort(configuration.broker.listen, allowingPortZero: false),
                configuration.broker.isShared
            else { return .undecided }
            // The next machine has other interfaces.
            let host = listen.isLoopback ? listen.host : listen.host.contains(":") ? "::" : "0.0.0.0"
            return .host(listen: "\(host.contains(":") ? "[\(host)]" : host):\(listen.port)")
        }
        let address = String(url.drop { $0 != "/" }.drop { $0 == "/" })
        let directory = configuration.directory
        if let known = try? directory.state.roster.read() {
            let node = try? directory.nodeKeys().id
            // After a move the roster has the address that works.
            let moved = BrokerAddresses(listed: known.roster?.addresses ?? [])?.announced
            return .member(address: moved ?? address, name: node.flatMap { known.roster?.names[$0] })
        }
        let isLocal = HostAndPort(address, allowingPortZero: false)?.isLoopback == true
        let given = [
            ("--broker", isLocal ? "ADDRESS" : url), ("--user", fabric.user),
            ("--password-file", fabric.passwordFile.isEmpty ? "" : "FILE"),
            ("--ca-file", fabric.caFile.isEmpty ? "" : "FILE"),
        ]
        let files = [
            ("password_file", fabric.passwordFile), ("token_file", fabric.tokenFile), ("ca_file", fabric.caFile),
            ("credentials_file", fabric.credentialsFile), ("nkey_seed_file", fabric.nkeySeedFile),
            ("tls_cert_file", fabric.tlsCertificateFile), ("tls_key_file", fabric.tlsKeyFile),
        ]
        return .broker(
            options: given.filter { !$0.1.isEmpty }.map { "\($0.0) \(Wording.argument($0.1))" }.joined(separator: " "),
            files: files.filter { !$0.1.isEmpty }.map(\.0))
    }
}
