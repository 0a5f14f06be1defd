import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// Handles the replies that attendees and their calendars email to the `ORGANIZER` address of their invitation.
///
/// That address is signed and names the attendee, so it is their credential, like the link in their invitation. The
/// sender does not matter: it is easy to forge, and often an alias of the invited address.
///
/// A calendar's answer counts only if its `ATTENDEE` is the invited person. What cannot be recorded becomes a message
/// to the organizers, with two exceptions: an answer that a later one has superseded is dropped, and an acceptance of a
/// full meeting is reported to the attendee.
package struct MeetingReplies: Sendable {
    /// The parts of a received email that ``MeetingReplies`` reads.
    package struct Mail: Sendable {
        package let recipients: [String]
        package var sender: String?
        package var subject = ""
        package var text = ""
        /// The first iCalendar part.
        package var calendar: String?
        /// The names of the attachments, which are not kept.
        package var files: [String] = []
        /// Whether a program sent the email, as with an out-of-office reply.
        package var isAutomatic = false

        package init(recipients: [String]) { self.recipients = recipients }
    }

    /// The most `VEVENT`s of one email that are recorded. Each takes two commits.
    private static let maxEvents = 20

    let meetings: Meetings
    var database: Database { meetings.services.database }

    init(_ meetings: Meetings) { self.meetings = meetings }

    package func isReply(to recipients: [String]) -> Bool { invitation(in: recipients) != nil }

    /// Records the answers in an email, and passes the rest on to the organizers. Idempotent.
    ///
    /// - Returns: False if the email needs other handling: it is not for an invitation, it is automatic and not a
    ///   calendar's reply, or its attendee has no access or has written too many messages.
    /// - Throws: ``TransactionError``, after which the email must be offered again.
    package func take(_ mail: Mail) async throws -> Bool {
        guard let (meeting, attendee) = invitation(in: mail.recipients) else { return false }
        let caller = MeetingCaller.attendee(attendee, of: meeting)
        let replies = CalendarReply.parse(mail.calendar ?? "").filter { $0.uid == CalendarEntry.uid(of: meeting) }
        if replies.isEmpty, mail.isAutomatic { return false }
        do {
            if replies.isEmpty {
                // The quoted invitation stays, because an answer may be typed between its lines.
                let text = mail.text.isEmpty ? mail.subject : mail.text
                try await addMessage([Self.remark(onFiles: mail.files), text], from: mail.sender, as: caller)
            } else {
                try await take(replies, in: mail, as: caller)
            }
            return true
        } catch is DomainError {
            return false
        }
    }

    private func take(_ replies: [CalendarReply], in mail: Mail, as caller: MeetingCaller) async throws {
        var remarks: [String] = []
        for reply in replies.prefix(Self.maxEvents) {
            if let remark = try await apply(reply, as: caller) { remarks.append("[\(remark)]") }
        }
        if replies.count > Self.maxEvents {
            remarks.append("[Not recorded: \(replies.count - Self.maxEvents) more answers in the same email.]")
        }
        remarks.append(Self.remark(onFiles: mail.files.filter { !$0.lowercased().hasSuffix(".ics") }))
        // The attendee has not chosen to give the organizers the address from which their calendar replies.
        try await addMessage(remarks + Self.notes(of: replies, in: mail), from: nil, as: caller)
    }

    /// Returns what the attendee may have typed. Outlook has the same note in the comment and in the email's text.
    private static func notes(of replies: [CalendarReply], in mail: Mail) -> [String] {
        let texts = replies.compactMap(\.comment) + (hasGeneratedText(mail) ? [] : [mail.text])
        var seen: Set<String> = []
        return texts.filter { text in seen.insert(text.filter { !$0.isWhitespace }).inserted }
    }

    /// Returns whether a calendar program wrote the email's text. Passing it on would notify the organizers twice of
    /// each answer. In doubt, the text counts as typed.
    private static func hasGeneratedText(_ mail: Mail) -> Bool {
        // Google Calendar has the note in the calendar part.
        if mail.calendar?.contains("PRODID:-//Google Inc//") == true, mail.text.contains("calendar.google.com") {
            return true
        }
        let sentence = #/.{1,100} has (?:accepted|tentatively accepted|declined) your (?:event )?invitation\.?/#
        return mail.text.wholeMatch(of: sentence) != nil
    }

    private static func remark(onFiles names: [String]) -> String {
        names.isEmpty ? "" : "[Files not delivered: \(names.prefix(20).joined(separator: ", "))]"
    }

    /// Stores the paragraphs as an ``AttendeeMessage``. Does nothing if there is neither a text nor a sender.
    private func addMessage(_ paragraphs: [String], from sender: String?, as caller: MeetingCaller) async throws {
        let text = Self.withoutTokens(paragraphs.filter { !$0.isEmpty }.joined(separator: "\n\n"))
        if text.isEmpty, sender == nil { return }
        let number = try await meetings.services.ids.mint(1)[0]
        _ = try await database.transact { txn in
            let view = try await meetings.view(as: caller, in: txn, at: txn.now())
            guard let author = view.attendee else { throw DomainError.notFound }
            var message = AttendeeMessage(number, text, from: author, at: view.now)
            message.sender = sender.flatMap { Profile.violatedRule(ofNewAddress: $0) == nil ? $0 : nil }
            try await meetings.add(message, to: view.meeting, in: txn)
        }
    }

    /// Removes quoted links and signed addresses, with which an organizer could act as the attendee.
    private static func withoutTokens(_ text: String) -> String {
        let quoted = CalendarEntry.clipped(text, to: AttendeeMessage.maxCharacters)
        return quoted.replacing(#/(?:/rsvps/|/unsubscribe/|token=)[A-Za-z0-9_-]+|[A-Za-z2-7]{42,}/#, with: "…")
    }

    private func invitation(in recipients: [String]) -> (MeetingID, AttendeeID)? {
        let signed = recipients.lazy.compactMap { meetings.tokens.numbers(CalendarEntry.replyPurpose, inAddress: $0) }
        guard let numbers = signed.first, numbers.count == 2 else { return nil }
        return (MeetingID(numbers[0]), AttendeeID(numbers[1]))
    }
}
