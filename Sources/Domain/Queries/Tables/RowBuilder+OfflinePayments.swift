import DomainCalendar
import DomainCore
import DomainDonors
import DomainPayments
import DomainTickets
import KVStore

/// A movement of an offline payment that changes the income: the money was received, or the payment bounced.
struct OfflineIncome {
    let date: CalendarDate
    let paid: Money
    /// The refunded part. As with a card, it is shown in the row of the payment.
    let paidBack: Money
    /// The time at which staff recorded the movement, or null if that is not stored.
    let recordedAt: QueryValue

    /// The kind of a sale's row.
    var kind: BookEntry.Kind { paid.amount < 0 ? .bounce : .tickets }
}

extension OfflinePayment {
    func income(recordedAt: Instant?, voidedAt: Instant?, _ times: RecordingTimes) -> [OfflineIncome] {
        movements.filter { $0.kind != .refunded }.map { movement in
            let time =
                movement.kind == .received
                ? times.time(recordedAt, after: formerDates) : times.time(voidedAt, after: formerBounceDates)
            let paidBack = Money(movement.kind == .received ? refunded : 0, money.currency)
            return OfflineIncome(
                date: movement.date,
                paid: Money(movement.amount, money.currency),
                paidBack: paidBack,
                recordedAt: time.map(QueryValue.time) ?? .null
            )
        }
    }
}

extension OfflineSale {
    fileprivate func income(_ times: RecordingTimes) -> [OfflineIncome] {
        payment.income(recordedAt: recordedAt, voidedAt: voidedAt, times)
    }

    /// The receipt without its money, which gives the tickets of a rebooked sale their rows.
    fileprivate func emptyIncome(_ times: RecordingTimes) -> [OfflineIncome] {
        let zero = Money.zero(money.currency)
        return income(times).prefix(1).map {
            OfflineIncome(date: $0.date, paid: zero, paidBack: zero, recordedAt: $0.recordedAt)
        }
    }
}

extension Sale {
    /// Returns the income of an order that is paid offline or in parts, oldest first. Any chargebacks are shown with
    /// the latest card payment.
    ///
    /// - Parameters:
    ///   - settled: The times at which card payments were settled. Any other counts as recorded at its charge.
    ///   - rebooked: The ids of the offline payments and of the transfers whose money is in rows from the books.
    func income(
        in zone: NamedTimeZone,
        settled: [TransferID: Instant],
        rebooked: Set<UInt64>,
        _ times: RecordingTimes
    ) -> [OfflineIncome] {
        let cards = reservation.cardParts.map { part in
            let chargedBack = part == reservation.cardParts.last ? returns.chargedBack : 0
            return OfflineIncome(
                date: zone.date(at: part.charged ?? reservation.made),
                paid: Money(rebooked.contains(part.transfer.rawValue) ? 0 : part.amount, reservation.currency),
                paidBack: Money(part.refunded + chargedBack, reservation.currency),
                recordedAt: (settled[part.transfer] ?? part.charged).map(QueryValue.time) ?? .null
            )
        }
        let offline = offlinePayments.flatMap {
            rebooked.contains($0.id.rawValue) ? $0.emptyIncome(times) : $0.income(times)
        }
        return (offline + cards).sorted { $0.date < $1.date }
    }
}

/// Rows for offline payments. A movement has only a date. Its time is the start of that day in the query's zone, so
/// that it is in the same month in every zone.
extension RowBuilder {
    func refunds(
        of payment: OfflinePayment,
        id: some Identifier,
        event: (id: EventID, name: String?),
        in zone: NamedTimeZone
    ) -> [[QueryValue]] {
        (payment.status == .removed ? [] : payment.refunds).map { refund in
            row { field in
                switch field {
                case .id: QueryValue(id: id)
                case .at: .time(zone.startOfDay(refund.date))
                case .recordedAt:
                    recordingTimes.time(refund.recordedAt, after: refund.formerDates).map(QueryValue.time) ?? .null
                case .eventId: QueryValue(id: event.id)
                case .event: QueryValue(text: event.name)
                case .currency: .text(payment.money.currency.code)
                case .amount: .money(Money(refund.amount, payment.money.currency))
                case .status: .text(Refund.Status.succeeded.name)
                default: .null
                }
            }
        }
    }

    /// Returns the reader of the payments whose rows the table takes from the books, which alone have their days.
    mutating func rebookedPayments(
        of organization: OrganizationID,
        in table: QueryTable
    ) async throws -> (any RebookedPayments)? {
        if table == .sales, rebookedPayments == nil {
            rebookedPayments = try await books?.rebookedPayments(of: organization, in: snapshot)
        }
        return rebookedPayments
    }

    /// Returns the rows of the payments that have bought no tickets: their orders had lapsed, or were paid online.
    mutating func salesWithoutTickets(
        _ sales: [OfflineSale],
        events: [EventID: String],
        in table: QueryTable,
        _ zone: NamedTimeZone
    ) async throws -> [[QueryValue]] {
        let orders = try await snapshot.reservations(withIDs: sales.map { (id: $0.order, holder: $0.holder) })
        let unused = zip(sales, orders).filter { $1?.tickets.isEmpty == true || $1?.isPaidOnline == true }
        guard let organization = unused.first?.0.organization else { return [] }
        let rebooked =
            try await rebookedPayments(of: organization, in: table)?.offline(among: unused.map(\.0.id.rawValue)) ?? []
        return unused.filter { !rebooked.contains($0.0.id.rawValue) }.flatMap { sale, order in
            sale.income(recordingTimes).map { income in
                row { field in
                    switch field {
                    case .id: QueryValue(id: sale.id)
                    case .at: .time(zone.startOfDay(income.date))
                    case .recordedAt: income.recordedAt
                    case .eventId: QueryValue(id: sale.event)
                    case .event: QueryValue(text: events[sale.event])
                    case .currency: .text(sale.money.currency.code)
                    case .paid: .money(income.paid)
                    case .paidBack: .money(table == .sales ? .zero(sale.money.currency) : income.paidBack)
                    case .kind: .text(income.kind.rawValue)
                    case .price, .due: .money(.zero(sale.money.currency))
                    case .status where order?.tickets.isEmpty == true: .text(Ticket.Status.cancelled.name)
                    case .holder: QueryValue(text: order?.statedName)
                    default: .null
                    }
                }
            }
        }
    }
}
