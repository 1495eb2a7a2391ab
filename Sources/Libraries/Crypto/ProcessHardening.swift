import CCrypto
import CSodium

/// Keeps the process's memory out of files and away from debuggers of the same user.
package enum ProcessHardening {
    /// No core files, not dumpable. Call once, early. False if the system refused, which deserves a warning.
    @discardableResult
    package static func apply() -> Bool {
        // OpenSSL's exit handler would free its state under threads that still use it. Only the first call can say so.
        OPENSSL_init_crypto(UInt64(OPENSSL_INIT_NO_ATEXIT), nil)
        return quloud_forbid_dumps() == 0
    }
}
