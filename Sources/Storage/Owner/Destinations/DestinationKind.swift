import QuloudCore

/// The kinds of places that store an owner's chunks.
package enum DestinationKind: String, CaseIterable, Sendable {
    case member, stranger, disk, bucket

    /// A peer is another node. An own store is not: it hears no broadcast, and is never declared lost for its silence.
    package var isPeer: Bool {
        switch self {
        case .member, .stranger: true
        case .disk, .bucket: false
        }
    }

    /// How long a destination may be busy before it is unresponsive.
    package var busyDeadline: Duration {
        switch self {
        case .member, .stranger: .seconds(30)
        case .disk, .bucket: MediumDeadline.unresponsive
        }
    }
}
