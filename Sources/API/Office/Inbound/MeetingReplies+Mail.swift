internal import DomainMeetings
internal import MailParsing

extension MeetingReplies {
    /// Returns whether a meeting has taken a mail: as a calendar's answer, or as a message to its organizers.
    func take(_ mail: ParsedMail) async throws -> Bool {
        // Gmail sends the same reply as a part and as a file, so the first is enough.
        if let calendar = mail.calendars.first, try await take(recipients: mail.recipients, calendar: calendar) {
            return true
        }
        // Only a person's own reply may give the organizers their address.
        if mail.isAutomatic { return isReply(to: mail.recipients) }
        // The quoted invitation stays, because an answer may be typed between its lines.
        let text = mail.text.isEmpty ? mail.subject : mail.text
        return try await take(
            recipients: mail.recipients,
            text: text,
            files: mail.files.map(\.name),
            from: mail.from?.address
        )
    }
}
