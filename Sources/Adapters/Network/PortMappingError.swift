import CMiniUPnP

/// Why a router does not forward a port. The description contains no text from the router.
package enum PortMappingError: Error, Sendable, Equatable, CustomStringConvertible {
    case noRouter
    /// The router did not answer the UPnP search.
    case notFound
    /// It answered the search, but describes no service for port mapping at its own address.
    case unsupported
    case silent
    /// With a UPnP error code.
    case refused(Int32)
    /// It accepted the request, but does not list the mapping.
    case unconfirmed
    /// All of these external ports lead elsewhere.
    case taken([UInt16])
    case cancelled

    /// - Parameter code: what a command of miniupnpc returned. Its own errors are negative.
    init(code: Int32) { self = code > 0 ? .refused(code) : .silent }

    package var description: String {
        switch self {
        case .noRouter: return "this machine has no IPv4 route through a router on its LAN"
        case .notFound: return "the router did not answer a UPnP search"
        case .unsupported: return "the router offers no port mapping over UPnP"
        case .silent: return "the router gave no valid answer to a UPnP request"
        case .refused(let code):
            guard let meaning = strupnperror(code) else { return "the router refused with UPnP error \(code)" }
            return "the router refused with UPnP error \(code) (\(String(cString: meaning)))"
        case .unconfirmed: return "the router accepted the request, but does not list the mapping"
        case .taken(let ports):
            return "the router's ports \(ports.map { String($0) }.joined(separator: ", ")) are all in use"
        case .cancelled: return "the request was cancelled"
        }
    }
}
