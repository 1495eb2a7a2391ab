import CMiniUPnP
import QuloudCore

/// Any machine on the LAN can answer a search, and name any URL. `UPNP_GetValidIGD` would fetch them all, so this
/// follows only URLs at the default gateway, the one router whose mappings are of use.
extension UPnPRouter {
    private static let searchMilliseconds: Int32 = 2000
    private static let descriptionsMax = 4

    /// Blocks for up to eight seconds if nothing answers.
    static func search(_ gateway: Interfaces.Gateway) throws(PortMappingError) -> UPnPRouter {
        let locations = locations(gateway)
        guard !locations.isEmpty else { throw .notFound }
        var failure = PortMappingError.silent
        for location in locations {
            var (urls, description) = (UPNPUrls(), IGDdatas())
            guard UPNP_GetIGDFromUrl(location, &urls, &description, nil, 0) == 1 else { continue }
            FreeUPNPUrls(&urls)
            if let router = service(in: description, at: location, gateway) { return router }
            failure = .unsupported
        }
        throw failure
    }

    private static func locations(_ gateway: Interfaces.Gateway) -> [String] {
        // The empty path keeps the library from asking minissdpd, whose answers may be stale.
        let devices = upnpDiscover(searchMilliseconds, gateway.own.description, "", UPNP_LOCAL_PORT_ANY, 0, 2, nil)
        defer { freeUPNPDevlist(devices) }
        var locations: [String] = []
        var next: UnsafeMutablePointer<UPNPDev>? = devices
        while let device = next, locations.count < descriptionsMax {
            let location = String(cString: device.pointee.descURL)
            if isURL(location, at: gateway.router), !locations.contains(location) { locations.append(location) }
            next = device.pointee.pNext
        }
        return locations
    }

    /// A DSL router may describe both an IP and a PPP connection, of which one is in use.
    private static func service(
        in description: IGDdatas, at location: String, _ gateway: Interfaces.Gateway
    ) -> UPnPRouter? {
        var disconnected: UPnPRouter?
        for service in [description.first, description.second] {
            let type = withUnsafeBytes(of: service.servicetype) { bytes in
                String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            guard isConnectionService(type) else { continue }
            var (urls, chosen) = (UPNPUrls(), description)
            chosen.first = service
            GetUPNPUrls(&urls, &chosen, location, 0)
            defer { FreeUPNPUrls(&urls) }
            guard let raw = urls.controlURL else { continue }
            let router = UPnPRouter(gateway: gateway, controlURL: String(cString: raw), serviceType: type)
            guard isURL(router.controlURL, at: gateway.router) else { continue }
            if UPNPIGD_IsConnected(&urls, &chosen) == 1 { return router }
            disconnected = disconnected ?? router
        }
        return disconnected
    }

    /// The library copies the path into its request as it is, so only printable ASCII passes.
    static func isURL(_ url: String, at router: IPAddress) -> Bool {
        let start = "http://\(router)"
        guard url.utf8.count <= 512, url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }), url.hasPrefix(start) else {
            return false
        }
        let rest = url.dropFirst(start.count)
        guard let slash = rest.firstIndex(of: "/") else { return false }
        let port = rest[..<slash]
        return port.isEmpty || port.hasPrefix(":") && UInt16(port.dropFirst()) != nil
    }

    static func isConnectionService(_ type: String) -> Bool {
        ["WANIPConnection:1", "WANIPConnection:2", "WANPPPConnection:1"].contains {
            type == "urn:schemas-upnp-org:service:" + $0
        }
    }
}
