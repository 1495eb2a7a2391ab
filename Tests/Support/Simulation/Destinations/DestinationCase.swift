import QuloudOwner

/// One cell of the conformance table: a destination in trouble, an operation, and what else the owner has.
package struct DestinationCase: Sendable {
    /// A kind of destination, and the way to it.
    enum Route: String, Sendable {
        case linkedMember = "linked-member"
        case relayedMember = "relayed-member"
        case stranger, disk, bucket, remote

        static func all(to kind: DestinationKind) -> [Route] {
            switch kind {
            case .member: [.linkedMember, .relayedMember]
            case .stranger: [.stranger]
            case .disk: [.disk]
            case .bucket: [.bucket]
            case .remote: [.remote]
            }
        }

        /// An own store that is reached over a line.
        var isServer: Bool { self == .bucket || self == .remote }

        var isStore: Bool {
            switch self {
            case .disk, .bucket, .remote: true
            case .linkedMember, .relayedMember, .stranger: false
            }
        }
    }

    enum Job: String, CaseIterable, Sendable {
        case backup, restore, audit, repair, prune, recovery

        var addsReplicas: Bool { self == .backup || self == .repair }
    }

    enum Company: String, CaseIterable, Sendable {
        case alone
        case besideDisk = "beside-disk"
        case besideMember = "beside-member"

        var route: Route? {
            switch self {
            case .alone: nil
            case .besideDisk: .disk
            case .besideMember: .relayedMember
            }
        }
    }

    let route: Route
    let trouble: DestinationTrouble
    let job: Job
    let company: Company

    package static let all: [DestinationCase] = DestinationKind.allCases.flatMap(Route.all).flatMap { route in
        DestinationTrouble.all.flatMap { trouble in
            Job.allCases.flatMap { job in
                Company.allCases.map { DestinationCase(route: route, trouble: trouble, job: job, company: $0) }
            }
        }
    }

    /// For example "disk", "unresponsive", "backup" and "alone".
    package var coordinates: [String] { [route.rawValue, trouble.name, job.rawValue, company.rawValue] }
    package var name: String { coordinates.joined(separator: " ") }

    /// Why no destination of this kind can have this trouble; nil if one can.
    package var impossibility: String? { trouble.impossibility(at: route) }
}

/// How long an owner may have to wait, in simulated time.
enum DestinationDeadline {
    /// Until a backup or a repair has written to the healthy destination.
    static let healthyWrite: Duration = .seconds(45)
    /// For an operation beside a healthy destination, from its last progress.
    static let besideHealthy: Duration = .seconds(300)
    /// For an operation that has nowhere else to go, from its last progress.
    static let alone: Duration = .seconds(720)
    /// Until status names the trouble. The node looks for its holders every ten minutes.
    static let status: Duration = .seconds(720)
    /// From the end of the trouble until status has no alarm.
    static let recovery: Duration = .seconds(1800)
    /// For the node to stop, even while a call to a store hangs.
    static let stop: Duration = .seconds(60)
}
