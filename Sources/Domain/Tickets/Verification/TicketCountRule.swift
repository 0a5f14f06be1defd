import DomainCore
import DomainEvents

/// Checks that an event's ``TicketCounts`` equal its counted tickets. Both are in the event's bucket.
struct TicketCountRule: VerificationRule {
    private struct Counter: Hashable {
        let event: EventID
        let kind: UInt8
        var period: UInt64 = 0
    }

    private var bucket: Bucket?
    /// Each counter's value minus the tickets that it should count.
    private var differences: [Counter: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .tickets || item.table == .ticketCounts else { return nil }
        if item.bucket != bucket { finish(&report) }
        bucket = item.bucket
        if item.table == .ticketCounts {
            var reader = item.key
            var counter = Counter(event: EventID(try reader.number()), kind: try reader.byte())
            if !reader.isAtEnd { counter.period = try reader.number() }
            differences[counter, default: 0] += try item.counter()
            return []
        }
        let ticket: Ticket = try item.record()
        guard let time = ticket.countedAt, ticket.takesPlace else { return [] }
        subtract(.sold, ticket)
        subtract(.soldInPeriod, ticket, period: QuarterHour(of: time).number)
        if ticket.use != nil { subtract(.used, ticket) }
        return []
    }

    private mutating func subtract(_ count: TicketCounts.Count, _ ticket: Ticket, period: UInt64 = 0) {
        differences[Counter(event: ticket.event, kind: count.rawValue, period: period), default: 0] -= 1
    }

    mutating func finish(_ report: inout VerificationReport) {
        for event in Set(differences.filter { $0.value != 0 }.map(\.key.event)).sorted() {
            report.breach("ticket-counts", "the counters of event \(event) differ from its tickets")
        }
        differences = [:]
    }
}
