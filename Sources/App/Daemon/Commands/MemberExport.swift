import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudRuntime

/// Logins and permissions for a broker that no node runs.
package struct MemberExport: Codable, Sendable, Equatable {
    /// The entries for the `users` list in the nats-server configuration.
    package let users: String
    /// The file with this node's login, for `[fabric] nkey_seed_file`.
    package let loginFile: String
}

extension QuloudNode {
    /// Of this node, and of those who may use its own broker. Makes the node's login if it has none.
    package static func exportMembers(_ configuration: Configuration) throws -> MemberExport {
        let directory = configuration.directory
        try directory.requireNode()
        let keys = try directory.nodeKeys()
        if access(directory.login, F_OK) != 0 {
            try KeyFile.write(
                Array((NKeySeed.text(ofSeed: keys.login) + "\n").utf8), to: Array(directory.login.utf8))
        }
        var roles: Set<MemberRole> = []
        if configuration.owner.enabled { roles.insert(.own) }
        if configuration.holder.enabled { roles.insert(.hold) }
        let own = Member(
            name: configuration.node.shownName, node: keys.id,
            login: try Ed25519.KeyPair(seed: keys.login).publicKey,
            joined: Timestamp(milliseconds: 0), roles: roles)
        let all = [own] + (try directory.state.members.read()?.list.members ?? [])
        let entries = all.map { member in
            // Whoever comes first makes the streams; nobody can make them anew.
            let permissions = FabricPermissions.member(member.node, member.roles).makingStreams
            return
                "# \(member.name)\n{ nkey: \(NKeySeed.publicText(member.login)), permissions: \(permissions.text) }\n"
        }
        return MemberExport(users: entries.joined(), loginFile: directory.login)
    }
}
