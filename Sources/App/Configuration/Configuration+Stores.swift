import QuloudCore
import QuloudS3
import QuloudServices

extension Configuration {
    /// A `[[store]]`.
    package struct Store: Sendable, Equatable {
        package var name = ""
        package var place = ""
        package var id = ""
        package var endpoint = ""
        package var region = "us-east-1"
        package var credentialsFile = ""
        package var counts = false
        package var isOffSite = false
        package var awayMax = Duration.seconds(7 * 86_400)
        package var lockFor = Duration.zero
        package var samplePercent = 5
        package var isReadOnly = false
        package var asOf = 0
        package var replaces = ""

        package init() {}
    }

    /// The node has own stores, and its broker would be of no use: no other node could find it.
    package var needsNoBroker: Bool {
        let port = HostAndPort(broker.listen, allowingPortZero: true)?.port
        return !stores.isEmpty && fabric.broker == .embedded && !broker.isShared && port == 0
    }

    /// Its broker admits others without an invitation: on loopback, or with the operator's own certificate.
    package var runsUnlistedBroker: Bool { fabric.broker == .embedded && !broker.isShared && !needsNoBroker }
}

extension Configuration.Store {
    package var site: StoreSite {
        var site = StoreSite(place)
        if !site.isDisk { site.credentialsFile = credentialsFile }
        guard site.isBucket else { return site }
        (site.endpoint, site.region) = (endpoint, region)
        (site.lockSeconds, site.asOf) = (lockFor.components.seconds, Int64(asOf))
        return site
    }

    /// Nil until it has an id.
    package var ownStore: OwnStore? {
        guard let id = NodeID(hex: id) else { return nil }
        var store = OwnStore(name, id: id, at: site)
        store.role = isReadOnly ? nil : counts ? .counted : .extra
        (store.isOffSite, store.awayMax, store.samplePercent) = (isOffSite, awayMax, samplePercent)
        store.replaces = replaces.isEmpty ? nil : replaces
        return store
    }

    /// A guess from the endpoint: false for a disk, and for an address or a name of the local network.
    package var isFarAway: Bool { S3Endpoint(endpoint).map { Self.isFarAway($0.description) } ?? false }

    /// - Parameter server: a host, or a URL.
    package static func isFarAway(_ server: String) -> Bool {
        let rest = server.firstRange(of: "://").map { server[$0.upperBound...] } ?? server[...]
        let authority = rest.prefix { $0 != "/" }.split(separator: "@").last ?? ""
        guard let host = HostAndPort(String(authority), defaultPort: 443)?.host else { return false }
        let endings = [".local", ".lan", ".home", ".internal", ".home.arpa", ".localhost", ".fritz.box"]
        let beginnings = ["127.", "10.", "192.168.", "169.254."] + (16...31).map { "172.\($0)." }
        if host.contains(":") { return !["::1", "fc", "fd", "fe80"].contains(where: host.hasPrefix) }
        return host.contains(".") && !endings.contains(where: host.hasSuffix)
            && !beginnings.contains(where: host.hasPrefix)
    }

    /// Takes a value as it was typed.
    package mutating func set(_ name: String, to text: String) throws(Failure) {
        let key = try ConfigurationKey.find(name, among: ConfigurationKey.storeKeys)
        var all = Configuration(store: self)
        do { key.write(&all, try key.value(of: text)) } catch {
            throw Failure(.usage, "\(key.name): \(error.message)", hint: "see `quloud help stores`")
        }
        self = all.store
    }

    /// A store that becomes another kind, such as a disk back from a server, drops what only the old kind could use.
    package mutating func move(to newPlace: String) throws(Failure) {
        let (oldKind, fresh) = (site.kind, Self())
        try set("place", to: newPlace)
        guard site.kind != oldKind else { return }
        (endpoint, region, credentialsFile) = (fresh.endpoint, fresh.region, fresh.credentialsFile)
        (lockFor, asOf) = (fresh.lockFor, fresh.asOf)
        if site.isDisk { counts = false }
    }

    /// What does not fit together, apart from a missing id.
    package var complaints: [String] {
        guard site.kind != .remote else {
            let isOfBucket = !endpoint.isEmpty || lockFor > .zero || asOf > 0
            return (isOfBucket ? ["an endpoint, a lock and a date are only for a bucket"] : [])
                + (credentialsFile.isEmpty ? ["a remote needs credentials; add it with `quloud stores add`"] : [])
        }
        guard site.isBucket else {
            let isOfBucket = !endpoint.isEmpty || !credentialsFile.isEmpty || lockFor > .zero || asOf > 0
            return (place.isEmpty ? ["needs a place"] : [])
                + (isOfBucket ? ["an endpoint, credentials, a lock and a date are only for a bucket"] : [])
                + (counts ? ["only a bucket or a remote can count towards the replication factor"] : [])
        }
        return (endpoint.isEmpty ? ["a bucket needs an endpoint"] : [])
            + (credentialsFile.isEmpty ? ["a bucket needs credentials"] : [])
            + (lockFor > .zero && lockFor < .seconds(86_400) ? ["a lock must last at least 1d"] : [])
            + (asOf > 0 && !isReadOnly ? ["as_of needs read_only = true"] : [])
    }
}

extension ConfigurationEdit {
    /// Adds a `[[store]]`, or changes the one with its id.
    package mutating func put(_ store: Configuration.Store, among old: [Configuration.Store]) throws {
        guard let index = old.firstIndex(where: { $0.id == store.id }) else {
            return append(tables: PortableSettings.tables(of: [store]))
        }
        let (before, after) = (Configuration(store: old[index]), Configuration(store: store))
        for key in ConfigurationKey.storeKeys where key.read(before) != key.read(after) {
            try set(key, at: index, to: key.read(after) == key.defaultValue ? nil : key.text(key.read(after)))
        }
    }
}
