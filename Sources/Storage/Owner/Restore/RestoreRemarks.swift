import QuloudCore
import Synchronization

/// What a restore says of single paths: the first ones by name, the rest as a number in the end.
final class RestoreRemarks: Sendable {
    enum Kind: Int, CaseIterable { case failed, incomplete }

    private let counts = Mutex<[Int]>([0, 0])
    private let namedMax: Int
    private let note: @Sendable (Note) -> Void

    /// - Parameter namedMax: paths of each kind that are named.
    init(namedMax: Int, note: @escaping @Sendable (Note) -> Void) {
        self.namedMax = namedMax
        self.note = note
    }

    func tell(_ kind: Kind, _ path: TreePath, _ text: String) {
        let count = counts.withLock { counts in
            counts[kind.rawValue] += 1
            return counts[kind.rawValue]
        }
        if count <= namedMax { note(Note(.fileUnrestored, subject: path.description, text)) }
    }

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
