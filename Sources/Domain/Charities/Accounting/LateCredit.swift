import DomainCalendar
import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
import DomainPayments
import DomainTickets
import KVStore

/// A card payment that the ledger may have credited on a later day than the gateway charged it.
///
/// The payment's receipt states the day of the charge. A ledger entry cannot be backdated, so the books move the income
/// to that day with an accrual and its reversal.
struct LateCredit {
    private let kind: BookLine.Kind
    private let transfer: TransferID
    private let subject: UInt64
    private let event: EventID
    private let money: Money
    private let chargedAt: Instant

    /// Returns the gifts that were charged in another quarter of an hour than `now`. All time zones are offset by whole
    /// quarters of an hour, so this rules out most gifts without a read.
    static func candidates(among changes: [DonationChange], at now: Instant) -> [Self] {
        let quarter: UInt64 = 15 * 60_000
        return changes.flatMap { change -> [Self] in
            let donation = change.donation
            guard change.isSettlement, donation.payment != nil, let time = donation.charged ?? donation.made,
                time.milliseconds / quarter != now.milliseconds / quarter
            else { return [] }
            return change.parts.map(\.leg).map { leg in
                let id = leg.transfer
                let money = Money(leg.amount, donation.currency)
                return Self(
                    kind: .gift,
                    transfer: id,
                    subject: id.rawValue,
                    event: leg.event,
                    money: money,
                    chargedAt: time
                )
            }
        }
    }

    static func candidates(among sales: [Reservation]) -> [Self] {
        sales.flatMap { sale in
            sale.onlinePayments.compactMap { paid -> Self? in
                guard let time = paid.charged else { return nil }
                return Self(
                    kind: .tickets,
                    transfer: paid.transfer,
                    subject: sale.id.rawValue,
                    event: sale.event,
                    money: Money(paid.amount, sale.currency),
                    chargedAt: time
                )
            }
        }
    }

    /// Returns the writes that book the candidates which were in fact credited on a later day. Idempotent.
    static func book(_ candidates: [Self], _ group: JobGroup) async throws -> JobChanges {
        guard !candidates.isEmpty else { return { _ in } }
        let snapshot = group.snapshot.remembering()
        var planned: [(organization: OrganizationID, transfer: TransferID, lines: [BookLine])] = []
        for (credit, event) in zip(candidates, try await snapshot.requiredEvents(candidates.map(\.event))) {
            let lines = try await credit.lines(in: snapshot.bookZone(of: event.organizationID), snapshot)
            if !lines.isEmpty { planned.append((event.organizationID, credit.transfer, lines)) }
        }
        let bookings = planned
        return { txn in
            for (id, transfer, lines) in bookings { try await Bookkeeper(of: id, in: txn).book(lines, as: transfer) }
        }
    }

    private func lines(in zone: NamedTimeZone, _ snapshot: Snapshot) async throws -> [BookLine] {
        let day = zone.date(at: chargedAt)
        guard day < zone.date(at: snapshot.timestamp.instant),
            let credited = try await snapshot.transfer(transfer)?.version.instant, day < zone.date(at: credited)
        else { return [] }
        var line = BookLine(kind, money, in: .online, on: day)
        line.event = event
        line.subject = subject
        line.isSale = kind == .tickets
        line.reference = "Charged on \(day)"
        return [line, line.reversed(on: zone.date(at: credited))]
    }
}
