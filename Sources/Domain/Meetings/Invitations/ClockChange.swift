import DomainCalendar
import DomainCore

/// A change of a time zone's UTC offset. Offsets are in seconds east of UTC.
struct ClockChange: Hashable {
    /// The first instant with the new offset.
    let at: Instant
    let offsetBefore: Int
    let offsetAfter: Int

    /// What the clock would show at that instant if it were not changed.
    var onset: LocalDateTime { LocalDateTime(minutesSince1970: (Int(at.milliseconds / 1_000) + offsetBefore) / 60) }
}

extension NamedTimeZone {
    /// Two changes that cancel each other are missed if they are closer than this.
    private static let probeSeconds = 6 * Int.secondsPerDay

    /// Returns the changes in a range of years, in order.
    func clockChanges(in years: ClosedRange<Int>) -> [ClockChange] {
        var changes: [ClockChange] = []
        var time = Self.seconds(atStartOf: years.lowerBound)
        let end = Self.seconds(atStartOf: years.upperBound + 1)
        var current = offset(atSecond: time)
        while time < end {
            var next = min(time + Self.probeSeconds, end)
            if offset(atSecond: next) != current {
                while next - time > 1 {
                    let middle = (time + next) / 2
                    if offset(atSecond: middle) == current { time = middle } else { next = middle }
                }
                let after = offset(atSecond: next)
                changes.append(ClockChange(at: Self.instant(next), offsetBefore: current, offsetAfter: after))
                current = after
            }
            time = next
        }
        return changes
    }

    /// Returns whether the clock shows the local time of an instant twice.
    func isRepeated(_ instant: Instant) -> Bool {
        let second = Int(instant.milliseconds / 1_000)
        let own = offset(atSecond: second)
        return [-Int.secondsPerDay, .secondsPerDay].map { offset(atSecond: second + $0) }.contains { other in
            other != own && offset(atSecond: second + own - other) == other
        }
    }

    private func offset(atSecond second: Int) -> Int { offsetSeconds(at: Self.instant(second)) }

    private static func instant(_ second: Int) -> Instant { Instant(milliseconds: UInt64(max(0, second)) * 1_000) }

    private static func seconds(atStartOf year: Int) -> Int {
        (CalendarDate(year: min(max(year, 1970), 9999), month: 1, day: 1)?.daysSince1970 ?? 0) * .secondsPerDay
    }
}
