/// One recovery of a machine that had several sources.
package struct SourceCase: Sendable {
    enum Place: String, CaseIterable, Sendable {
        case disk, disk2, bucket, member
        /// The member that runs the broker. A machine that is in no network cannot join one without it.
        case host

        var route: DestinationCase.Route {
            switch self {
            case .disk, .disk2: .disk
            case .bucket: .bucket
            case .member, .host: .relayedMember
            }
        }
    }

    /// What takes the history of a source that appears.
    enum Way: String, CaseIterable, Sendable { case daemon, command }

    let places: [Place]
    /// The only one within reach when the recovery starts.
    let first: Place
    /// The only one that has the last backup.
    let newest: Place
    /// It stays away after all others have come.
    let absent: Place?
    /// The absent one is given up. Otherwise it comes in the end.
    let givesUp: Bool
    let way: Way

    package var coordinates: [String] {
        [
            places.map(\.rawValue).joined(separator: "+"), "first=\(first)", "newest=\(newest)",
            absent.map { "\(givesUp ? "lost" : "late")=\($0)" } ?? "none-absent", way.rawValue,
        ]
    }

    package static let all: [SourceCase] = (1..<1 << Place.allCases.count).flatMap { mask in
        cases(of: Place.allCases.enumerated().filter { mask >> $0.offset & 1 == 1 }.map(\.element))
    }

    private static func cases(of places: [Place]) -> [SourceCase] {
        var cases: [SourceCase] = []
        for first in places {
            let others = places.filter { $0 != first }
            let endings: [(Place?, Bool)] = [(nil, false)] + others.flatMap { [($0, false), ($0, true)] }
            for newest in places {
                for (absent, givesUp) in endings {
                    cases += Way.allCases.map {
                        SourceCase(
                            places: places, first: first, newest: newest, absent: absent, givesUp: givesUp, way: $0)
                    }
                }
            }
        }
        return cases
    }
}
