/// Why something was not done, for the person who asked for it. Made where the error arises, shown where it was asked for; travels as
/// JSON between daemon and command.
package struct Failure: Error, Codable, Sendable, Equatable {
    /// What kind of failure it is. The raw value is the exit status of the command.
    package enum Kind: Int32, Codable, Sendable, CaseIterable {
        case failed = 1
        /// The command line or the configuration is wrong.
        case usage = 2
        /// Some of it was done, and what was not is named.
        case partly = 3
        /// Replicas are lost.
        case loss = 4
        /// There is no such node, store or snapshot.
        case notFound = 10
        case locked = 11
        case wrongKey = 12
        /// The catalog is not the newest, or the only one, of its owner.
        case history = 13
        case fabricUnreachable = 20
        case interrupted = 130
    }

    package let kind: Kind
    /// What and where; one line each, mostly one.
    package let messages: [String]
    /// What to do about it.
    package let hint: String?

    package init(_ kind: Kind, _ message: String, hint: String? = nil) { self.init(kind, [message], hint: hint) }

    package init(_ kind: Kind, _ messages: [String], hint: String? = nil) {
        self.kind = kind
        self.messages = messages
        self.hint = hint?.isEmpty == true ? nil : hint
    }

    package var message: String { messages.joined(separator: "; ") }

    package static let interrupted = Failure(
        .interrupted, "interrupted", hint: "run the command again to continue; the work done so far is kept")
}

/// An error that knows what it means to a person. Whoever defines it says so beside it, and nobody else has to.
package protocol ExplainedError: Error {
    var failure: Failure { get }
}

extension Failure: ExplainedError {
    package var failure: Failure { self }

    /// What any error amounts to.
    package init(explaining error: any Error) {
        switch error {
        case let explained as any ExplainedError: self = explained.failure
        case is CancellationError: self = .interrupted
        default:
            self.init(.failed, "\(error)", hint: "run `quloud doctor` to check this node, or add --verbose for details")
        }
    }
}
