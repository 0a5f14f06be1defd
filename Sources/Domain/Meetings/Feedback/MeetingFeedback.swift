package import DomainCalendar
package import DomainCore

/// A rating of one occurrence. It does not name its author: only their ``MeetingFeedbackLink`` leads here.
package struct MeetingFeedback: Record, Hashable {
    package let occurrence: LocalDateTime
    package var rating: Int
    package var comment: String?
    package var unknownFields = UnknownFields()

    init(on occurrence: LocalDateTime, rating: Int, comment: String?) {
        self.occurrence = occurrence
        self.rating = rating
        self.comment = comment
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        occurrence = try reader.localTime(1)
        rating = Int(clamping: try reader.number(2))
        comment = try reader.text(ifPresent: 3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.localTime(1, occurrence)
        writer.number(2, UInt64(rating))
        writer.text(3, comment)
    }
}

/// Points from an attendee to their feedback. Feedback has a number of its own, because keys made of attendee ids
/// would list it in the order of the attendees, and so reveal its authors.
struct MeetingFeedbackLink: Record {
    let occurrence: LocalDateTime
    let number: UInt64
    var unknownFields = UnknownFields()

    init(_ occurrence: LocalDateTime, number: UInt64) {
        self.occurrence = occurrence
        self.number = number
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        occurrence = try reader.localTime(1)
        number = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.localTime(1, occurrence)
        writer.number(2, number)
    }

    func key(in meeting: MeetingID) -> DomainKey { MeetingKeys.feedback(on: occurrence, of: meeting).appending(number) }
}

/// One page of a meeting's feedback, and the totals of all of it.
package struct MeetingFeedbackSummary: Sendable {
    package let count: Int64
    package let ratingSum: Int64
    package let page: Page<MeetingFeedback>

    /// The average rating in hundredths, rounded. Nil without feedback.
    package var averageHundredths: Int64? { count == 0 ? nil : (200 * ratingSum + count) / (2 * count) }
}

extension MeetingFeedbackSummary {
    /// Adds the totals of a series' parts. The page is empty.
    package init(totalOf parts: [MeetingFeedbackSummary]) {
        count = parts.reduce(0) { $0 + $1.count }
        ratingSum = parts.reduce(0) { $0 + $1.ratingSum }
        page = Page(items: [], places: [], next: nil)
    }
}
