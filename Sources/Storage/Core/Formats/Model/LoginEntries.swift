/// The entries of a home folder that grant a login, or run at one. Not every home is known, so these names count at
/// any depth.
package enum LoginEntries {
    /// Relative to a home folder.
    package static let paths = [
        ".ssh", ".ssh2", ".rhosts", ".shosts", ".k5login", ".k5users", ".google_authenticator", ".yubico", ".gnupg",
        ".pam_environment", ".forward", ".procmailrc", ".gitconfig", ".profile", ".login", ".logout", ".bashrc",
        ".bash_profile", ".bash_login", ".bash_logout", ".bash_aliases", ".zshenv", ".zprofile", ".zshrc", ".zlogin",
        ".zlogout", ".cshrc", ".tcshrc", ".kshrc", ".xinitrc", ".xprofile", ".xsession", ".xsessionrc",
        ".config/autostart", ".config/environment.d", ".config/fish", ".config/git", ".config/systemd", ".local/bin",
        ".local/share/systemd",
    ]

    private static let patterns = paths.map { $0.split(separator: "/").map(String.init) }

    /// Whether the path is such an entry, or lies in one.
    static func contain(_ path: TreePath) -> Bool {
        tails(of: path).contains { tail in patterns.contains { tail.starts(with: $0) } }
    }

    /// Whether such an entry could lie below the path, as below `.config`.
    static func lie(below path: TreePath) -> Bool {
        tails(of: path).contains { tail in patterns.contains { $0.starts(with: tail) } }
    }

    /// The rest of the path from each hidden name on.
    private static func tails(of path: TreePath) -> [[String]] {
        let names = path.names
        let hidden = names.indices.filter { names[$0].first == UInt8(ascii: ".") }
        return hidden.map { names[$0...].map(folded) }
    }

    /// As a file system that ignores case compares it. Upper case first, which turns "ß" into "SS".
    private static func folded(_ name: ArraySlice<UInt8>) -> String {
        String(decoding: name, as: UTF8.self).uppercased().lowercased()
    }
}
