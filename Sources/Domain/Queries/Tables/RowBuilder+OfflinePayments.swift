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
    func income(recordedAt: Instant?, voidedAt: Instant?) -> [OfflineIncome] {
        movements.filter { $0.kind != .refunded }.map { movement in
            let paidBack = Money(movement.kind == .received ? refunded : 0, money.currency)
            return OfflineIncome(
                date: movement.date,
                paid: Money(movement.amount, money.currency),
                paidBack: paidBack,
                recordedAt: (movement.kind == .received ? recordedAt : voidedAt).map(QueryValue.time) ?? .null
            )
        }
    }
}

extension OfflineSale {
    fileprivate var income: [OfflineIncome] { payment.income(recordedAt: recordedAt, voidedAt: voidedAt) }
}

extension Sale {
    /// Returns the income of an order that is paid offline or in parts, oldest first. Any chargebacks are shown with
    /// the latest card payment.
    ///
    /// - Parameter settled: The times at which card payments were settled. Any other counts as recorded at its charge.
    func income(in zone: NamedTimeZone, settled: [TransferID: Instant]) -> [OfflineIncome] {
        let cards = reservation.cardParts.map { part in
            let chargedBack = part == reservation.cardParts.last ? returns.chargedBack : 0
            return OfflineIncome(
                date: zone.date(at: part.charged ?? reservation.made),
                paid: Money(part.amount, reservation.currency),
                paidBack: Money(part.refunded + chargedBack, reservation.currency),
                recordedAt: (settled[part.transfer] ?? part.charged).map(QueryValue.time) ?? .null
            )
        }
        return (offlinePayments.flatMap(\.income) + cards).sorted { $0.date < $1.date }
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
                case .recordedAt: .time(refund.recordedAt)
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

    /// Returns the rows of the payments that have bought no tickets: their orders had lapsed, or were paid online.
    func salesWithoutTickets(
        _ sales: [OfflineSale],
        events: [EventID: String],
        in table: QueryTable,
        _ zone: NamedTimeZone
    ) async throws -> [[QueryValue]] {
        let orders = try await snapshot.reservations(withIDs: sales.map { (id: $0.order, holder: $0.holder) })
        let unused = zip(sales, orders).filter { $1?.tickets.isEmpty == true || $1?.isPaidOnline == true }
        return unused.flatMap { sale, order in
            sale.income.map { income in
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
