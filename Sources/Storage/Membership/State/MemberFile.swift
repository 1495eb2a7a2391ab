import QuloudCore
import QuloudCrypto
import QuloudRuntime

extension StateDirectory {
    /// Who may use the node's broker, and who is invited.
    package var members: StateFile<HostRecord> {
        let remedy = "restore it from a backup, or delete it and invite the members again"
        return StateFile(json: "members.json", in: self, remedy: remedy) { (stored: StoredMembers) in
            try stored.record()
        } encode: {
            StoredMembers($0)
        }
    }
}

private struct StoredMembers: Codable {
    struct Friend: Codable {
        let name: String
        let node: String
        let login: String
        let joinedAt: Int64
        let roles: [MemberRole]
    }
    struct Gathering: Codable {
        let since: Int64
        let number: UInt64
        let removed: [String]
    }
    struct Invited: Codable {
        let name: String
        let code: String
        let expiresAt: Int64
        let replaces: String?
        let quotaBytes: Int64?
    }
    struct Escrow: Codable {
        let headKey: String
        let keepers: [String]
    }
    let members: [Friend]
    let invitations: [Invited]
    /// Of the newest list that members got.
    let number: UInt64
    let gathering: Gathering?
    let nextAddress: String?
    let hostName: String?
    let escrow: Escrow?
}

extension StoredMembers {
    func record() throws -> HostRecord {
        let members = try self.members.map { friend in
            guard let node = NodeID(hex: friend.node), let login = Bytes32(hex: friend.login) else {
                throw MessageError.malformed
            }
            return Member(
                name: friend.name, node: node, login: login, joined: Timestamp(milliseconds: friend.joinedAt),
                roles: Set(friend.roles))
        }
        let invitations = try self.invitations.map { invited in
            guard let code = try? InviteCode(typed: invited.code) else { throw MessageError.malformed }
            return Invitation(
                code: code, name: invited.name, expires: Timestamp(milliseconds: invited.expiresAt),
                replaces: invited.replaces.flatMap { NodeID(hex: $0) },
                quotaBytes: invited.quotaBytes.map { max(0, $0) })
        }
        let gathering = self.gathering.map {
            MemberList.Gathering(
                since: Timestamp(milliseconds: $0.since), number: $0.number,
                removed: Set($0.removed.compactMap { NodeID(hex: $0) }))
        }
        var book = HostRecord(
            MemberList(members, number: number, gathering: gathering), invitations: invitations,
            nextAddress: nextAddress)
        book.hostName = hostName
        book.escrow.words = escrow.flatMap { HeadKey(hex: $0.headKey) }
        book.escrow.keepers = Set(escrow?.keepers.compactMap { NodeID(hex: $0) } ?? [])
        return book
    }

    init(_ book: HostRecord) {
        self.init(
            members: book.list.members.map {
                .init(
                    name: $0.name, node: $0.node.description, login: $0.login.hex, joinedAt: $0.joined.milliseconds,
                    roles: MemberRole.allCases.filter($0.roles.contains))
            },
            invitations: book.invitations.map {
                .init(
                    name: $0.name, code: $0.code.description, expiresAt: $0.expires.milliseconds,
                    replaces: $0.replaces?.description, quotaBytes: $0.quotaBytes)
            }, number: book.list.number,
            gathering: book.list.gathering.map {
                .init(
                    since: $0.since.milliseconds, number: $0.number, removed: $0.removed.sorted().map(\.description))
            }, nextAddress: book.nextAddress, hostName: book.hostName,
            escrow: book.escrow.words.map {
                .init(headKey: $0.description, keepers: book.escrow.keepers.sorted().map(\.description))
            })
    }
}
