import QuloudCore

/// Why a text is no event, and where.
package struct EventFault: Error, Sendable, Equatable {
    /// Counted from 0.
    package let offset: Int
    package let reason: String

    package init(at offset: Int, _ reason: String) { (self.offset, self.reason) = (offset, reason) }
}

extension EventFault: ExplainedError {
    package var failure: Failure {
        Failure(
            .usage, "invalid event: \(reason) at byte \(offset + 1)",
            hint: "write each event as a JSON object on one line, such as {\"level\":\"warning\",\"text\":\"disk "
                + "is hot\"}")
    }
}
