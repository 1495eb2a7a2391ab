import QuloudConfiguration
import QuloudCore
import QuloudPage
import QuloudServices
import QuloudSystem

/// A request from the setup wizard, checked, in the terms of `quloud init`, `join` and `recover`. Pure.
struct SetupPlan: Sendable {

    private(set) var overrides: [ConfigurationOverride] = []
    private(set) var invitation: JoinTicket?
    /// nil unless it is a recovery.
    private(set) var words: [String]?
    private(set) var store: StoreChoice?
    let waitsForSources: Bool

    /// - Parameters:
    ///   - page: as setup mode serves it.
    ///   - hasJoined: an earlier attempt has used an invitation.
    init(_ request: SetupRequest, page: Configuration.Page, hasJoined: Bool, environment: [String: String]) throws {
        waitsForSources = request.waitsForSources == true
        func add(_ path: String, _ value: String?) {
            guard let value = value?.stripped, !value.isEmpty else { return }
            // The environment would override the file at the next start.
            let given = ConfigurationKey.named(path)?.variable(in: environment).flatMap { environment[$0] }
            overrides.append(ConfigurationOverride(key: path, value: given ?? value, flag: path))
        }
        if request.action == .recover {
            let typed = TypedWords.parse(request.phrase ?? "")
            try TypedWords.check(typed)
            words = typed
        } else if hasJoined {
            throw Failure(.usage, "this machine has joined a network for a recovery", hint: "finish the recovery")
        } else {
            add("owner.quorum", request.copies.map(String.init))
        }
        if let wanted = request.store, !hasJoined, request.action != .join {
            store = try StoreChoice(wanted)
        } else if !hasJoined, request.action == .join || request.action == .recover && request.invitation != nil {
            invitation = try Self.invitation(request.invitation ?? "")
        } else if !hasJoined {
            add("broker.listen", "0.0.0.0:\(request.port ?? HostAndPort.brokerPort)")
            if let complaint = BrowserKeys.complaint(about: request.publicHost ?? "", as: "broker.public_host") {
                throw Failure(.usage, complaint)
            }
            add("broker.public_host", request.publicHost ?? request.address)
        }
        // A machine that keeps its host name follows it when that changes. A container's may change by itself.
        add("node.name", request.name == HostName.current && !Container.isHere ? nil : request.name)
        if let complaint = BrowserKeys.complaint(about: request.address ?? "", as: "broker.public_host") {
            throw Failure(.usage, complaint)
        }
        // A port in it is the broker's.
        add("links.public_host", request.address.flatMap { HostAndPort($0.stripped, defaultPort: 1)?.bracketedHost })
        add("holder.capacity", request.capacity)
        add("links.map_ports", request.mapsPorts == true ? "true" : nil)
        if request.allowsLAN {
            add("page.listen", page.listen)
            add("page.own_certificate", page.hasOwnCertificate ? "true" : nil)
            let known = RequestRule(hosts: page.hosts + OwnCertificate.names, allowsNumbers: true)
            add("page.hosts", request.pageHost.flatMap { known.allows($0) ? nil : $0 })
        }
    }

    mutating func keepFriendsData(in folder: String) {
        overrides.append(ConfigurationOverride(key: "holder.blob_dir", value: folder, flag: "holder.blob_dir"))
    }

    /// From what people paste: the whole command, the address and the code, or the code alone; or a link.
    static func invitation(_ text: String) throws -> JoinTicket {
        var words = text.split(whereSeparator: \.isWhitespace).map(String.init)
        if let link = words.first(where: OpenLink.isMeant) {
            return try JoinTicket(link: link, isPseudonymous: words.contains("--pseudonymous"))
        }
        guard !words.contains("--pseudonymous") else {
            throw Failure(
                .usage, "an invitation gives this machine a name", hint: "a pseudonym needs the link of an open network"
            )
        }
        if let end = words.firstIndex(of: "join"), words[..<end].contains("quloud") { words.removeSubrange(...end) }
        words = Array(words.prefix { !$0.hasPrefix("--") })
        guard let first = words.first else {
            throw Failure(.usage, "the invitation is missing", hint: "ask your friend to invite you under Members")
        }
        var address: HostAndPort?
        if !InviteCode.isMeant(by: words.joined(separator: "-")) {
            address = HostAndPort(words.removeFirst(), defaultPort: HostAndPort.brokerPort)
            guard address != nil, !words.isEmpty else {
                throw Failure(
                    .usage, "\"\(first.prefix(100))\" is not an invitation",
                    hint: "enter the address and the code, such as hub.example:4222 7-river-ladder")
            }
        }
        return .invitation(address: address, try InviteCode(typed: words.joined(separator: "-")))
    }
}
