import QuloudCore

/// Decides when a run stops waiting for a target that has work and confirms none of it: pure. A target that is slow
/// but advancing is never late, since every receipt ends its wait.
enum StallRule {
    struct Wait: Sendable, Equatable {
        /// Since its last progress.
        let idle: Duration
        /// What the internet line needs for the data under way.
        var allowance = Duration.zero
    }

    /// How often a target is looked at.
    static let step: Duration = .seconds(1)
    /// A target that has made progress within this time can go on.
    static let lately: Duration = .seconds(5)
    /// Long enough for a disk to spin up, a bucket to get over some 503s, or a broker to restart.
    static let patience: Duration = .seconds(30)
    /// For an own store that the run cannot do without. Its medium usually reports the cause much sooner.
    static let deadline: Duration = .seconds(600)

    /// Whether it is left out if other destinations can go on.
    static func isLate(_ wait: Wait) -> Bool { wait.idle >= patience + wait.allowance }

    static func isOverdue(_ wait: Wait) -> Bool { wait.idle >= deadline + wait.allowance }
}
