/// The hour of the day in which a network does its routine work, so that disks can sleep for the rest.
package struct DailyHour: Sendable, Equatable {
    /// A time zone: gives the moment at which its clocks show a time, both in seconds since 1970.
    package typealias Zone = @Sendable (_ wall: Int64) -> Int64

    package static let day: Duration = .seconds(86_400)
    package static let length: Duration = .seconds(3600)

    /// Work that has waited so long is done at any time: the machine may be off during the hour.
    package static let overdue = day + length

    /// After midnight.
    package let start: Duration
    /// Nil for UTC.
    private let zone: Zone?

    package init(start: Duration, in zone: Zone? = nil) { (self.start, self.zone) = (start, zone) }

    package static func == (one: Self, other: Self) -> Bool {
        one.start == other.start && (one.zone == nil) == (other.zone == nil)
    }

    /// When it last began, at `moment` or before.
    package func lastStart(by moment: Timestamp) -> Timestamp { starts(around: moment).last }

    package func time(untilNextAfter moment: Timestamp) -> Duration { starts(around: moment).next.since(moment) }

    package func contains(_ moment: Timestamp) -> Bool { moment.since(lastStart(by: moment)) < Self.length }

    /// The two are not a whole day apart when the clocks change.
    private func starts(around moment: Timestamp) -> (last: Timestamp, next: Timestamp) {
        let day = Self.day.wholeMilliseconds
        let since = ((moment.milliseconds % day - start.wholeMilliseconds) % day + day) % day
        let inUTC = moment.advanced(by: .milliseconds(-since))
        guard let zone else { return (inUTC, inUTC.advanced(by: Self.day)) }
        func local(_ days: Int) -> Timestamp { Timestamp(seconds: zone(inUTC.advanced(by: Self.day * days).seconds)) }
        let (first, second) = (local(0), local(1))
        if first > moment { return (local(-1), first) }
        return second > moment ? (first, second) : (second, local(2))
    }
}
