import APIPageFramework
import APIRequestHandling
package import APISiteServices

/// A cause's progress towards its goal, drawn as a cord of twenty lamps.
package struct CauseProgress: Sendable {
    /// The lit percentage of the cord, rounded down to whole lamps. The first gift lights one, or all of them if the
    /// cause has no goal.
    let lit: Int
    /// For example `$12,480`.
    let raised: String
    /// For example `$18,000`; nil if there is no goal.
    let goal: String?
    let isReached: Bool
    /// The part of ``raised`` that was given offline; nil if there is none.
    let offline: String?

    /// The two parts of ``raised`` on the screen of a paddle raise: unpaid promises and gifts. Both are nil if no
    /// promise is open.
    let promised: String?
    let received: String?

    package init(_ event: Event, _ totals: Causes.Totals?, promised open: Int64 = 0) {
        let given = max(0, totals?.combined.amount ?? 0)
        let amount = Int64(clamping: Int128(given) + Int128(open))
        promised = open > 0 ? MoneyText.short(Money(open, event.currency)) : nil
        received = open > 0 ? MoneyText.short(Money(given, event.currency)) : nil
        offline = totals.flatMap { $0.offline.amount > 0 ? MoneyText.short($0.offline) : nil }
        raised = MoneyText.short(Money(amount, event.currency))
        goal = event.details.goal.map { MoneyText.short(Money($0, event.currency)) }
        guard let target = event.details.goal, target > 0 else {
            lit = amount > 0 ? 100 : 0
            isReached = false
            return
        }
        isReached = amount >= target
        lit = isReached ? 100 : max(amount > 0 ? 1 : 0, Int(Double(amount) / Double(target) * 20)) * 5
    }
}

/// A cause in a list, for the template `cause-card`.
package struct CauseCard: Sendable {
    let address: String
    let picture: String
    let name: String
    let about: String?
    let progress: CauseProgress
    let isClosed: Bool

    package init(_ event: Event, _ totals: Causes.Totals?) {
        address = "/causes/\(event.id)"
        picture = EventCover(event).small
        name = event.details.name
        about = event.details.description.map { $0.beginning(100) }
        progress = CauseProgress(event, totals)
        isClosed = event.status != .open
    }
}

/// A dated event in a list, for the template `agenda-row`.
package struct AgendaRow: Sendable {
    let address: String
    let name: String
    let about: String?
    let weekday: String
    let day: Int
    let month: String
    let time: String
    let place: String?
    /// A label such as `Over`; nil if the event is open and upcoming.
    let state: String?

    package init(_ event: Event, _ start: Instant, now: Instant) {
        address = "/events/\(event.id)"
        name = event.details.name
        about = event.details.description.map { $0.beginning(100) }
        let parts = TimeText.parts(start, in: event.details.timeZone)
        weekday = parts.shortWeekday
        day = parts.date.day
        month = parts.shortMonth
        time = parts.time
        place = event.details.location?.beginning(60)
        state =
            switch event.status {
            case .cancelled: tr("Cancelled")
            case .closed: tr("Closed")
            case .open: event.details.isOver(at: now) ? tr("Over") : start <= now ? tr("On now") : nil
            }
    }
}

extension String {
    /// Returns the first line, truncated at a word boundary if it is longer than `length` characters.
    func beginning(_ length: Int) -> String {
        let line = split(separator: "\n").first.map { String($0) } ?? ""
        guard line.count > length else { return line }
        let part = line.prefix(length)
        let end = part.lastIndex(where: \.isWhitespace) ?? part.endIndex
        return part[..<end] + "…"
    }

    /// The non-empty paragraphs, split at blank lines.
    package var paragraphs: [String] {
        split(separator: "\n\n").map { String($0).trimmed }.filter { !$0.isEmpty }
    }
}
