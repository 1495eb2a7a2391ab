import QuloudCore
import Synchronization

/// Small named files. A write is atomic, and durable when it returns. Calls block.
package protocol StateStore: Sendable {
    /// For messages.
    func path(of name: String) -> String
    /// nil if there is no such file.
    func read(_ name: String, sizeMax: Int) throws -> [UInt8]?
    /// - Parameter bytes: nil removes the file.
    func write(_ bytes: [UInt8]?, as name: String) throws
}

/// A file of the data directory that cannot be read.
package struct DamagedFile: Codable, Sendable, Equatable {
    package var name: String
    package var problem: String
    package var hint: String
}

/// A node's small state, and which of it is damaged. Each module adds its own `StateFile`s in an extension.
package final class StateDirectory: Sendable {
    package let store: any StateStore
    private let note: @Sendable (Note) -> Void
    private let known = Mutex<[String: (file: DamagedFile, reread: @Sendable () -> Void)]>([:])

    package init(_ store: any StateStore, note: @escaping @Sendable (Note) -> Void = { _ in }) {
        self.store = store
        self.note = note
    }

    /// Reads the files that were damaged again, and returns those that still are.
    package func damagedFiles() -> [DamagedFile] {
        for entry in known.withLock({ $0.values }) { entry.reread() }
        return known.withLock { $0.values.map(\.file) }.sorted { $0.name < $1.name }
    }

    func report(_ failure: Failure, of name: String, reread: @escaping @Sendable () -> Void) {
        let file = DamagedFile(name: name, problem: failure.message, hint: failure.hint ?? "")
        let earlier = known.withLock { $0.updateValue((file, reread), forKey: name) }
        if earlier == nil { note(Note(.stateDamaged, subject: name, "\(file.problem); \(file.hint)")) }
    }

    func clear(_ name: String) { known.withLock { $0[name] = nil } }
}
