import QuloudCore

/// Why the embedded broker does not run.
package struct BrokerError: Error, Equatable, Sendable, CustomStringConvertible {
    package enum Kind: String, Sendable, Equatable {
        /// No `nats-server` binary where one was looked for.
        case serverNotFound
        /// The configuration would open the broker to the network without credentials and TLS.
        case unsafeListen
        /// A setting cannot be used, or the server refuses the configuration.
        case badConfiguration
        /// Files in the broker's directory cannot be read or written.
        case files
        /// Another process holds the port.
        case portTaken
        /// The server could not be started or ended at once.
        case cannotStart
        /// The server runs but does not answer, or not with JetStream.
        case notReady
        /// The service that runs the server as another user is installed, but does not answer.
        case noKeeper
        /// It was stopped meanwhile.
        case stopped
    }

    package let kind: Kind
    package let detail: String

    package init(_ kind: Kind, _ detail: String) {
        self.kind = kind
        self.detail = detail
    }

    package var description: String { "embedded broker: \(detail)" }
}

extension BrokerError: ExplainedError {
    package var failure: Failure { Failure(.fabricUnreachable, description, hint: hint) }

    private var hint: String {
        switch kind {
        case .serverNotFound:
            "set [broker] server to the path of nats-server 2.14.3 or later, or leave it empty and install a release of Quloud"
        case .unsafeListen:
            "set user, password_file, tls_cert_file and tls_key_file in [broker], or listen on 127.0.0.1"
        case .portTaken:
            "choose another port in [broker] listen; if Debian's nats-server has it, run `systemctl disable --now nats-server`"
        case .noKeeper:
            "run `systemctl restart quloud-broker.socket`, or restart the container; `journalctl -u 'quloud-broker@*'` has its errors"
        case .badConfiguration, .files, .cannotStart, .notReady, .stopped:
            "see broker/broker.log in the data directory; with TLS, check [fabric] ca_file and [broker] public_host"
        }
    }
}
