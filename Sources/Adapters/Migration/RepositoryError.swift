import QuloudCore

/// Why another program's repository cannot be read. Each has an exit status and an advice of its own.
enum RepositoryError: ExplainedError, Equatable {
    case noPassword(variables: String)
    case wrongPassword(variables: String)
    case unreadablePassword(String, variables: String)
    case missing(String)
    case locked(remedy: String)
    case damaged(String, remedy: String)
    case other(program: String, String)

    var failure: Failure {
        switch self {
        case .noPassword(let variables):
            Failure(
                .wrongKey, "the repository needs a password", hint: "run the command on a terminal, or set \(variables)"
            )
        case .wrongPassword(let variables):
            Failure(.wrongKey, "wrong repository password", hint: "try again, or check \(variables)")
        case .unreadablePassword(let complaint, let variables):
            Failure(.wrongKey, "cannot get the repository's password: \(complaint)", hint: "check \(variables)")
        case .missing(let complaint):
            Failure(.notFound, "repository not found: \(complaint)", hint: "check the path or address")
        case .locked(let remedy):
            Failure(
                .locked, "the repository is locked: another process is changing it",
                hint: "wait for it to finish; if none is running, remove the stale lock with `\(remedy)`")
        case .damaged(let complaint, let remedy):
            Failure(.failed, "the repository is damaged: \(complaint)", hint: "check it with `\(remedy)`")
        case .other(let program, let complaint):
            Failure(
                .failed, "\(program) failed: \(complaint)",
                hint: "check that \(program) itself can list the repository")
        }
    }
}

/// What the command line says about a repository.
package struct RepositoryAccess: Sendable {
    /// nil: the program's own variable names it.
    package var location: String?
    /// nil: found in `PATH`.
    package var program: String?
    package var environment: [String: String]
    /// The node runs as another user, and has to be let into a mount.
    package var isShared = false
    /// Returns nil without a terminal.
    package var askPassword: @Sendable () async throws -> String? = { nil }

    package init(environment: [String: String]) { self.environment = environment }
}
