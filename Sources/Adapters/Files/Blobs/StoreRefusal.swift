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
        let belonging = expected.map { "expected store \(name($0))" } ?? "expected a store"
        return switch reason {
        case .missing: "the blob directory \(path) does not exist; \(belonging)"
        case .empty: "the blob directory \(path) is empty; \(belonging)"
        case .unmarked: "the blob directory \(path) has no \"format\" file, so it is not a store; \(belonging)"
        case .foreign(let found):
            "the blob directory \(path) contains store \(name(found)), according to its \"format\" file; \(belonging)"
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
        let anew = "stop the node and run `quloud fix blobs`"
        return switch reason {
        case .missing, .empty, .unmarked:
            "mount the volume, and a running node resumes by itself; to start with an empty store instead, \(anew)"
        case .foreign:
            "mount this node's volume; to serve these blobs instead, \(anew)"
        case .readOnly: "mount it read-write, and check that this user has write permission"
        }
    }
}
