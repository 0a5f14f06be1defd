/// How a modelled series repeats. Its dates are from Monday to Thursday, and a monthly one is in the second or third
/// week. A date that is moved by up to two days thus stays between two of the days on which steps happen.
enum Rhythm {
    case weekly, monthly

    private static let weekdays = ["MO", "TU", "WE", "TH"]

    /// The time of the first step: a Sunday, or the 25th of a month. The clocks go back on 26 October.
    var firstDay: WallTime { WallTime(self == .weekly ? "2025-10-12T12:00" : "2025-09-25T12:00") }

    /// An end that leaves eight dates from 14 October.
    var until: String { self == .weekly ? "20251207T000000Z" : "20260525T000000Z" }

    /// Returns the time of the steps that follow the next date.
    func stepDay(after today: WallTime) -> WallTime {
        self == .weekly ? today.adding(days: 7) : today.adding(days: 10).on(dayOfMonth: 25)
    }

    /// Returns the rule of a series that begins at `start`, without its end.
    func rule(from start: WallTime) -> String {
        self == .weekly ? "FREQ=WEEKLY" : "FREQ=MONTHLY;BYDAY=\(start.weekOfMonth)\(start.weekday)"
    }

    func slot(after slot: WallTime) -> WallTime {
        self == .weekly ? slot.adding(days: 7) : self.slot(slot.on(dayOfMonth: 1).adding(days: 31), movedLike: slot)
    }

    /// Returns the day in a slot's week or month that a series from `start` has, at the slot's time of day.
    func slot(_ slot: WallTime, movedLike start: WallTime) -> WallTime {
        let firstDay = self == .weekly ? slot.adding(days: -3) : slot.on(dayOfMonth: 7 * start.weekOfMonth - 6)
        return (0..<7).map { firstDay.adding(days: $0) }.first { $0.weekday == start.weekday } ?? slot
    }

    /// Returns the slots on a neighbouring weekday in the same week or month.
    func otherWeekdays(for slot: WallTime) -> [WallTime] {
        let shifts = [-1, 1].filter { Self.weekdays.contains(slot.adding(days: $0).weekday) }
        return shifts.map { days in
            let leavesItsWeek = self == .monthly && slot.adding(days: days).weekOfMonth != slot.weekOfMonth
            return slot.adding(days: leavesItsWeek ? -6 * days : days)
        }
    }

    /// Returns the slot in the month's other week, or nil in a weekly series.
    func otherWeek(for slot: WallTime) -> WallTime? {
        self == .weekly ? nil : slot.adding(days: slot.weekOfMonth == 2 ? 7 : -7)
    }
}
