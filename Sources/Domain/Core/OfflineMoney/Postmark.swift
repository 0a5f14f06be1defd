/// The rules for the day on which a payment was mailed. Receipts and statements show that day. The books and Gift Aid
/// claims use the day of its arrival.
package enum Postmark {
    package static let maxDaysInPost = 31

    /// Returns the day that counts for taxes. That is the postmark if it is at most ``maxDaysInPost`` days before the
    /// arrival and not after it. Otherwise, as after a correction of the arrival, it is the arrival.
    package static func taxDay(_ postmark: CalendarDate?, receivedOn arrival: CalendarDate) -> CalendarDate {
        guard let postmark, postmark.year >= 1970 else { return arrival }
        return (0...maxDaysInPost).contains(arrival.daysSince1970 - postmark.daysSince1970) ? postmark : arrival
    }

    /// Checks a postmark that staff have entered.
    ///
    /// - Throws: `invalid`.
    package static func check(_ postmark: CalendarDate?, receivedOn arrival: CalendarDate) throws {
        guard let postmark else { return }
        guard taxDay(postmark, receivedOn: arrival) == postmark else {
            let rule = "must be the day of arrival, \(arrival), or one of the \(maxDaysInPost) days before it"
            throw DomainError.invalid("/postmarkedOn", "out-of-range", rule)
        }
    }
}
