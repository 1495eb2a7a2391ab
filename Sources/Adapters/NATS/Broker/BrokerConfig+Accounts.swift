import QuloudCore

extension BrokerConfig {
    /// Permissions alone do not keep one login from another's streams, so strangers get an account of their own.
    package enum Account: String, Sendable {
        case members, strangers
        /// Those who have only the link.
        case visitors
        /// Tells who is connected. nats-server 2.9 stops telling other accounts after a reload.
        case system
    }

    package struct Strangers: Sendable, Equatable {
        /// Of the host's own users in the accounts besides the members'.
        package let password: String
        package var linkPasswords: [String] = []
        package var logins: [Member] = []

        /// On disk, and in addition to what members may use.
        static let storeMax: Int64 = 1 << 30

        package init(password: String) { self.password = password }

        package static var streams: FabricSettings {
            var settings = FabricSettings()
            settings.dataBytesMax = 256 << 20
            settings.ticketBytesMax = 32 << 20
            settings.receiptBytesMax = 32 << 20
            return settings
        }

        package static func visitor(_ password: String) -> NATSSettings.Credentials {
            .userPassword(user: visitorName(password), password: password)
        }

        fileprivate static func visitorName(_ password: String) -> String { "visitor-\(password.prefix(12))" }
    }

    /// - Parameter users: those of the members' account.
    func accountLines(_ users: [String]) -> [String] {
        guard let strangers else { return ["authorization {", "  users: ["] + users + ["  ]", "}"] + systemLines }
        func account(_ account: Account, _ settings: [String], _ users: [String]) -> [String] {
            let host = "    { user: \(Self.userName("host-\(account)")), password: \(Self.quoted(strangers.password)) }"
            return [["\(account) {"], settings, ["  users: [", host], users, ["  ]", "}"]].flatMap(\.self)
        }
        // The server rejects the whole file if a key appears twice.
        var keys = Set((members ?? []).map(\.key))
        let logins = strangers.logins.filter { keys.insert($0.key).inserted }.map(\.line)
        let door = FabricPermissions.door(isOpen: true).text
        let visitors = strangers.linkPasswords.map {
            "    { user: \(Self.userName(Strangers.visitorName($0))), password: \(Self.quoted($0)), permissions: \(door) }"
        }
        let limits = [
            "  jetstream { max_mem: 0, max_file: \(Strangers.storeMax), max_streams: 3, max_consumers: 8192 }",
            "  limits { max_subscriptions: 64 }",
        ]
        var lines = ["accounts {"]
        lines += account(.members, ["  jetstream: enabled"], users)
        lines += account(.strangers, limits, logins)
        lines += account(
            .visitors, ["  limits { max_connections: 64, max_subscriptions: 8, max_payload: 1024 }"], visitors)
        lines += account(.system, [], [])
        return lines + ["}", "system_account: \(Account.system)"]
    }

    /// The account keeps its default name, on which the servers of a cluster must agree.
    private var systemLines: [String] {
        guard let systemPassword else { return [] }
        let user = "{ user: \(Self.userName("host-\(Account.system)")), password: \(Self.quoted(systemPassword)) }"
        return ["accounts { \"$SYS\" { users: [\(user)] } }", "system_account: \"$SYS\""]
    }

    /// How the host enters an account, past the forwarder.
    func hostSettings(in account: Account, port: UInt16) -> NATSSettings {
        var settings = clientSettings(
            port: port, login: Login(user: "host-\(account)", password: strangers?.password ?? systemPassword ?? ""))
        if let innerPort { settings.urls = ["\(tls == nil ? "nats" : "tls")://\(Self.innerHost):\(innerPort)"] }
        // Holders may publish to the members' inboxes, but not to this one.
        settings.inbox = "host"
        return settings
    }
}

extension BrokerConfig.Member {
    var line: String { "    { nkey: \(key), permissions: \(permissions.text) }" }

    package init(_ login: StrangerList.Login) {
        self.init(key: NKeySeed.publicText(login.pass.login), permissions: .stranger(login.pass.node, login.roles))
    }
}
