public import DomainCore

/// A notification template. Each capability declares its own next to the code that uses them.
///
/// A notification stores only the template's number and its arguments. It is rendered when read, in the reader's
/// language.
public struct Notice: Sendable {
    /// The stored number, which is never reused.
    public let rawValue: UInt64
    /// The name used in the API, such as `donation-receipt`.
    public let name: String
    /// The topic, by which a user can opt out.
    public let topic: Topic
    /// The template text for each language.
    let words: [Language: Translation]
    /// Other texts, by the name of the variant. See ``adding(variant:_:)``.
    var variants: [String: [Language: Translation]] = [:]
    /// The arguments that hold users' ids. See ``naming(_:_:)``.
    var people: [String: Person] = [:]
    /// The causes without a payer that it may be sent with. See ``exempt(_:)``.
    var exemptions: [MailCause] = []
    /// The label of the email's button. See ``action(en:de:es:fr:)``.
    private(set) var actions: [Language: String] = [:]
    /// Translations for text arguments that have one of a few fixed values, by argument name and value.
    private var phrases: [String: [String: [Language: String]]] = [:]
    /// Set if the notice is urgent, and useless after some time.
    private var lifetime: Lifetime?
    /// Replaces the priority of its topic.
    private var priority: MailPriority?
    /// See ``ignoringBounces()``.
    private(set) var ignoresBounces = false

    private enum Lifetime: Sendable {
        case duration(Duration)
        case untilArgument(String)
    }

    /// A title, a body, and an optional different body for email. `{name}` is a placeholder for an argument.
    package struct Translation: Sendable {
        let title: String
        package let text: String
        let mail: String?

        package init(_ title: String, _ text: String, mail: String? = nil) {
            self.title = title
            self.text = text
            self.mail = mail
        }
    }

    package init(_ rawValue: UInt64, _ name: String, _ topic: Topic, _ words: [Language: Translation]) {
        precondition(words[.english] != nil, "a notice must have English text")
        self.rawValue = rawValue
        self.name = name
        self.topic = topic
        self.words = words
    }

    /// Returns the template with an argument whose values stand for phrases, which are shown in the reader's language.
    package func translating(_ argument: String, _ values: [String: [Language: String]]) -> Notice {
        var notice = self
        notice.phrases[argument] = values
        return notice
    }

    /// Returns the template with a label for its email's button, which is the first link to this site. The label may
    /// have placeholders. A short line that ends in a colon, directly above the link, takes precedence.
    package func action(en: String, de: String, es: String, fr: String) -> Notice {
        var notice = self
        notice.actions = [.english: en, .german: de, .spanish: es, .french: fr]
        return notice
    }

    /// Returns the template marked as urgent. Its messages wake a phone. No message, not even an email, is sent after
    /// the instant in `argument`.
    package func urgent(until argument: String) -> Notice {
        var notice = self
        notice.lifetime = .untilArgument(argument)
        return notice
    }

    /// Returns the template marked as urgent. Its messages wake a phone. No message, not even an email, is sent later
    /// than `duration` after the notification.
    package func urgent(for duration: Duration) -> Notice {
        var notice = self
        notice.lifetime = .duration(duration)
        return notice
    }

    /// Returns the template marked as going to many recipients at once, unlike the others of its topic.
    package func bulk() -> Notice {
        var notice = self
        notice.priority = .bulk
        return notice
    }

    /// Returns the template marked as mailed even to an address that has bounced. It is for a link that somebody has
    /// asked for: the mailbox may work again, and a person who cannot sign in cannot clear the mark.
    package func ignoringBounces() -> Notice {
        var notice = self
        notice.ignoresBounces = true
        return notice
    }

    /// Returns the template marked as not waiting behind bulk email, unlike the others of its topic.
    func prompt() -> Notice {
        var notice = self
        notice.priority = .transactional
        return notice
    }

    var mailPriority: MailPriority {
        if let priority { return priority }
        return switch topic {
        case .account: .account
        case .receipts, .offers, .cases, .orders: .transactional
        case .events, .meetings, .reports: isUrgent ? .transactional : .bulk
        }
    }

    var isUrgent: Bool { lifetime != nil }

    /// Returns the time after which a notification of an urgent template is no longer sent.
    func expiry(of notification: Notification) -> Instant? {
        switch lifetime {
        case nil: return nil
        case .duration(let duration): return notification.createdAt.advanced(by: duration)
        case .untilArgument(let name):
            guard case .instant(let instant)? = notification.facts.first(where: { $0.name == name })?.value else {
                return nil
            }
            return instant
        }
    }

    /// Returns the phrase that an argument stands for, or nil if it is shown as it is.
    func phrase(for fact: NoticeArgument, in language: Language) -> String? {
        guard case .text(let value) = fact.value, let phrase = phrases[fact.name]?[value] else { return nil }
        return phrase[language] ?? phrase[.english]
    }

    var isPasswordReset: Bool { rawValue == Notices.passwordReset.rawValue }

    var isPhoneCode: Bool { rawValue == Notices.confirmPhone.rawValue }

    /// Returns the text for a language, falling back to English.
    func words(in language: Language) -> Translation {
        guard let words = words[language] ?? words[.english] else { preconditionFailure("a notice has no text") }
        return words
    }
}

/// A category of notifications. Users choose the channels for each topic.
public enum Topic: UInt64, Hashable, Sendable, CaseIterable {
    /// Sign-in and account security, incidents, and the end of a role. A new manager or owner belongs to ``events``.
    case account = 1
    /// Payments and purchases.
    case receipts = 2
    /// News about events and organizations, including members and webhooks.
    case events = 3
    /// Offers that expire soon.
    case offers = 4
    case meetings = 5
    /// Support cases.
    case cases = 6
    case reports = 7
    /// Orders for field helpers.
    case orders = 8

    /// The name used in the API.
    public var name: String { "\(self)" }

    /// Whether users cannot turn off email for the whole topic. They can still stop one sender: see ``SenderOptOut``.
    public var isAlwaysMailed: Bool { self == .account || self == .receipts }
}

/// A channel through which notifications are delivered.
public enum Channel: UInt64, Hashable, Sendable, CaseIterable {
    /// The user's notification list.
    case inbox = 1
    case email = 2
    /// A text message to a phone.
    case sms = 3
    /// A push message to an app or a browser.
    case push = 4
    /// An HTTP request to an organization's server.
    case webhook = 5

    /// The name used in the API.
    public var name: String { "\(self)" }

    /// The channels that a user can choose.
    public static let ofUsers: [Channel] = [.inbox, .email, .sms, .push]
}

/// A language that notifications are available in.
public enum Language: String, Hashable, Sendable, CaseIterable {
    case english = "en"
    case german = "de"
    case spanish = "es"
    case french = "fr"
}

/// The entity that a notification refers to.
public struct NoticeSubject: Hashable, Sendable {
    /// The entity type as named in the API, such as `donation`.
    public let type: String
    public let id: UInt64

    public init(_ type: String, _ id: UInt64) {
        self.type = type
        self.id = id
    }
}

/// A named argument of a notification template.
public struct NoticeArgument: Record, Hashable {
    /// The name of the placeholder.
    public let name: String
    public let value: Value
    public var unknownFields = UnknownFields()

    /// The value of a template argument.
    public enum Value: Hashable, Sendable {
        /// User-supplied text.
        case text(String)
        case money(Money)
        case instant(Instant)
        /// The amount donated to one cause. Several arguments with the same name render as a list.
        case share(of: String, Money)
    }

    package init(_ name: String, _ value: Value) {
        self.name = name
        self.value = value
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        let text = try reader.text(ifPresent: 2)
        let money = try reader.money(ifPresent: 3)
        let instant = try reader.instant(ifPresent: 4)
        switch (text, money, instant) {
        case (let text?, let money?, nil): value = .share(of: text, money)
        case (let text?, nil, nil): value = .text(text)
        case (nil, let money?, nil): value = .money(money)
        case (nil, nil, let instant?): value = .instant(instant)
        default: throw RecordError("a notice argument has an unknown value type")
        }
    }

    public func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        switch value {
        case .text(let text): writer.text(2, text)
        case .money(let money): writer.money(3, money)
        case .instant(let instant): writer.instant(4, instant)
        case .share(let name, let money):
            writer.text(2, name)
            writer.money(3, money)
        }
    }
}

extension NoticeArgument {
    /// An argument that is not shown. It identifies the organization, so that the email's content can be read when the
    /// email is sent.
    package init(organization id: OrganizationID) { self.init("organizationId", .text(id.description)) }
}
