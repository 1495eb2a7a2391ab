import QuloudCore

/// Why one request to rclone failed. rclone has no error codes, so its texts are all there is to go by.
package enum RcloneFault: Error, Sendable, Equatable {
    /// The server has said that there is no such file or folder.
    case missing
    case unreachable(String)
    /// Nothing accepts SSH connections there, or a firewall has seen too many of them.
    case turnedAway
    /// The server's TLS certificate was rejected, for this reason.
    case untrusted(String)
    /// The server asks for a pause, or has not answered rclone in time.
    case busy(String)
    case login
    case hostKey
    case denied
    case full
    /// Any other error, in rclone's words.
    case other(String)
    /// No response came in time. The server may hang, or rclone.
    case silent
    /// rclone has ended, or is not what answers.
    case ended
    /// rclone began to send a file, and could not go on.
    case cutShort
    case cancelled

    /// - Parameter secrets: never appear in the result.
    package init(status: Int, text: String, hiding secrets: [String]) {
        // Paths and file names may have any word in them.
        let words = Self.withoutMarkup(text).split(separator: " ").filter { !$0.contains("/") || $0 == "i/o" }
        let said = words.joined(separator: " ").lowercased()
        func has(_ phrases: String...) -> Bool { phrases.contains { said.contains($0) } }
        let reason = Self.quote(text.split(separator: ": ").last.map(String.init) ?? "", hiding: secrets)
        self =
            if status == 404, ["object not found", "directory not found"].contains(where: said.hasSuffix) {
                .missing
            } else if has("knownhosts:") {
                .hostKey
            } else if has("x509:") {
                .untrusted(reason)
            } else if has("couldn't connect ssh"), has("connection refused") {
                .turnedAway
            } else if has("dial tcp", "no such host", "tls:", "proxyconnect") {
                .unreachable(reason)
            } else if has("unable to authenticate", "401 unauthorized", "invalid_grant", "token expired", "530 login")
                || has("logon is invalid", "empty token", "private key", "invalid_client", "decrypt password")
            {
                .login
            } else if has("too many requests", "too_many", "ratelimit", "rate limit", "service unavailable")
                || has("service not available", "bad gateway", "timeout", "423 locked")
            {
                .busy(reason)
            } else if has("insufficient storage", "insufficient_space", "no space left", "quota", "disk full")
                || has("not enough space", "insufficient space", "exceeded storage")
            {
                .full
            } else if has("permission denied", "403 forbidden", "access denied", "accessdenied", "read-only") {
                .denied
            } else if has("connection lost", "connection reset", "broken pipe", "couldn't connect") {
                .unreachable(reason)
            } else {
                .other(Self.quote(text, hiding: secrets))
            }
    }

    /// A WebDAV server's error comes with its whole page.
    private static func withoutMarkup(_ text: String) -> String {
        guard let start = text.firstIndex(of: "<"), let end = text.lastIndex(of: ">"), start < end else { return text }
        return String(text[..<start] + text[text.index(after: end)...])
    }

    /// Without URLs, whose queries may have tokens, and without any word that is long enough to be one.
    static func quote(_ text: String, hiding secrets: [String]) -> String {
        let hidden = secrets.reduce(withoutMarkup(text)) { $0.replacing($1, with: "…") }
        let words = hidden.split(whereSeparator: \.isWhitespace).filter { $0 != ":" }
        return words.map { $0.count > 30 || $0.contains("://") ? "…" : $0 }.joined(separator: " ").plain(sizeMax: 200)
    }

    /// The state of a store whose request has been given up with this fault.
    var cause: BlobStoreError.Cause? {
        switch self {
        case .unreachable, .turnedAway, .untrusted, .ended: .unreachable
        case .busy, .silent: .unresponsive
        case .login, .hostKey, .denied: .refused
        case .other, .cutShort, .missing: .unreadable
        case .full, .cancelled: nil
        }
    }

    /// A connection may have gone stale, and rclone is started again.
    var isWorthRepeating: Bool {
        switch self {
        case .unreachable, .untrusted, .other, .ended, .cutShort: true
        case .missing, .turnedAway, .busy, .login, .hostKey, .denied, .full, .silent, .cancelled: false
        }
    }

    /// Whether the server may work, and fail only for the file that was asked for.
    var mayBeOfFile: Bool { if case .other = self { true } else { self == .cutShort || self == .denied } }

    var hint: String? { if case .untrusted = self { UntrustedCertificate.hint } else { nil } }

    /// The cause, and what to do about it.
    var explanation: String {
        switch self {
        case .missing: "the server does not have a file or folder that it has just confirmed"
        case .unreachable(let reason): "rclone could not connect (\(reason)); check the network and the server"
        case .turnedAway:
            "rclone could not connect (connection refused); check that the server runs, and whether its firewall "
                + "limits new connections"
        case .untrusted(let reason): UntrustedCertificate.explanation(reason)
        case .busy(let reason): "the server is overloaded or does not respond (\(reason))"
        case .login: "the server refuses the login; check the remote's user, and its password, key or token"
        case .hostKey:
            "the server's host key is not in the remote's known_hosts_file, or not of the type that rclone asks for, "
                + "which may differ from ssh's; if it is the right server, put all keys that `ssh-keyscan` shows there"
        case .denied: "permission denied; check the account's permissions on the server"
        case .full: "the server is full; free some space there, raise its quota, or prune old snapshots"
        case .other(let text): "rclone says \"\(text)\"; check the server, its free space and the path"
        case .silent: "the server or rclone does not respond"
        case .ended: "rclone keeps ending; check this machine's free memory"
        case .cutShort: "the download keeps breaking off; the file may be unreadable, or the connection unstable"
        case .cancelled: "the request was cancelled"
        }
    }
}
