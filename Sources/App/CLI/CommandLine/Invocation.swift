/// What somebody asked `quloud` to do.
struct Invocation: Sendable {
    var options: GlobalOptions
    var command: any Command
}

/// A command with its arguments.
protocol Command: Sendable, Equatable {
    /// As the user to whom the node belongs, when root calls it.
    var worksAsNode: Bool { get }
    /// - Throws: whatever failed, or fell short; `Failure(explaining:)` tells the exit status.
    func run(_ session: Session) async throws
}

extension Command {
    var worksAsNode: Bool { true }
}

/// Which snapshot a command means.
enum SnapshotSelector: Sendable, Equatable {
    /// The newest one.
    case latest
    /// Its id, or the beginning of it.
    case id(String)

    init(_ text: String) {
        self = text == "latest" ? .latest : .id(text)
    }

    /// As it was typed.
    var text: String {
        switch self {
        case .latest: "latest"
        case .id(let id): id
        }
    }
}
