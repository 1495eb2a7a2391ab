import QuloudCore

/// Why a directory does not serve as the store that belongs there. Nothing was written.
package struct StoreRefusal: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Reason: Sendable, Equatable {
        case missing
        /// There is nothing in it, as in the mount point of a volume that is not mounted.
        case empty
        /// There is something in it, and no marker of a store.
        case unmarked
        case foreign(StoreID)
        case readOnly
    }
    package let path: String
    /// `nil` when any would do.
    package let expected: StoreID?
    package let reason: Reason

    init(_ path: String, expecting expected: StoreID?, _ reason: Reason) {
        self.path = path
        self.expected = expected
        self.reason = reason
    }

    package var description: String {
        let belonging = expected.map { "store \(name($0)) belongs there" } ?? "a store belongs there"
        return switch reason {
        case .missing: "the blob directory \(path) is not there; \(belonging)"
        case .empty: "the blob directory \(path) is empty; \(belonging)"
        case .unmarked: "the blob directory \(path) has no file \"format\", so it is no store; \(belonging)"
        case .foreign(let found):
            "the blob directory \(path) holds store \(name(found)) by its file \"format\"; \(belonging)"
        case .readOnly: "the blob directory \(path) is read-only"
        }
    }

    /// In full where a damaged byte is all that differs.
    private func name(_ id: StoreID) -> String {
        if case .foreign(let found) = reason, found != expected, found.short == expected?.short { return "\(id)" }
        return id.short
    }
}

extension StoreRefusal: ExplainedError {
    package var failure: Failure { Failure(.notFound, description, hint: hint) }

    private var hint: String {
        let anew = "move index.sqlite* and store.id out of the data directory"
        return switch reason {
        case .missing, .empty, .unmarked:
            "mount the volume, then start the node again; to begin an empty store on purpose, \(anew)"
        case .foreign:
            "mount the volume that belongs to this node; to serve the blobs that are there, \(anew): the node makes its "
                + "index anew from them"
        case .readOnly: "mount it for writing, and check that this user may write there"
        }
    }
}
