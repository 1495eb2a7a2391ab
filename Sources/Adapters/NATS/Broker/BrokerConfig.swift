/// How the embedded broker is to run.
package struct BrokerConfig: Sendable, Equatable {
    package struct Login: Sendable, Equatable {
        package var user: String
        package var password: String

        package init(user: String, password: String) {
            self.user = user
            self.password = password
        }
    }

    package struct TLS: Sendable, Equatable {
        package var certificateFile: String
        package var keyFile: String
        /// The authority that clients need to check the certificate; nil: a public one.
        package var authorityFile: String?
        /// What the certificate names, whatever the address is; nil: the host by which others know this machine.
        package var serverName: String?

        package init(
            certificateFile: String, keyFile: String, authorityFile: String? = nil, serverName: String? = nil
        ) {
            self.certificateFile = certificateFile
            self.keyFile = keyFile
            self.authorityFile = authorityFile
            self.serverName = serverName
        }
    }

    /// Whoever may log in with a key of its own, and what for.
    package struct Member: Sendable, Equatable {
        /// The public nkey, `U…`.
        package var key: String
        package var permissions: FabricPermissions

        package init(key: String, permissions: FabricPermissions) {
            self.key = key
            self.permissions = permissions
        }
    }

    /// Absolute path; everything of the broker lives in it.
    package var directory: String
    /// The binary; nil searches `PATH` and the usual places.
    package var serverPath: String?
    /// If this socket belongs to the node's group, the keeper behind it runs the server.
    package var keeperSocket = BrokerKeeper.socketPath
    /// Numeric address, or `localhost`.
    package var listenHost = "127.0.0.1"
    /// nil: chosen once, then kept.
    package var port: UInt16?
    /// The name by which other machines (and the certificate) know this one.
    package var publicHost: String?
    /// The port that goes with `publicHost`; nil: the one that the broker listens on.
    package var publicPort: UInt16?
    /// nil: user `quloud` with a generated password; only on loopback.
    package var login: Login?
    package var tls: TLS?
    /// Bytes.
    package var memoryStoreMax: Int64 = 1 << 30
    /// Bytes.
    package var fileStoreMax: Int64 = 64 << 30
    package var serverName = "quloud"
    /// nil: nobody but who has `login`. Else strangers may connect, too, and say what `FabricPermissions.door` allows.
    package var members: [Member]?
    /// Strangers are heard.
    package var isDoorOpen = false
    /// nil unless the network is open. Cannot be set or removed while the server runs.
    package var strangers: Strangers?
    /// Behind a forwarder, the server itself listens on this port of `innerHost`.
    var innerPort: UInt16?
    /// Of the node's user in the system account of a closed network; nil for no such user.
    var systemPassword: String?
    package var cluster: Cluster?
    /// A server dials routes only if it also listens for them, here on loopback.
    var idleRoutePort: UInt16 = 0
    var version = ServerVersion(2, 9, 0)

    package static let innerHost = "127.0.0.1"

    package init(directory: String) {
        self.directory = directory
    }

    package var listensOnLoopbackOnly: Bool {
        listenHost == "localhost" || listenHost == "::1" || Self.isLoopback(listenHost)
    }

    private static func isLoopback(_ host: String) -> Bool {
        let parts = host.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 4 && parts[0] == "127" && parts.allSatisfy { UInt8($0) != nil }
    }

    /// - Throws: `unsafeListen`, `badConfiguration`.
    package func validate() throws(BrokerError) {
        guard directory.hasPrefix("/") else {
            throw BrokerError(.badConfiguration, "its folder must be an absolute path")
        }
        let texts = [
            directory, listenHost, serverName, login?.user, login?.password, tls?.certificateFile, tls?.keyFile,
        ]
        for text in texts.compactMap(\.self)
        where text.isEmpty || text.unicodeScalars.contains(where: { $0.value < 32 }) {
            throw BrokerError(.badConfiguration, "a setting is empty or contains control characters")
        }
        for text in [login?.user, login?.password].compactMap(\.self) where text.contains("\"") || text.contains("\\") {
            throw BrokerError(.badConfiguration, "user and password must not contain quotes or backslashes")
        }
        guard !listensOnLoopbackOnly else { return }
        guard tls != nil else {
            throw BrokerError(
                .unsafeListen, "refusing to listen on \(listenHost) without a TLS certificate and key")
        }
    }

    /// The server's configuration file, for any version from 2.9 on.
    func serverConfiguration(port: UInt16, login: Login, name: String) -> String {
        var lines = [
            "# written by quloud at every start; changes are lost",
            "server_name: \(Self.quoted(name))",
            "host: \(Self.quoted(innerPort == nil ? listenHost : Self.innerHost))",
            "port: \(innerPort ?? port)",
            // A client that is slow to take in a chunk is not dead: ten seconds are too few below 1 Mbit/s.
            "write_deadline: \"120s\"",
            "lame_duck_duration: \"30s\"",
            "lame_duck_grace_period: \"1s\"",
        ]
        let own = "    { user: \(Self.userName(login.user)), password: \(Self.quoted(login.password)) }"
        lines += accountLines([own] + users)
        lines += [
            "jetstream {",
            "  store_dir: \"store\"",
            "  max_memory_store: \(memoryStoreMax)",
            "  max_file_store: \(fileStoreMax + (strangers == nil ? 0 : Strangers.storeMax))",
        ]
        // Each holder is a consumer, and these versions allow a stream 1,000 by default.
        if version >= ServerVersion(2, 15, 0) { lines.append("  limits { default_max_consumers: 1000000 }") }
        lines.append("}")
        // Cannot be changed while the server runs; what the user may do can.
        if members != nil { lines.append("no_auth_user: \(Self.door)") }
        if tls != nil {
            lines.append("tls { cert_file: \(Self.quoted(.certificate)), key_file: \(Self.quoted(.key)), timeout: 5 }")
        }
        return (lines + clusterLines).joined(separator: "\n") + "\n"
    }

    /// Puts a forwarded client's address and port into the server's greeting, which precedes TLS. Members learn their public
    /// address from it.
    package static func greeting(_ bytes: [UInt8], for client: String, port: UInt16) -> [UInt8] {
        func field(_ address: String) -> [UInt8] { Array("\"client_ip\":\"\(address)\"".utf8) }
        let old = field(innerHost)
        guard let start = bytes.indices.first(where: { bytes[$0...].starts(with: old) }) else { return bytes }
        var edited = bytes
        edited.replaceSubrange(
            start..<(start + old.count), with: field(client) + Array(",\"client_port\":\(port)".utf8))
        return edited
    }

    /// A client without credentials.
    static let doorUser = "door"
    private static let door = userName(doorUser)

    /// An escape makes the server copy the name. A plain string would share the text of the whole file, and the server's
    /// record of closed connections would keep one version of the file in memory for every join.
    static func userName(_ name: String) -> String {
        let escapes = name.prefix(1).utf8.map { "\\x" + String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }
        return "\"" + escapes.joined() + quoted(String(name.dropFirst())).dropFirst()
    }

    /// All but the one whose the broker is.
    private var users: [String] {
        guard let members else { return [] }
        let door = FabricPermissions.door(isOpen: isDoorOpen).text
        return ["    { user: \(Self.door), password: \(Self.door), permissions: \(door) }"]
            + members.map(\.line)
    }

    /// Where this machine reaches the broker.
    package func addresses(port: UInt16) -> [String] {
        let wildcard = listenHost == "0.0.0.0" || listenHost == "::"
        let mustFit = tls != nil && tls?.serverName == nil
        let host = mustFit ? publicHost ?? listenHost : wildcard ? "127.0.0.1" : listenHost
        return ["\(tls == nil ? "nats" : "tls")://\(Self.bracketed(host)):\(port)"]
    }

    /// How this process reaches the broker.
    func clientSettings(port: UInt16, login: Login) -> NATSSettings {
        let urls = addresses(port: port)
        let certificateName = tls?.serverName ?? BrokerAddress.certificateName(of: urls)
        return NATSSettings(
            urls: urls, name: "quloud",
            credentials: .userPassword(user: login.user, password: login.password),
            tls: tls.map { NATSSettings.TLS(authorityFile: $0.authorityFile, serverName: certificateName) },
            reconnectWait: .milliseconds(200))
    }

    /// What a second machine puts into its `node.toml`, or why it cannot join.
    func joinInstructions(port: UInt16, login: Login) -> String {
        guard members == nil else { return "# to add another machine, run: quloud invite NAME" }
        guard !listensOnLoopbackOnly else {
            return """
                # this broker listens on \(listenHost) only, so other machines cannot join. To add a local node, run:
                # quloud init --broker \(addresses(port: port)[0]) --user \(login.user) --password-file \(self.login == nil ? directory + "/broker.password" : "FILE")
                """
        }
        let host = publicHost ?? (listenHost == "0.0.0.0" || listenHost == "::" ? "THIS-MACHINE" : listenHost)
        var lines = [
            "[fabric]",
            "broker = \(Self.quoted("tls://\(Self.bracketed(host)):\(publicPort ?? port)"))",
            "user = \(Self.quoted(login.user))",
            "password_file = \"broker.password\"  # a file containing this broker's password, mode 0600",
        ]
        if tls?.authorityFile != nil {
            lines.append("ca_file = \"broker-ca.pem\"  # a copy of this broker's CA certificate")
        }
        return lines.joined(separator: "\n")
    }

    private static func bracketed(_ host: String) -> String { host.contains(":") ? "[\(host)]" : host }

    static func quoted(_ file: ServerFile) -> String { quoted(file.rawValue) }

    /// A string literal, the same in the server's configuration language and in TOML.
    static func quoted(_ text: String) -> String {
        var quoted = "\""
        for character in text {
            if character == "\"" || character == "\\" { quoted.append("\\") }
            quoted.append(character)
        }
        return quoted + "\""
    }
}
