/// Copies databases that programs may be writing to.
package protocol DatabaseCopier: Sendable {
    /// A copy of the SQLite database at `path`, as it is between two transactions. Writers are held up for as long as one copy takes
    /// at most, and not at all where they use a write-ahead log. The copy takes room until it is released.
    func copy(_ path: SystemPath) async throws(DatabaseCopyError) -> DatabaseCopy
    /// Throws `.damaged` when the pages of a database that nobody uses contradict each other. Leaves it as it is.
    /// No other error means damage: see `DatabaseCopyError.checkWarning`.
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

    /// Throws `.damaged` when its pages contradict each other. Returns a warning for anything less.
    package func check() async throws(DatabaseCopyError) -> String? {
        do throws(DatabaseCopyError) {
            try await checking()
            return nil
        } catch {
            guard let warning = error.checkWarning else { throw error }
            return warning
        }
    }
}

package struct DatabaseCopyError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Kind: Sendable, Equatable, CaseIterable {
        /// Somebody else was writing all the time.
        case busy
        /// Its pages contradict each other.
        case damaged
        /// The pages of an index contradict each other, and every table is sound.
        case brokenIndex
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

    /// For an error of a check: the warning with which the database is saved or restored anyway. `nil` for damage.
    package var checkWarning: String? {
        switch kind {
        case .damaged: nil
        case .brokenIndex: "all rows are intact, but \(description); rebuild the index"
        case .busy, .full, .failed: "the database was copied, but could not be checked for damage: \(description)"
        }
    }
}
