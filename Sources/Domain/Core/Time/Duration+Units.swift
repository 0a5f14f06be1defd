extension Duration {
    package static func minutes(_ minutes: some BinaryInteger) -> Duration { .seconds(Int64(minutes) * 60) }

    package static func hours(_ hours: some BinaryInteger) -> Duration { .seconds(Int64(hours) * 3_600) }

    /// Returns a number of periods of 24 hours. A day of a local calendar can be longer or shorter.
    package static func days(_ days: some BinaryInteger) -> Duration { .seconds(Int64(days) * .secondsPerDay) }
}

extension BinaryInteger {
    @inlinable package static var secondsPerDay: Self { 86_400 }

    @inlinable package static var millisecondsPerDay: Self { 86_400_000 }
}

extension Instant {
    /// The date of this instant in UTC.
    package var utcDay: CalendarDate { CalendarDate(daysSince1970: Int(milliseconds / .millisecondsPerDay)) }
}

extension CalendarDate {
    /// The start of this date in UTC. The date must not be before 1970.
    package var utcMidnight: Instant { Instant(milliseconds: UInt64(daysSince1970) * .millisecondsPerDay) }
}
