import QuloudCore
import QuloudCrypto
import QuloudRuntime

extension StateDirectory {
    /// Who may use the strangers' account of the node's broker.
    package var strangers: StateFile<StrangerList> {
        let remedy = "delete it; strangers join again by themselves while the network is open"
        return StateFile(json: "strangers.json", in: self, remedy: remedy) { (stored: StoredStrangers) in
            try stored.list()
        } encode: {
            StoredStrangers($0)
        }
    }
}

private struct StoredStrangers: Codable {
    struct Stranger: Codable {
        let seat: String
        let node: String
        let login: String
        let joinedAt: Int64
        let seenAt: Int64
    }

    struct Alias: Codable {
        let of: String
        let node: String
        let login: String
    }

    let strangers: [Stranger]
    let aliases: [Alias]
    let expelled: [String]
    // Format 4 has none of the following.
    let formerIDs: [String: [String]]?
    let pardoned: [String]?
    /// When strangers joined, and when each node changed its seat, login or alias.
    let joinsAt: [Int64]?
    let changesAt: [String: [Int64]]?

    init(_ list: StrangerList) {
        strangers = list.strangers.map {
            Stranger(
                seat: $0.seat.hex, node: $0.pass.node.description, login: $0.pass.login.hex,
                joinedAt: $0.joined.milliseconds, seenAt: $0.seen.milliseconds)
        }
        aliases = list.aliases.sorted { $0.key < $1.key }.map {
            Alias(of: $0.key.description, node: $0.value.node.description, login: $0.value.login.hex)
        }
        expelled = list.expelled.map(\.hex).sorted()
        pardoned = list.pardoned.isEmpty ? nil : list.pardoned.map(\.hex).sorted()
        formerIDs = Dictionary(
            uniqueKeysWithValues: list.formerIDs.map { ($0.key.description, $0.value.sorted().map(\.description)) })
        joinsAt = list.changes[nil]?.map(\.milliseconds)
        var changes: [String: [Int64]] = [:]
        for case (let node?, let times) in list.changes { changes[node.description] = times.map(\.milliseconds) }
        changesAt = changes
    }

    func list() throws -> StrangerList {
        func key(_ text: String) throws -> Bytes32 {
            guard let key = Bytes32(hex: text) else { throw MessageError.malformed }
            return key
        }
        let seated = try strangers.map {
            StrangerList.Stranger(
                seat: try key($0.seat), pass: StrangerPass(node: NodeID(try key($0.node)), login: try key($0.login)),
                joined: Timestamp(milliseconds: $0.joinedAt), seen: Timestamp(milliseconds: $0.seenAt))
        }
        var passes: [NodeID: StrangerPass] = [:]
        for alias in aliases {
            passes[NodeID(try key(alias.of))] = StrangerPass(
                node: NodeID(try key(alias.node)), login: try key(alias.login))
        }
        var former: [NodeID: Set<NodeID>] = [:]
        for (node, ids) in formerIDs ?? [:] { former[NodeID(try key(node))] = Set(try ids.map { NodeID(try key($0)) }) }
        var changes: [NodeID?: [Timestamp]] = [:]
        changes[nil] = joinsAt?.map(Timestamp.init(milliseconds:))
        for (node, times) in changesAt ?? [:] {
            changes[NodeID(try key(node))] = times.map(Timestamp.init(milliseconds:))
        }
        return StrangerList(
            strangers: seated, aliases: passes, expelled: Set(try expelled.map(key)), formerIDs: former,
            changes: changes, pardoned: Set(try (pardoned ?? []).map(key)))
    }
}
