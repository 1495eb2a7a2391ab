import CMiniUPnP
import QuloudCore

/// The port mapping service of this machine's router. Every call returns at once when its task is cancelled.
package struct UPnPRouter: Sendable {
    package let gateway: Interfaces.Gateway
    let controlURL: String
    let serviceType: String

    package static func find(_ gateway: Interfaces.Gateway) async throws(PortMappingError) -> UPnPRouter {
        try await RouterQueue.run { () throws(PortMappingError) -> UPnPRouter in try search(gateway) }
    }

    /// nil if the router names none. Some do so when their address is private.
    package func externalAddress() async throws(PortMappingError) -> IPAddress? {
        try await RouterQueue.run { () throws(PortMappingError) -> IPAddress? in
            var text = [CChar](repeating: 0, count: 16)
            let code = UPNP_GetExternalIPAddress(controlURL, serviceType, &text)
            // A refusal is an answer, and the router may still map ports.
            guard code >= 0 else { throw PortMappingError(code: code) }
            guard code == 0, let ip = IPAddress(literal: Self.string(text)), !ip.isIPv6 else { return nil }
            return ip.scope == .unusable || ip.scope == .loopback ? nil : ip
        }
    }

    /// Adds or renews a mapping at the first of `externalPorts` that nothing else uses.
    package func map(
        _ port: UInt16, from externalPorts: [UInt16], lease: Duration
    ) async throws(PortMappingError) -> PortMapping {
        try await RouterQueue.run { () throws(PortMappingError) -> PortMapping in
            try forward(port, from: externalPorts, leaseSeconds: lease.components.seconds)
        }
    }

    /// Does not wait for the router. If the request fails, or the process ends first, the lease ends the mapping.
    package func remove(_ mapping: PortMapping) {
        RouterQueue.post {
            let found = entry(at: mapping.externalPort)
            guard found == .own(mapping.port) || found == .hidden else { return }
            _ = UPNP_DeletePortMapping(controlURL, serviceType, String(mapping.externalPort), "TCP", nil)
        }
    }

    private static func string(_ text: [CChar]) -> String {
        String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}

extension UPnPRouter: PortTable {
    func entry(at externalPort: UInt16) -> PortEntry {
        // The library writes at most this much.
        var client = [CChar](repeating: 0, count: 16)
        var port = [CChar](repeating: 0, count: 6)
        let code = UPNP_GetSpecificPortMappingEntry(
            controlURL, serviceType, String(externalPort), "TCP", nil, &client, &port, nil, nil, nil)
        let noSuchEntry: Int32 = 714
        guard code >= 0 else { return .unanswered }
        guard code == 0 else { return code == noSuchEntry ? .free : .hidden }
        guard IPAddress(literal: Self.string(client)) == gateway.own, let number = UInt16(Self.string(port)) else {
            return .foreign
        }
        return .own(number)
    }

    func add(_ externalPort: UInt16, to port: UInt16, leaseSeconds: Int64) -> Int32 {
        UPNP_AddPortMapping(
            controlURL, serviceType, String(externalPort), String(port), gateway.own.description, "Quloud", "TCP", nil,
            String(leaseSeconds))
    }
}
