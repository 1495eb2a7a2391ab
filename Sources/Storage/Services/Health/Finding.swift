import QuloudCore

/// Something that the owner of a node should know, or that was looked at and is as it should be.
package struct Finding: Codable, Sendable, Equatable {
    package enum Severity: Int, Codable, Sendable, Comparable, CaseIterable {
        case good
        /// True, and nothing that has to be done now.
        case note
        /// Somebody has to do something, or backups are in danger.
        case attention
        /// Data is lost, or on this machine only.
        case loss

        package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }
    package let severity: Severity
    /// The severity as the first release named it: "good", "warning" for a note, or "bad".
    package var level: String?
    /// The topic, such as "configuration", "keys", "broker", "disk" or "clock".
    package var subject: String
    package var text: String
    /// What to do; empty if no action is needed.
    package var hint: String
    /// The finding's stable name; nil for checks that only `quloud doctor` makes.
    package var name: Name?
    /// The set, holder or peer concerned; empty if the finding is about the whole node.
    package var about = ""
    /// The snapshot to restore: the last good one after a loss at the source, or a newer one after a recovery.
    package var snapshot: String?
    /// The argument with which `quloud accept` ends the finding; nil if it does not.
    package var accepts: String?

    /// What tells it from others, however its text changes as time goes by.
    package var key: String { "\(name?.rawValue ?? subject) \(about)" }

    package init(_ severity: Severity, _ subject: String, _ text: String, hint: String = "") {
        self.severity = severity
        level = severity == .good ? "good" : severity == .note ? "warning" : "bad"
        self.subject = subject
        self.text = text
        self.hint = hint
    }

    /// - Parameter name: brings the subject.
    package init(_ severity: Severity, _ name: Name, of about: String = "", _ text: String, hint: String = "") {
        self.init(severity, name.subject, text, hint: hint)
        (self.name, self.about) = (name, about)
    }

    /// Something that failed.
    package init(_ subject: String, _ failure: Failure) {
        self.init(.attention, subject, failure.message, hint: failure.hint ?? "")
    }
}

extension [Finding] {
    package var worst: Finding.Severity { map(\.severity).max() ?? .good }

    /// The exit status of a command that has told them already.
    package var shortfall: Failure? {
        switch worst {
        case .good, .note: nil
        case .attention: Failure(.partly, [])
        case .loss: Failure(.loss, [])
        }
    }
}
