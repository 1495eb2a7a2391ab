/// What keeps a server away from the node's keys and the owner's files.
package struct ServerConfinement: Sendable, Equatable {
    package enum Means: String, CaseIterable, Sendable {
        /// It runs as another user than the node.
        case user
        /// Its service has a root folder of its own.
        case service
        case landlock
        case seccomp
    }

    package var means: Set<Means>

    package init(_ means: Set<Means>) { self.means = means }

    init(text: String) { means = Set(text.split { $0.isWhitespace }.compactMap { Means(rawValue: String($0)) }) }

    var text: String { Means.allCases.filter(means.contains).map(\.rawValue).joined(separator: " ") }

    /// Landlock by itself lets a process of the node's user change modes, and use the control socket.
    package var protectsKeys: Bool { means.contains(.user) || means.isSuperset(of: [.landlock, .seccomp]) }

    /// It cannot read even the files that every user can.
    package var hidesFiles: Bool { protectsKeys && !means.isDisjoint(with: [.service, .landlock]) }
}
