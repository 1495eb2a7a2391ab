import FoundationEssentials
import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudServices

/// `members.json`: who may use the node's broker, and who is invited. Codes are secrets: only this user may read it.
struct MemberFile: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.members }

    private struct Content: Codable {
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

    var isThere: Bool { access(path, F_OK) == 0 }

    func read() throws -> HubService.Book {
        guard let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 4 << 20) else { return .init() }
        let damaged = Failure(
            .failed, "\(path) is damaged", hint: "restore it from a backup, or delete it and invite the members again")
        guard let content = try? JSONDecoder().decode(Content.self, from: Data(bytes)) else { throw damaged }
        let members = try content.members.map { friend in
            guard let node = NodeID(hex: friend.node), let login = Bytes32(hex: friend.login) else { throw damaged }
            return Member(
                name: friend.name, node: node, login: login, joined: Timestamp(milliseconds: friend.joinedAt),
                roles: Set(friend.roles))
        }
        let invitations = try content.invitations.map { invited in
            guard let code = try? InviteCode(typed: invited.code) else { throw damaged }
            return Invitation(
                code: code, name: invited.name, expires: Timestamp(milliseconds: invited.expiresAt),
                replaces: invited.replaces.flatMap { NodeID(hex: $0) })
        }
        let gathering = content.gathering.map {
            MemberList.Gathering(
                since: Timestamp(milliseconds: $0.since), number: $0.number,
                removed: Set($0.removed.compactMap { NodeID(hex: $0) }))
        }
        var book = HubService.Book(
            MemberList(members, number: content.number, gathering: gathering), invitations: invitations,
            nextAddress: content.nextAddress)
        book.hostName = content.hostName
        book.escrow.words = content.escrow.flatMap { HeadKey(hex: $0.headKey) }
        book.escrow.keepers = Set(content.escrow?.keepers.compactMap { NodeID(hex: $0) } ?? [])
        return book
    }

    func write(_ book: HubService.Book) throws {
        let content = Content(
            members: book.list.members.map {
                .init(
                    name: $0.name, node: $0.node.description, login: $0.login.hex, joinedAt: $0.joined.milliseconds,
                    roles: MemberRole.allCases.filter($0.roles.contains))
            },
            invitations: book.invitations.map {
                .init(
                    name: $0.name, code: $0.code.description, expiresAt: $0.expires.milliseconds,
                    replaces: $0.replaces?.description)
            }, number: book.list.number,
            gathering: book.list.gathering.map {
                .init(
                    since: $0.since.milliseconds, number: $0.number, removed: $0.removed.sorted().map(\.description))
            }, nextAddress: book.nextAddress, hostName: book.hostName,
            escrow: book.escrow.words.map {
                .init(headKey: $0.description, keepers: book.escrow.keepers.sorted().map(\.description))
            })
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        let bytes = Array(try encoder.encode(content)) + [UInt8(ascii: "\n")]
        try AtomicFile.write(bytes, to: Array(path.utf8), permissions: 0o600, replacing: true)
    }
}
