package import DomainCore
import KVStore

package struct OrganizerMessageID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// An email from an organization to many people.
package struct OrganizerMessage: Record, Hashable {
    /// The raw values are persisted.
    package enum Audience: UInt64, Hashable, Sendable, CaseIterable {
        /// The donors who agreed to be contacted, of one event or of all. They need a gift that is not void or
        /// anonymous.
        case donors = 1
        /// The holders of valid or used tickets for the event. They need not have agreed, but can unsubscribe.
        case ticketHolders = 2

        package var name: String { self == .donors ? "donors" : "ticket-holders" }
    }

    /// The raw values are persisted.
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case sending = 1
        /// The organization's daily limit is used up. Sending resumes automatically.
        case waiting = 2
        /// All emails are in the mail queue, where they may still wait.
        case sent = 3
        /// Its author could no longer send it, or an organizer stopped it. It never resumes, and its queued emails are
        /// dropped.
        case stopped = 4

        package var name: String { "\(self)" }
    }

    package struct Draft: Hashable, Sendable {
        package static let subjectCharacters = 150
        package static let textCharacters = 10_000

        package var audience: Audience
        package var event: EventID?
        package var subject: String
        package var text: String

        package init(audience: Audience, event: EventID?, subject: String, text: String) {
            self.audience = audience
            self.event = event
            self.subject = subject
            self.text = text
        }

        @inline(never) func validate() throws {
            var errors = ValidationErrorCollector()
            errors.check("/subject", subject, characters: 1...Self.subjectCharacters)
            errors.check("/text", text, characters: 1...Self.textCharacters, lines: true)
            if audience == .ticketHolders, event == nil {
                errors.add("/eventId", "required", "must name the event whose ticket holders get the message")
            }
            try errors.finish()
        }
    }

    package let id: OrganizerMessageID
    package let organization: OrganizationID
    package let draft: Draft
    package let author: UserID
    package let createdAt: Instant
    package internal(set) var status = Status.sending
    /// The number of emails that have been queued so far.
    package internal(set) var recipients = 0
    /// When a waiting message continues.
    package internal(set) var resumesAt: Instant?
    /// The position in the list of gifts or ticket holders.
    var cursor: [UInt8]?
    package var unknownFields = UnknownFields()

    package var isOver: Bool { status == .sent || status == .stopped }

    var key: DomainKey { DonorKeys.message(id, of: organization) }

    init(_ id: OrganizerMessageID, _ draft: Draft, of organization: OrganizationID, by author: UserID, at now: Instant)
    {
        self.id = id
        self.organization = organization
        self.draft = draft
        self.author = author
        createdAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        draft = Draft(
            audience: try reader.choice(3),
            event: try reader.id(ifPresent: 4),
            subject: try reader.text(5),
            text: try reader.text(6)
        )
        author = try reader.id(7)
        createdAt = try reader.instant(8)
        status = try reader.choice(9)
        recipients = try reader.tally(10)
        resumesAt = try reader.instant(ifPresent: 11)
        cursor = try reader.bytes(ifPresent: 12)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.choice(3, draft.audience)
        writer.id(4, draft.event)
        writer.text(5, draft.subject)
        writer.text(6, draft.text)
        writer.id(7, author)
        writer.instant(8, createdAt)
        writer.choice(9, status)
        writer.tally(10, recipients)
        writer.instant(11, resumesAt)
        writer.bytes(12, cursor)
    }
}

extension Stored<OrganizerMessage> {
    /// Returns whether some of the message's emails may be unsent. One waits for up to a week for its sender's quota, and
    /// is then retried for three days.
    package func mayHaveUnsentMail(at now: Instant) -> Bool {
        record.status == .sent ? now.duration(since: version.instant) < .days(10) : record.status != .stopped
    }
}
