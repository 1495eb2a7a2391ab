/// What the node does with an option of an rclone remote.
enum RemoteOptionRule: Equatable {
    case kept
    /// rclone notes it by itself, and the node does without it.
    case dropped
    /// It names a file, whose content the node keeps.
    case file
    /// It names the remotes that this one wraps.
    case remotes
    /// Completes "its option NAME".
    case refused(String)

    init(_ key: String, value: String) {
        let isOn = !["false", "0", "f"].contains(value.lowercased())
        let isPlain = key.utf8.allSatisfy { $0 == 95 || (48...57).contains($0) || (97...122).contains($0) }
        self =
            switch key {
            // "global." and "override." set any of rclone's flags.
            case _ where !isPlain || key.isEmpty: .refused("is not an option of a backend")
            case _ where key.hasSuffix("sum_command"): .dropped
            case "ssh", "metadata_mapper": .refused("names a command")
            case _ where key.contains("command"): .refused("names a command")
            case "remote", "upstreams": .remotes
            case "client_certificate_path": .file
            case _ where key.hasSuffix("_file"): .file
            case "env_auth", "key_use_agent", "ask_password", "use_kerberos", "use_msi", "use_az", "unix_socket",
                "kerberos_ccache":
                isOn ? .refused("needs something of your session or machine, which rclone will not see") : .dropped
            default: .kept
            }
    }

    /// Why a store cannot be on a remote with these options; it completes "remote NAME".
    static func obstacle(in options: RcloneFile.Options) -> (text: String, hint: String)? {
        switch options["type"] {
        case "local": return ("is a folder of this machine", "add that folder as a disk")
        case "memory", "cache":
            return ("confirms files before a server has them", "name the remote that has the files")
        case "sftp" where ["none", nil].contains(options["known_hosts_file"]):
            return (
                "has no known_hosts_file, so rclone would trust any server",
                "save the output of `ssh-keyscan HOST` in a file, check it, and name that file with "
                    + "`rclone config update REMOTE known_hosts_file FILE`"
            )
        case "sftp" where ["pass", "key_file", "key_pem"].allSatisfy({ options[$0] == nil }):
            return ("relies on ssh-agent, which rclone will not see", "give it a key_file or a password")
        case let type? where type.allSatisfy({ $0.isLowercase || $0.isNumber || $0 == " " }): return nil
        default: return ("has no valid type", "set it up again with `rclone config`")
        }
    }

    /// rclone replaces these by itself, and a service may accept only the newest.
    static func isRenewed(_ key: String) -> Bool {
        key.split(separator: "_").last == "token"
            || ["authorization", "authorization_expiry", "token_expiry", "cookies", "client_uid", "session_id"]
                .contains(key)
    }

    /// The value may be quoted in a message.
    static func isPublic(_ key: String) -> Bool {
        ["type", "host", "port", "url", "endpoint", "vendor", "provider", "region", "shell_type"].contains(key)
    }

    /// The paths in `remote` or `upstreams`. The latter has words, which may be quoted and may begin with "folder=".
    static func paths(in key: String, _ value: String, type: String?) -> [Substring] {
        guard key == "upstreams" else { return [value[...]] }
        let words = value.split(separator: "\"", omittingEmptySubsequences: false).enumerated().flatMap {
            $0.isMultiple(of: 2) ? $1.split(separator: " ") : [$1]
        }
        return type == "combine" ? words.map { $0.drop { $0 != "=" }.dropFirst() } : words
    }
}
