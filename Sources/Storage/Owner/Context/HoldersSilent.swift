import QuloudCore

/// Holders did not say whether they have something, so it is not known that they do not.
package struct HoldersSilent: Error, Sendable, Equatable {
    /// Holders that announced themselves and then did not answer.
    package let present: Int
    /// How this machine's clock differs from theirs, in words.
    package let clock: String?

    var message: String {
        let who = present == 0 ? "no holder answered" : "\(Wording.count(present, "online holder")) did not answer"
        return who + (clock.map { "; \($0)" } ?? "")
    }
}

extension HoldersSilent: ExplainedError {
    package var failure: Failure {
        Failure(.failed, message, hint: "check that the holders are running and that the clocks are right, then retry")
    }
}
