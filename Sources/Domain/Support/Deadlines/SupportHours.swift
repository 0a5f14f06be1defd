package import DomainCalendar
package import DomainConfiguration
package import DomainCore

/// The weekly working hours within which response targets count.
package struct SupportHours: Hashable, Sendable {
    package let zone: NamedTimeZone
    /// As configured, such as `MO-FR`.
    package let daysText: String
    private let days: Set<DayOfWeek>
    /// Minutes of the local day. The upper bound may be 1,440.
    private let minutes: Range<Int>

    /// Bounds the search for a due time, which hours of a minute a week would put centuries ahead.
    private static let horizonDays = 3_660

    package static let standard = SupportHours(
        zone: .utc,
        daysText: "MO-FR",
        days: Set(DayOfWeek.allCases.prefix(5)),
        minutes: 540..<1_020
    )

    /// Returns the working time from `start` to `end`, in milliseconds.
    package func workingTime(from start: Instant, to end: Instant) -> UInt64 {
        var total: UInt64 = 0
        for period in periods(from: start) {
            if period.lowerBound >= end { break }
            total += min(period.upperBound, end).milliseconds - period.lowerBound.milliseconds
        }
        return total
    }

    /// Returns the earliest instant at which `milliseconds` of working time have passed since `start`.
    package func instant(after milliseconds: UInt64, from start: Instant) -> Instant {
        if milliseconds == 0 { return start }
        var left = milliseconds
        for period in periods(from: start) {
            let length = period.upperBound.milliseconds - period.lowerBound.milliseconds
            if left <= length { return Instant(milliseconds: period.lowerBound.milliseconds + left) }
            left -= length
        }
        return start.advanced(by: .days(Self.horizonDays))
    }

    /// The working periods from `start` on, in order.
    private func periods(from start: Instant) -> some Sequence<Range<Instant>> {
        let first = zone.date(at: start)
        return (0..<Self.horizonDays).lazy.compactMap { offset -> Range<Instant>? in
            let date = first.adding(days: offset)
            guard days.contains(date.dayOfWeek) else { return nil }
            let midnight = LocalDateTime(date)
            let opens = max(start, zone.instant(of: midnight.adding(minutes: minutes.lowerBound)))
            let closes = zone.instant(of: midnight.adding(minutes: minutes.upperBound))
            return opens < closes ? opens..<closes : nil
        }
    }
}

extension SupportHours {
    /// Decodes the setting. Omitted members keep their defaults.
    package init?(_ value: SettingValue) {
        let defaults = Self.standard.encoded
        let text = { (name: String) in (value[name] ?? defaults[name])?.text }
        guard let names = value.names, names.allSatisfy({ defaults[$0] != nil }),
            let zone = text("timeZone").flatMap({ NamedTimeZone($0) }),
            let daysText = text("days")?.uppercased().filter({ $0 != " " }), let days = Self.days(in: daysText),
            let from = text("from").flatMap(Self.minute(in:)), let to = text("to").flatMap(Self.minute(in:)), from < to
        else { return nil }
        self.init(zone: zone, daysText: daysText, days: days, minutes: from..<to)
    }

    package var encoded: SettingValue {
        [
            "timeZone": .text(zone.name), "days": .text(daysText), "from": .text(Self.text(minutes.lowerBound)),
            "to": .text(Self.text(minutes.upperBound)),
        ]
    }

    /// Parses days and ranges of days, such as `MO-WE,SA`. A range may wrap around the week, as `SU-TH` does.
    private static func days(in text: String) -> Set<DayOfWeek>? {
        guard text.utf8.count <= 64 else { return nil }
        let week = Array(DayOfWeek.allCases)
        var days: Set<DayOfWeek> = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let codes = part.split(separator: "-", omittingEmptySubsequences: false)
            let ends = codes.compactMap { code in week.firstIndex { $0.code == code } }
            guard codes.count <= 2, ends.count == codes.count, let first = ends.first, let last = ends.last else {
                return nil
            }
            for offset in 0...(last - first + 7) % 7 { days.insert(week[(first + offset) % 7]) }
        }
        return days
    }

    private static func minute(in text: String) -> Int? {
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[0].count <= 2, parts[1].count == 2,
            parts.joined().allSatisfy(\.isNumber), let hour = Int(parts[0]), let minute = Int(parts[1]), minute < 60
        else { return nil }
        return hour * 60 + minute <= 1_440 ? hour * 60 + minute : nil
    }

    private static func text(_ minute: Int) -> String {
        "\(Digits.text(minute / 60, 2)):\(Digits.text(minute % 60, 2))"
    }
}
