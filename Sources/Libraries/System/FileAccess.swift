import Glibc

/// Access checks that count the capabilities of this process. `access(2)` ignores them, and so denies the service
/// paths that it can read.
package enum FileAccess {
    package static func exists(_ path: String) -> Bool {
        var status = stat()
        return stat(path, &status) == 0
    }

    /// Sets `errno` when it returns false.
    /// - Parameter mode: `R_OK`, `W_OK` or `X_OK`.
    package static func permits(_ mode: Int32, _ path: String) -> Bool {
        faccessat(AT_FDCWD, path, mode, AT_EACCESS) == 0
    }
}
