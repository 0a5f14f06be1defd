package import DomainAccounts
package import DomainCore
package import KVStore

/// An email that is about to be sent. See ``NotificationProvider/mailContent(for:)``.
package struct MailContext: Sendable {
    package let notice: Notice
    package let subject: NoticeSubject
    package let facts: [NoticeArgument]
    /// Set if the email may speak of only some shares of its gift.
    package var part: MailCopy.Part?
    /// The recipient, or nil for an ``AddressMail``.
    package let user: UserID?
    package let address: String
    /// Whether staff have entered the address in place of the user's own. Nobody has proved it, so the email must have
    /// no link that changes or exports anything without a login.
    package var isRedirected = false
    package let language: Language
    package let snapshot: Snapshot
    @Boxed package var settings: NotificationSettings
    package let tokens: MailTokens
    /// For checking the recipient's site roles.
    package let siteAccess: SiteRoleUse

    /// The organization that ``NoticeArgument/init(organization:)`` names.
    package var organization: OrganizationID? { facts.organization }

    /// Returns the value of a text argument.
    package func text(_ name: String) -> String? { facts.text(name) }
}

extension [NoticeArgument] {
    /// The organization that ``NoticeArgument/init(organization:)`` names.
    package var organization: OrganizationID? { text("organizationId").flatMap { OrganizationID($0) } }

    /// Returns the value of a text argument.
    package func text(_ name: String) -> String? {
        guard case .text(let text)? = first(where: { $0.name == name })?.value else { return nil }
        return text
    }
}

/// What a capability adds to an email when it is sent. None of it is stored, so it may be secret or large.
package struct MailContent: Sendable {
    /// Values for placeholders in the template's email text.
    package var arguments: [String: String] = [:]
    /// Replaces the template's title.
    package var subject: String?
    /// The person who wrote the text. `From` names them, and the email is not marked as automatic (RFC 3834, section
    /// 5.2).
    package var author: String?
    /// A line above everything else, by which the quotation of this email is found in a reply.
    package var replyMarker: String?
    package var replyTo: String?
    /// Replaces the id that is derived from the delivery. It must be the same in every attempt.
    ///
    /// Message ids may be given with or without angle brackets. One that a header cannot hold is omitted.
    package var messageID: String?
    package var inReplyTo: String?
    /// The ids of the thread's earlier messages, oldest first.
    package var references: [String] = []
    package var calendar: MailCalendarPart?
    /// Text to append to the template's text. A line that consists only of a URL becomes a link.
    package var paragraphs: [String] = []
    package var attachments: [MailAttachment] = []
    /// Documents to render and attach.
    package var documents: [MailDocument] = []
    /// The organization whose letterhead the email gets, unless it goes to a user and its subject has a
    /// ``NoticeOrigin``. By default, the site's.
    package var organization: OrganizationID?
    package var greeting = Greeting.standard
    /// Replaces the template's label for the button. See ``Notice/action(en:de:es:fr:)``.
    package var action: String?

    var senderName: String?
    var letterhead = Letterhead(nil)
    var language = Language.english
    var siteURL: String?
    /// Small print below the signature.
    var footnotes: [String] = []

    package enum Greeting: Sendable {
        /// Has a name only at a confirmed address. Otherwise anybody could email their own words to a stranger.
        case standard
        case named(String)
        /// For a text that a person has written, with a greeting of their own.
        case omitted
    }

    package init() {}
}

/// The iCalendar object of an email (RFC 6047).
package struct MailCalendarPart: Sendable {
    /// The object's `METHOD`, such as `REQUEST`.
    let method: String
    let text: String

    package init(method: String, text: String) {
        self.method = method
        self.text = text
    }
}

extension MailContent {
    private static let maxReferences = 10

    /// The header fields other than `Message-ID`.
    var fields: [(name: String, value: String)] {
        var ids = references.compactMap(Self.bracketed)
        // The first id names the thread, and the last ones place the email in it.
        if ids.count > Self.maxReferences { ids.removeSubrange(1...ids.count - Self.maxReferences) }
        let fields = [
            ("Reply-To", replyTo.flatMap(Self.bracketed)), ("In-Reply-To", inReplyTo.flatMap(Self.bracketed)),
            ("References", ids.isEmpty ? nil : ids.joined(separator: "\r\n ")),
        ]
        return fields.compactMap { name, value in value.map { (name, $0) } }
    }

    /// Returns an address or message id in angle brackets, or nil if it could break or inject a header.
    static func bracketed(_ id: String) -> String? {
        let bare = id.first == "<" && id.last == ">" ? id.dropFirst().dropLast() : id[...]
        let isSafe = bare.utf8.allSatisfy { (33...126).contains($0) && !"<>".utf8.contains($0) }
        return isSafe && (1...900).contains(bare.utf8.count) ? "<\(bare)>" : nil
    }
}
