internal import DomainAccounts
internal import DomainAttachments
internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// What the quotation in an agent's reply proves about the notification that they answered.
///
/// A reply address names only the case and the agent, and mail services may replace a `Message-ID`. The quotation is
/// therefore compared with each notification that ``SupportMail`` can have composed for the case:
///
///     site's name (in HTML) │ news │ subject │ a visible message and its files │ footer │ signature
struct QuotedNotification {
    /// Whether the quotation has only Gala's words, so that removing it loses none of the agent's.
    let isUnchanged: Bool
    /// The person for whom the agent wrote, or nil if that is uncertain.
    ///
    /// A notification does not name the requester. Once a case has had several, only a quoted request identifies one.
    private(set) var requester: SupportParty?

    /// - Parameter found: The case of the reply address, even if it has been merged since.
    init(
        _ quotation: String,
        about found: SupportCase,
        _ settings: NotificationSettings,
        _ snapshot: Snapshot
    ) async throws {
        let site = try await snapshot.site()
        let letterhead = Letterhead(site.owner, on: site)
        let header = [[letterhead.heading ?? settings.sender.name], SupportNotices.openings, [found.subject]]
        let footer = Self.footer(of: found, letterhead, settings)
        let body = QuotationCursor(quotation).skipping(header)
        let isWithoutMessage = body.skipping(footer).isAtEnd

        // A logged call begins at the first revision.
        var firstRevision: UInt64 = 0
        var authors: Set<SupportParty> = []
        let messages = snapshot.all(SupportMessage.self, under: SupportKeys.messages(of: found.id, internal: false))
        for try await stored in messages {
            let message = stored.record
            if message.envelope?.loggedBy != nil { firstRevision = 1 }
            if isWithoutMessage { break }
            let rest = body.reading(message.text)
            guard rest.isMatching else { continue }
            let files = try await snapshot.attachments(message.attachments)
            let links = files.flatMap { [[$0.name], ["\(settings.siteURL)/files/\($0.id)"]] }
            if rest.skipping(links + footer).isAtEnd { authors.insert(message.author) }
        }
        isUnchanged = isWithoutMessage || !authors.isEmpty
        if found.requesterRevision == firstRevision {
            requester = found.requester
        } else if authors.count == 1 {
            requester = authors.first
        }
    }

    /// Returns the parts below the message, in each language.
    private static func footer(
        of found: SupportCase,
        _ letterhead: Letterhead,
        _ settings: NotificationSettings
    ) -> [[String]] {
        let phrases = Language.allCases.map(SupportPhrases.init)
        return [
            phrases.map(\.caseLink),
            ["\(settings.siteURL)/support/cases/\(found.id)"],
            phrases.map(\.answerHint),
            Language.allCases.map { (letterhead.heading ?? "") + letterhead.lines(in: $0).joined() },
        ]
    }
}
