/// Copies databases that programs may be writing to.
package protocol DatabaseCopier: Sendable {
    /// A copy of the SQLite database at `path`, as it is between two transactions. Writers are held up for as long as one copy takes
    /// at most, and not at all where they use a write-ahead log. The copy takes room until it is released.
    func copy(_ path: SystemPath) async throws(DatabaseCopyError) -> DatabaseCopy
    /// Throws `.damaged` when the pages of a database that nobody uses contradict each other. Leaves it as it is.
    func check(_ path: SystemPath) async throws(DatabaseCopyError)
    /// Where one is restored for a trial.
    func openScratch() throws(TreeError) -> any RestoreScratch
}

/// A copy of a database. Gone when released.
package struct DatabaseCopy: Sendable {
    package let file: any SourceFile
    /// Bytes.
    package let pageSize: Int
    private let checking: @Sendable () async throws(DatabaseCopyError) -> Void

    /// - Parameter checking: what `check` does.
    package init(
        file: any SourceFile, pageSize: Int,
        checking: @escaping @Sendable () async throws(DatabaseCopyError) -> Void
    ) {
        (self.file, self.pageSize, self.checking) = (file, pageSize, checking)
    }

    /// Throws `.damaged` when its pages contradict each other.
    package func check() async throws(DatabaseCopyError) { try await checking() }
}

package struct DatabaseCopyError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: Sendable, Equatable {
        /// Somebody else was writing all the time.
        case busy
        /// Its pages contradict each other.
        case damaged
        /// There is no room for a copy.
        case full
        case failed
    }
    package let kind: Kind
    /// What is wrong, without the path.
    package let description: String

    package init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }
}
