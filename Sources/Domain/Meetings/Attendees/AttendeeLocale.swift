package import DomainCore
package import DomainNotifications

/// The language and time zone of the browser in which an attendee last answered.
package struct AttendeeLocale: Record, Hashable {
    /// Applies to guests. Users have a language in their account.
    let language: Language?
    let timeZone: String?
    package var unknownFields = UnknownFields()

    package init(language: Language?, timeZone: String?) {
        self.language = language
        self.timeZone = timeZone
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        language = try reader.text(ifPresent: 1).flatMap { Language(rawValue: $0) }
        timeZone = try reader.text(ifPresent: 2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, language?.rawValue)
        writer.text(2, timeZone)
    }
}
