import QuloudCore

/// Work that the owner's schedule repeats. A failure is logged under `name` and retried later.
package struct PeriodicTask: Sendable {
    let name: String
    /// What the sentence of that event calls the work.
    let title: String
    let delay: Duration
    let interval: Duration
    let work: @Sendable (@escaping Observer) async throws -> Void

    package init(
        _ name: String, title: String? = nil, after delay: Duration = .zero, every interval: Duration,
        work: @escaping @Sendable (@escaping Observer) async throws -> Void
    ) {
        (self.name, self.delay, self.interval, self.work) = (name, delay, interval, work)
        self.title = title ?? name
    }
}
