import QuloudCore
import Synchronization

/// What a restore says of single paths: the first ones by name, the rest as a number in the end.
final class RestoreRemarks: Sendable {
    enum Kind: Int, CaseIterable { case failed, incomplete }

    private let counts = Mutex<[Int]>([0, 0])
    private let namedMax: Int
    private let place: SystemPath?
    private let note: @Sendable (Note) -> Void

    /// - Parameters:
    ///   - namedMax: paths of each kind that are named.
    ///   - place: the target folder, if the user can look at it.
    init(namedMax: Int, place: SystemPath? = nil, note: @escaping @Sendable (Note) -> Void) {
        self.place = place
        self.namedMax = namedMax
        self.note = note
    }

    func tell(_ kind: Kind, _ path: TreePath, _ text: String) {
        let count = counts.withLock { counts in
            counts[kind.rawValue] += 1
            return counts[kind.rawValue]
        }
        if count <= namedMax { note(Note(.fileUnrestored, subject: name(of: path), text)) }
    }

    func name(of path: TreePath) -> String { place.map { PathText.text($0.appending(path)) } ?? path.description }

    /// Says how many were not named.
    func finish() {
        for kind in Kind.allCases {
            let more = counts.withLock { $0[kind.rawValue] } - namedMax
            guard more > 0 else { continue }
            switch kind {
            case .failed: note(Note(.fileUnrestored, "\(Wording.count(more, "more path")) could not be restored"))
            case .incomplete:
                note(
                    Note(
                        .fileUnrestored,
                        "\(Wording.count(more, "more path differs", "more paths differ")) from the backup"))
            }
        }
    }
}
