import DomainCore
import KVStore

/// Checks that a feed has a valid secret, and does not outlast its owner's erasure.
///
/// The owner need not have a user record: an operator account has none, and an erasure deletes it before the feed.
struct CalendarRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .calendarFeeds else { return nil }
        let feed = try item.record(CalendarFeed.self)
        let user = UserID(try item.number(at: 0))
        try item.require(CalendarFeed.key(of: user))
        if feed.secret.count != CalendarFeed.secretBytes {
            report.breach("calendar", "the feed of user \(user) has a malformed secret")
        }
        let key = Erasure.key(of: user)
        return [
            Expectation("calendar", key) { entry in
                let erasure = entry.flatMap { try? Stored<Erasure>($0, at: key.bytes).record }
                return erasure?.finishedAt == nil ? nil : "the feed of erased user \(user) should not exist"
            }
        ]
    }
}
