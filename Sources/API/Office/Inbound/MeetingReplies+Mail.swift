import DomainMeetings
import MailParsing

extension MeetingReplies {
    /// Passes an email to its meeting, as a calendar reply or a message to the organizers. Returns whether a meeting
    /// took it.
    func take(_ parsed: ParsedMail) async throws -> Bool {
        // A notification of a message must not become another message.
        if parsed.isNotification { return false }
        var mail = Mail(recipients: parsed.recipients)
        mail.sender = parsed.from?.address
        mail.subject = parsed.subject
        mail.text = parsed.text
        // Gmail sends the same reply as a part and as a file, so the first is enough.
        mail.calendar = parsed.calendars.first
        mail.files = parsed.files.map(\.name)
        mail.isAutomatic = parsed.isAutomatic
        return try await take(mail)
    }
}
