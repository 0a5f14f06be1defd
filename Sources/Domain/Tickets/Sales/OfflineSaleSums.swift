package import DomainCore
package import DomainEvents
import DomainPayments
package import KVStore

/// What an event's tickets have brought in, after refunds, chargebacks and returns.
package struct TicketIncome: Hashable, Sendable {
    /// The income by card and from wallets.
    package let online: Money
    package let offline: Money

    package var total: Money { Money(online.amount &+ offline.amount, online.currency) }
}

/// Counts an event's offline ticket money, in total and by day. Each payment, refund or bounce counts on its own day.
///
/// The counters include the sales with ``OfflineSale/isCounted``. A migration has marked those stored below level 5.
enum OfflineSaleSums {
    /// Returns the key of an event's counter.
    ///
    /// - Parameter day: The day, or nil for the total.
    static func key(of event: EventID, on day: CalendarDate? = nil) -> DomainKey {
        Table.offlineSaleSums.rows(ownedBy: event).appending(day.map { UInt64($0.daysSince1970 + 1) } ?? 0)
    }
}

extension OfflineSale {
    fileprivate var counts: [(key: DomainKey, amount: Int64)] {
        (isCounted ? payment.movements : []).flatMap { movement in
            [nil, movement.date].map { (key: OfflineSaleSums.key(of: event, on: $0), amount: movement.amount) }
        }
    }
}

extension Transaction {
    func saveAndCount(_ sale: OfflineSale, replacing old: OfflineSale?) async throws(TransactionError) {
        var sale = sale
        sale.isCounted = true
        try await save(sale, replacing: old)
        for (key, amount) in old?.counts ?? [] { try add(-amount, to: key.bytes) }
        for (key, amount) in sale.counts { try add(amount, to: key.bytes) }
    }
}

extension Snapshot {
    /// Returns the ticket income of each event, in order.
    package func ticketIncome(of events: [Event]) async throws -> [TicketIncome] {
        let offlineKeys = events.map { OfflineSaleSums.key(of: $0.id) }
        expect(offlineKeys)
        let online = try await ticketMoney(of: events)
        let offline = try await counters(offlineKeys)
        return zip(events, offline).map { event, offline in
            TicketIncome(online: online[event.id] ?? .zero(event.currency), offline: Money(offline, event.currency))
        }
    }

    /// Returns an event's offline ticket money by day, in minor units.
    package func offlineTicketMoneyByDay(of event: Event) async throws -> [CalendarDate: Int64] {
        var days: [CalendarDate: Int64] = [:]
        for try await item in allEntries(under: Table.offlineSaleSums.rows(ownedBy: event.id)) {
            let row = try ScannedEntry(item)
            let day = Int(try row.number(at: 8))
            if day > 0 { days[CalendarDate(daysSince1970: day - 1)] = try row.counter() }
        }
        return days
    }
}

/// Checks that the counters equal the sales that they include.
struct OfflineSaleSumRule: GlobalVerificationRule {
    private var differences: [[UInt8]: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if item.table == .offlineSaleSums {
            differences[item.keyBytes, default: 0] += try item.counter()
            return []
        }
        guard item.table == .offlineSales else { return nil }
        for (key, amount) in try item.record(OfflineSale.self).counts { differences[key.bytes, default: 0] -= amount }
        return []
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        differences.merge(later.differences, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        for difference in differences.values.sorted() where difference != 0 {
            report.breach("offline-sale", "a sum of offline sales differs by \(difference) from its sales")
        }
    }
}
