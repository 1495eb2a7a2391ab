extension ConfigurationKey {
    static let fabricKeys: [ConfigurationKey] = [
        .broker(
            "fabric", "broker", \.fabric.broker,
            """
            The broker's URL, such as "nats://nas.example:4222" or "tls://nas.example:4222", or a list of the URLs of \
            one cluster. With "embedded", the node runs its own broker.
            """
        ),
        .text("fabric", "user", \.fabric.user, "The user name for logging in to the broker. Requires password_file."),
        .path("fabric", "password_file", \.fabric.passwordFile, "A file containing that user's password. Mode 0600."),
        .path("fabric", "token_file", \.fabric.tokenFile, "A file containing a login token. Mode 0600."),
        .path("fabric", "credentials_file", \.fabric.credentialsFile, "A NATS credentials file (.creds). Mode 0600."),
        .path("fabric", "nkey_seed_file", \.fabric.nkeySeedFile, "A file containing an nkey seed. Mode 0600."),
        .path(
            "fabric", "ca_file", \.fabric.caFile,
            "CA certificates (PEM) for verifying the broker's certificate. If empty, the system's CAs are used."),
        .text(
            "fabric", "tls_name", \.fabric.tlsName,
            "The name to expect in the broker's certificate. If empty, the URL's host name. Set by `quloud join`."),
        .path(
            "fabric", "tls_cert_file", \.fabric.tlsCertificateFile,
            "This node's client certificate (PEM), if the broker requires one."),
        .path("fabric", "tls_key_file", \.fabric.tlsKeyFile, "The private key (PEM) for tls_cert_file. Mode 0600."),
        .duration(
            "fabric", "connect_timeout", \.fabric.connectTimeout, in: .seconds(1)...(.seconds(120)),
            "The timeout for each connection attempt: 1s to 2m."),
        .duration(
            "fabric", "patience", \.fabric.patience, in: .seconds(10)...(.seconds(86_400)),
            "How long an operation waits for an unreachable or failing broker: 10s to 24h."),
        .number(
            "fabric", "stream_replicas", \.fabric.streamReplicas, in: 0...5,
            """
            How many servers of a broker cluster store each message in transit: 1 to 5. 0 means three, if the cluster \
            has that many.
            """
        ),
    ]

    static let brokerKeys: [ConfigurationKey] = [
        .path(
            "broker", "server", \.broker.server,
            "The path to nats-server. If empty, the node uses the package's own, or else searches PATH."),
        .text(
            "broker", "listen", \.broker.listen,
            """
            The address to listen on. Port 0 picks a free port and remembers it in data_dir. Use "0.0.0.0:4222" to let \
            other machines join, each with its own login; see `quloud help invite`.
            """,
            check: ConfigurationCheck.listenAddress),
        .text(
            "broker", "public_host", \.broker.publicHost,
            """
            The host name or address that invitations give to other machines, such as "hub.example". Add a port, as \
            in "hub.example:14222", if the router forwards a different one. If you set tls_cert_file, the certificate \
            must include the name. If empty, the address that the router maps (see [links] map_ports), or else this \
            machine's own address.
            """
        ),
        .bytes(
            "broker", "memory_max", \.broker.memoryMax, in: 32 << 20...1 << 40,
            """
            The broker's memory limit: 32 MiB to 1 TiB. Chunks in transit use up to three quarters of it. The server \
            gets the rest, but at least 64 MiB.
            """
        ),
        .bytes(
            "broker", "store_max", \.broker.storeMax, in: 32 << 20...1 << 50,
            "The disk space limit for the broker's streams: 32 MiB to 1024 TiB."),
        .choice(
            "broker", "data_in", \.broker.dataIn,
            """
            Where the broker buffers chunks until enough holders have stored them: "memory" or "file". Both are safe, \
            because owners resend anything that the broker loses. Use "file" if owners often go offline. A cluster \
            always uses files.
            """
        ),
        .text(
            "broker", "user", \.broker.user,
            "The name of a broker user with full access. Requires password_file."),
        .path("broker", "password_file", \.broker.passwordFile, "A file containing that user's password. Mode 0600."),
        .path(
            "broker", "tls_cert_file", \.broker.tlsCertificateFile,
            "Your own certificate (PEM) for the broker. If empty, the node creates one when other machines can connect."
        ),
        .path("broker", "tls_key_file", \.broker.tlsKeyFile, "The private key (PEM) for tls_cert_file. Mode 0600."),
    ]

    static let linkKeys: [ConfigurationKey] = [
        .flag(
            "links", "enabled", \.links.enabled,
            """
            Whether the node connects directly to other members, who then learn its IP addresses. If false, the broker \
            relays all of its data, and restores need the broker.
            """
        ),
        .text(
            "links", "listen", \.links.listen,
            """
            The address on which the daemon accepts links, such as "0.0.0.0:4223". If empty, it uses TCP port 4223 on \
            all addresses, or a free port if that one is taken. If the broker is on loopback, so is the default.
            """,
            check: ConfigurationCheck.linkListenAddress),
        .text(
            "links", "public_host", \.links.publicHost,
            """
            The host name or address at which members outside your network can reach this node, such as \
            "home.example" or "home.example:14223". Set it if you forward a port on the router yourself. The port \
            defaults to the one that the daemon listens on.
            """,
            check: ConfigurationCheck.linkPublicHost),
        .flag(
            "links", "map_ports", \.links.mapsPorts,
            """
            Whether the daemon asks the router, by UPnP, to forward the link port to this machine. A broker host also \
            asks for the broker's port. This opens those ports to the internet.
            """
        ),
        .flag(
            "links", "lan_discovery", \.links.findsOnLAN,
            """
            Whether the daemon announces itself and looks for members on the local network, by mDNS if \
            avahi-daemon runs, and whether a member that has lost its broker host looks for it by broadcast.
            """
        ),
    ]
}
