/// A TCP port that a router forwards to this machine.
package struct PortMapping: Sendable, Equatable {
    package let port: UInt16
    package let externalPort: UInt16
    /// The router supports no leases, so the mapping stays until it is removed.
    package let isPermanent: Bool
}

/// What a router says about one of its external ports.
enum PortEntry: Equatable {
    case free
    /// Forwarded to this port of this machine.
    case own(UInt16)
    case foreign
    /// The router refuses to look ports up.
    case hidden
    /// No answer, or one that is not UPnP.
    case unanswered
}

/// A router's table of forwarded TCP ports. The calls block.
protocol PortTable {
    func entry(at externalPort: UInt16) -> PortEntry
    /// Returns 0 or an error code. A lease of 0 seconds is permanent.
    func add(_ externalPort: UInt16, to port: UInt16, leaseSeconds: Int64) -> Int32
}

extension PortTable {
    /// Adds or renews a mapping at the first of `externalPorts` that nothing else uses.
    func forward(
        _ port: UInt16, from externalPorts: [UInt16], leaseSeconds: Int64
    ) throws(PortMappingError) -> PortMapping {
        // ConflictInMappingEntry and ConflictWithOtherMechanisms.
        let conflicts: [Int32] = [718, 729]
        // OnlyPermanentLeasesSupported, for which some routers say InvalidArgs.
        let onlyPermanent: [Int32] = [725, 402]
        for external in externalPorts {
            // A router would overwrite another program's mapping to this machine without an error.
            switch entry(at: external) {
            case .foreign: continue
            case .own(let other) where other != port: continue
            default: break
            }
            var code = add(external, to: port, leaseSeconds: leaseSeconds)
            let isPermanent = onlyPermanent.contains(code)
            if isPermanent { code = add(external, to: port, leaseSeconds: 0) }
            if conflicts.contains(code) { continue }
            guard code == 0 else { throw PortMappingError(code: code) }
            // miniupnpc takes any response without an error code for success, even an HTTP error page.
            let confirmation = entry(at: external)
            guard confirmation == .own(port) || confirmation == .hidden else { throw .unconfirmed }
            return PortMapping(port: port, externalPort: external, isPermanent: isPermanent)
        }
        throw .taken(externalPorts)
    }
}
