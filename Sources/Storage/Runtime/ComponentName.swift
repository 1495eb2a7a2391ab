/// The parts of a node that start, fail and restart separately.
package enum ComponentName: String, Codable, Sendable, CaseIterable {
    case process, page, notifications, membership, broker, links
    case linkPort = "link_port"
    case coHost = "co_host"
    case strangerDoor = "stranger_door"
    case strangers
    case strangerStore = "stranger_store"
    case connection
    case databases, search, sharing, objects, jobs, rooms, delegation
    case eventLogs = "event_logs"
    case owner, hosting, takeover, holder, requests, schedule

    /// As a sentence names it.
    package var title: String {
        switch self {
        case .process: "the log and the limits"
        case .page: "the web UI"
        case .membership: "the member list"
        case .broker: "the broker"
        case .links: "direct links"
        case .linkPort: "the port for direct links"
        case .coHost: "this node's server of the broker cluster"
        case .connection: "the connection to the broker"
        case .strangerDoor: "the service for strangers"
        case .strangers: "the connection to strangers"
        case .strangerStore: "the store for strangers"
        case .takeover: "the announcement of this node's takeover"
        case .hosting: "the service for members"
        case .delegation: "delegated repair"
        case .eventLogs: "event logs"
        case .owner: "the owner role"
        case .holder: "the holder role"
        case .requests: "the service for members' jobs and rooms"
        case .schedule: "the schedule"
        case .notifications, .databases, .search, .sharing, .objects, .jobs, .rooms: rawValue
        }
    }
}
