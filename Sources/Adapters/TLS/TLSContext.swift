import CSSL
import QuloudCore
import QuloudCrypto

/// A node's key, certificate and TLS settings, which all its connections share.
final class TLSContext: @unchecked Sendable {
    // SAFETY: not changed after init, and OpenSSL lets any thread make sessions from such a context.
    let pointer: UnsafeMutablePointer<quloud_tls_context>
    let settings: TLSSettings
    let strands = StrandRegistry()

    init(identity: Ed25519.KeyPair, settings: TLSSettings) throws(Failure) {
        let made: UnsafeMutablePointer<quloud_tls_context>? = identity.exportedSeed().withUnsafeBytes { seed in
            quloud_tls_context_new(seed.baseAddress, settings.protocolName)
        }
        guard let made else {
            throw Failure(
                .failed, "cannot set up TLS for direct links: \(TLSContext.lastReason())",
                hint: "check that /etc/ssl/openssl.cnf allows Ed25519 and X25519, or set `[links] enabled = false`")
        }
        pointer = made
        self.settings = settings
    }

    deinit { quloud_tls_context_free(pointer) }

    /// Why the last OpenSSL call on this thread failed.
    static func lastReason() -> String { String(cString: quloud_tls_reason()) }
}
