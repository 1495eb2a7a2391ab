import QuloudCrypto

/// The certificates and keys of one server of a cluster, in PEM. None of them can sign a certificate or a roster.
package struct HostCredentials: Sendable, Equatable {
    package struct Identity: Sendable, Equatable {
        package let authority: [UInt8]
        package let certificate: [UInt8]
        package let key: [UInt8]
    }

    /// Shown to members.
    package let broker: Identity
    /// Shown to, and required of, the other servers.
    package let route: Identity

    package var encoded: [UInt8] {
        var writer = WireWriter()
        for part in [broker, route].flatMap({ [$0.authority, $0.certificate, $0.key] }) { writer.put(long: part) }
        return writer.bytes
    }

    package static func parse(_ bytes: [UInt8]) throws(WireError) -> HostCredentials {
        var reader = WireReader(bytes)
        func identity() throws(WireError) -> Identity {
            let limit = HostOffer.fieldMax
            return Identity(
                authority: try reader.long(limit: limit), certificate: try reader.long(limit: limit),
                key: try reader.long(limit: limit))
        }
        let credentials = HostCredentials(broker: try identity(), route: try identity())
        try reader.finish()
        return credentials
    }
}

extension FabricKeys {
    private static let routeAuthorityName = "Quloud routes"

    package func credentials(
        for node: NodeID, in plan: ClusterPlan, at now: Timestamp
    ) throws(CryptoError) -> HostCredentials {
        let context = plan.generation.bytes + node.value.bytes
        let server = KDF.derive(from: hosting, purpose: "host-broker", context: context)
        let route = KDF.derive(from: hosting, purpose: "host-route", context: context)
        let routeAuthority = KDF.derive(from: hosting, purpose: "route-authority", context: plan.generation.bytes)
        // nats-server may expect one route's name of another, so each certificate has them all.
        let names = plan.coHosts.map(\.address.host).map { (IPAddress(literal: $0) == nil ? "DNS:" : "IP:") + $0 }
        // It must stay valid if this machine has started with a wrong clock, and corrects it.
        let age = max(.zero, now.since(Self.earliest))
        return HostCredentials(
            broker: .init(
                authority: try authorityCertificate(),
                certificate: try brokerCertificate(
                    from: Self.earliest, for: age + .seconds(730 * 86_400), seed: server),
                key: try Certificates.key(seed: server)),
            route: .init(
                authority: try Certificates.authority(
                    named: Self.routeAuthorityName, seed: routeAuthority, Self.authoritySpan),
                certificate: try Certificates.server(
                    named: node.token, seed: route, issuer: (Self.routeAuthorityName, routeAuthority),
                    Self.authoritySpan, peerNames: names),
                key: try Certificates.key(seed: route)))
    }
}
