import DomainCalendar
import DomainCore
import KVStore

/// A rendered notification.
public struct NoticeText: Hashable, Sendable {
    /// A one-line title.
    public let title: String
    /// The body text.
    public let text: String
    /// The body text for email.
    public internal(set) var mailText: String
    /// The label of the email's button.
    let action: String?

    /// Renders a notice.
    ///
    /// - Parameters:
    ///   - names: The names of the template's people, by argument.
    ///   - links: Arguments that appear only in the email and are not stored.
    ///   - amount: Formats an amount. The default suits API clients and text messages, whose alphabet lacks most symbols.
    init(
        _ notice: Notice,
        _ facts: [NoticeArgument],
        in language: Language,
        zone: NamedTimeZone = .utc,
        names: [String: String] = [:],
        links: [String: String] = [:],
        amount: (Money, Language) -> String = { $0.text(in: $1) }
    ) {
        let words = notice.words(in: language, for: facts)
        var values: [String: String] = [:]
        for fact in facts {
            let person = notice.people[fact.name].map {
                DirectionalText.isolated(names[fact.name] ?? $0.placeholder(in: language))
            }
            let text = person ?? notice.phrase(for: fact, in: language) ?? Self.text(fact.value, language, zone, amount)
            values[fact.name] = values[fact.name].map { $0 + "\n" + text } ?? text
        }
        title = Self.fill(words.title, values)
        text = Self.fill(words.text, values)
        values.merge(links) { $1 }
        mailText = Self.fill(words.mail ?? words.text, values)
        action = notice.actions[language].map { Self.fill($0, values) }
    }

    /// Replaces `{name}` placeholders in one pass, so that braces in a value are never expanded.
    private static func fill(_ pattern: String, _ values: [String: String]) -> String {
        var text = ""
        var rest = pattern[...]
        while let open = rest.firstIndex(of: "{"), let close = rest[open...].firstIndex(of: "}") {
            text += rest[..<open]
            text += values[String(rest[rest.index(after: open)..<close])] ?? ""
            rest = rest[rest.index(after: close)...]
        }
        return text + rest
    }

    private static func text(
        _ value: NoticeArgument.Value,
        _ language: Language,
        _ zone: NamedTimeZone,
        _ amount: (Money, Language) -> String
    ) -> String {
        switch value {
        case .text(let text): DirectionalText.isolated(text)
        case .money(let money): amount(money, language)
        case .instant(let instant): language.text(of: instant, in: zone)
        case .share(let name, let money): "\(amount(money, language)): \(DirectionalText.isolated(name))"
        }
    }
}

extension TemplateCatalog {
    /// Renders a notification for the inbox or a phone. It reads only if the text shows a person or a time.
    func text(
        of notification: Notification,
        _ notice: Notice,
        in language: Language,
        _ snapshot: Snapshot
    ) async throws -> NoticeText {
        let facts = notification.facts
        let subject = notification.subject
        let words = notice.words(in: language, for: facts)
        let showsTime = facts.contains { fact in
            guard case .instant = fact.value else { return false }
            return (words.title + words.text).contains("{\(fact.name)}")
        }
        let zone = showsTime ? try await sender(of: subject, for: notification.user, snapshot).zone : .utc
        let names = try await notice.names(in: facts, about: subject, snapshot)
        return NoticeText(notice, facts, in: language, zone: zone, names: names)
    }
}

extension Instant {
    /// The time in RFC 5322 format: `Sun, 01 Mar 2026 12:00:00 +0000`.
    var mailText: String {
        let date = CalendarDate(daysSince1970: Int(milliseconds / .millisecondsPerDay))
        let weekday = DateFormat.english.shortWeekday(of: date)
        let month = date.monthName.prefix(3)
        let time = description.dropFirst(11).prefix(8)
        return "\(weekday), \(Digits.text(date.day, 2)) \(month) \(Digits.text(date.year, 4)) \(time) +0000"
    }
}
