import DomainAccounts
import DomainAttachments
import DomainCore
import DomainNotifications
import KVStore

/// What the quotation in an agent's reply proves about the notification that they answered.
///
/// A reply address names only the case and the agent, and mail services may replace a `Message-ID`. The quotation is
/// therefore compared with each notification that ``SupportMail`` can have composed for the case:
///
///     site's name (in HTML) │ news │ subject │ a visible message and its files │ footer │ signature
struct QuotedNotification {
    /// Whether the quotation has only Gala's words, so that removing it loses none of the agent's.
    let isUnchanged: Bool
    /// The person for whom the agent wrote, or nil if that is uncertain. Unless this is the case's present requester,
    /// the reply becomes an internal note.
    ///
    /// A notification does not name the requester. Once a case has had several, only a quoted request identifies one:
    /// the first, or one since the last change. Any other may be that of a correspondent who became the requester
    /// later.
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

        // A logged call begins with a `requesterRevision` of 1 instead of 0.
        var firstRevision: UInt64 = 0
        var authors: Set<SupportParty> = []
        var firstMessage: SupportMessageID?
        var oldestMatch = UInt64.max
        let messages = snapshot.all(SupportMessage.self, under: SupportKeys.messages(of: found.id, internal: false))
        for try await stored in messages {
            let message = stored.record
            firstMessage = firstMessage ?? message.id
            if message.envelope?.loggedBy != nil { firstRevision = 1 }
            if isWithoutMessage { break }
            let rest = body.reading(message.text)
            guard rest.isMatching else { continue }
            let files = try await snapshot.attachments(message.attachments)
            let links = files.flatMap { [[$0.name], ["\(settings.siteURL)/files/\($0.id)"]] }
            guard rest.skipping(links + footer).isAtEnd else { continue }
            authors.insert(message.author)
            if message.id != firstMessage { oldestMatch = min(oldestMatch, message.position) }
        }
        isUnchanged = isWithoutMessage || !authors.isEmpty
        if found.requesterRevision == firstRevision {
            requester = found.requester
        } else if authors.count == 1, try await !Self.hasRequesterChanged(of: found, after: oldestMatch, snapshot) {
            requester = authors.first
        }
    }

    /// - Parameter position: A ``SupportMessage/position``, which is a timestamp.
    private static func hasRequesterChanged(
        of found: SupportCase,
        after position: UInt64,
        _ snapshot: Snapshot
    ) async throws -> Bool {
        // The change of a merged case is recorded in the history of its target.
        for id in [found.id, found.mergedInto].compactMap(\.self) {
            let history = try await snapshot.allRecords(SupportHistoryEntry.self, under: SupportKeys.history(of: id))
            let changes = history.filter { $0.version.rawValue > position }.flatMap(\.record.changes)
            if changes.contains(where: { $0.field == "requesterId" }) { return true }
        }
        return false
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
