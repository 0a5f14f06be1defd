import DomainCalendar
import DomainCore
import DomainDonors
import DomainLedger
import DomainTickets
import KVStore

/// Finds the payments for tickets whose money is in entries that have `isOfRebookedSale`.
struct RebookedPaymentReader: RebookedPayments {
    let organization: OrganizationID
    /// Nil if no month is closed, so that no payment is rebooked.
    let calendar: BookCalendar?
    let snapshot: Snapshot

    func offline(among ids: [UInt64]) async throws -> Set<UInt64> {
        calendar == nil ? [] : Set(try await bookings(ids).filter(\.isRebookedSale).map(\.subject))
    }

    /// An online payment is rebooked if its transfer followed an early closing, or if its ``LateCredit`` reached a
    /// closed month from an open day.
    func online(among payments: [OnlinePayment]) async throws -> Set<UInt64> {
        guard let calendar else { return [] }
        var rebooked: Set<UInt64> = []
        var creditedLate: [UInt64] = []
        for (payment, transfer) in zip(payments, try await snapshot.transfers(payments.map(\.transfer))) {
            let days = calendar.days(of: transfer.version)
            if days.bookedOn != days.date {
                rebooked.insert(payment.transfer.rawValue)
            } else if let charged = payment.charged, calendar.zone.date(at: charged) < days.date {
                creditedLate.append(payment.transfer.rawValue)
            }
        }
        let accruals = try await bookings(creditedLate).filter { booking in
            booking.lines.filter { $0.kind == .tickets && $0.bookedOn != $0.date }.reduce(0) { $0 + $1.money.amount }
                > 0
        }
        return rebooked.union(accruals.map(\.subject))
    }

    private func bookings(_ ids: [UInt64]) async throws -> [Booking] {
        let found: [Booking?] = try await snapshot.optionalRecords(
            at: ids.map { BookKeys.booking($0, of: organization) }
        )
        return found.compactMap(\.self)
    }
}
