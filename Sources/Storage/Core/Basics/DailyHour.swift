/// The hour of the day, in UTC, in which a network does its routine work, so that disks can sleep for the rest.
package struct DailyHour: Sendable, Equatable {
    package static let day: Duration = .seconds(86_400)
    package static let length: Duration = .seconds(3600)

    /// Work that has waited so long is done at any time: the machine may be off during the hour.
    package static let overdue = day + length

    /// After midnight.
    package let start: Duration

    package init(start: Duration) { self.start = start }

    /// When it last began, at `moment` or before.
    package func lastStart(by moment: Timestamp) -> Timestamp {
        let day = Self.day.wholeMilliseconds
        let since = ((moment.milliseconds % day - start.wholeMilliseconds) % day + day) % day
        return moment.advanced(by: .milliseconds(-since))
    }

    package func time(untilNextAfter moment: Timestamp) -> Duration { Self.day - moment.since(lastStart(by: moment)) }

    package func contains(_ moment: Timestamp) -> Bool { moment.since(lastStart(by: moment)) < Self.length }
}
