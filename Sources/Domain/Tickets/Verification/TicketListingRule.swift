import DomainCore
import KVStore

/// Checks that each ticket is pending or is listed with its holder and its name, and that pending listings are counted.
/// All these rows are in the event's bucket, where the tickets come first.
struct TicketListingRule: GlobalVerificationRule {
    private var bucket: Bucket?
    /// The tickets of the current bucket for which neither a listing nor a pending listing was seen yet.
    private var unmatched: [TicketID: (holder: UserID, name: String?)] = [:]
    /// Each event's counter minus its pending listings.
    private var differences: [EventID: Int64] = [:]
    private var missing = 0
    private var firstMissing: TicketID?

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if item.bucket != bucket { finish(&report) }
        bucket = item.bucket
        switch item.table {
        case .tickets:
            let ticket: Ticket = try item.record()
            unmatched[ticket.id] = (ticket.holder, ticket.attendee?.name)
        case .ticketListings:
            let listing: TicketListing = try item.record()
            // A listing may have a name that its ticket lacks, because an erasure removes the name from the ticket
            // first.
            guard let ticket = unmatched[listing.date.ticket], ticket.holder == listing.holder,
                ticket.name == nil || ticket.name == listing.names.attendee
            else { break }
            unmatched[listing.date.ticket] = nil
        case .pendingListings:
            let pending: PendingListing = try item.record()
            for id in pending.tickets where unmatched[id]?.holder == pending.holder { unmatched[id] = nil }
            differences[pending.event, default: 0] -= 1
        case .pendingListingCounts: differences[EventID(try item.number(at: 0)), default: 0] += try item.counter()
        default: return nil
        }
        return []
    }

    mutating func finish(_ report: inout VerificationReport) {
        for event in differences.filter({ $0.value != 0 }).keys.sorted() {
            report.breach("ticket-listing", "the counter of event \(event) differs from its pending listings")
        }
        missing += unmatched.count
        firstMissing = firstMissing ?? unmatched.keys.min()
        unmatched = [:]
        differences = [:]
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        missing += later.missing
        firstMissing = firstMissing ?? later.firstMissing
    }

    func conclude(_ report: inout VerificationReport) {
        guard let firstMissing else { return }
        report.breach(
            "ticket-listing",
            "\(missing) tickets are neither listed nor pending, the first is \(firstMissing)"
        )
    }
}
