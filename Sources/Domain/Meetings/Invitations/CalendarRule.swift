internal import DomainAccounts
internal import DomainCore

/// Checks that a feed belongs to a user and has a valid secret.
struct CalendarRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        guard item.table == .calendarFeeds else { return [] }
        let (feed, user) = (try item.record(CalendarFeed.self), UserID(try item.number(at: 0)))
        try item.require(CalendarFeed.key(of: user))
        if feed.secret.count != CalendarFeed.secretBytes {
            report.breach("calendar", "the feed of user \(user) has a malformed secret")
        }
        return [Expectation("calendar", .user(user), "the owner of a calendar feed") { (_: User) in true }]
    }
}
