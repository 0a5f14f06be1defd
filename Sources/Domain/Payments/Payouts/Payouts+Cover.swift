package import DomainCore
package import DomainEvents
package import KVStore

/// A capability whose buyers can still claim a part of an event's sales.
package protocol SalesReserveProvider: Capability {
    /// Returns the amount that buyers could have refunded at the time of the snapshot, in minor units.
    static func refundableSales(of event: EventID, in snapshot: Snapshot) async throws -> Int64
}

/// A payout is *covered* if, with its money deducted, the event has no debt and keeps its reserves: for card fees that
/// are not known yet, for ``BankedFunds``, and for the sales that buyers can claim. The buyers' claims limit a payout
/// of gifts only if the event is cancelled. A fund's *surplus* is the amount that may still leave it.
extension Payouts {
    /// An event's payable amounts, and the cost of a cancellation. Amounts are in minor units of the event's currency.
    package struct Outlook: Hashable, Sendable {
        package let payableGifts: Int64
        /// The payable sales, which are zero until the event is over or closed, and after a cancellation.
        package let payableSales: Int64
        /// The part of the sales that buyers can still claim.
        package let refundableSales: Int64
        /// Sales whose payout is approved or paid, and that buyers get back if the event is cancelled.
        package let paidSales: Int64
        /// The event's debt after a cancellation.
        package let debtIfCancelled: Int64
        /// The part of the balance that the gateway has paid to the charity directly.
        package let banked: Int64
    }

    /// Returns an event's outlook. The caller checks permissions.
    package func outlook(of id: EventID) async throws -> Outlook {
        let snapshot = try await services.database.snapshot()
        let event = try await snapshot.requiredEvent(id)
        let gifts = try await cover(of: event, .gifts, snapshot)
        let sales = try await cover(of: event, .sales, snapshot)
        let requested = try await openPayouts(of: event.id, snapshot).filter { $0.status == .requested }
        func held(_ fund: Fund) -> Int64 { requested.filter { $0.purse == fund }.reduce(0) { $0 + $1.money.amount } }
        let spentSales = max(0, try await snapshot.salesSpentByOrganizer(of: event.id) - held(.sales))
        let paidSales = max(0, try await spentSales - snapshot.fees(of: event.id)[.sales, default: 0])
        let isOver = Self.refusal(ofSalesOf: event, at: snapshot.timestamp.instant) == nil
        return Outlook(
            payableGifts: max(0, gifts.surplus(of: .gifts)),
            payableSales: isOver ? max(0, sales.surplus(of: .sales)) : 0,
            refundableSales: sales.reserved,
            paidSales: paidSales,
            debtIfCancelled: max(0, spentSales - gifts.amount(of: .gifts) - held(.gifts)),
            banked: gifts.banked.values.reduce(0, +)
        )
    }

    /// Returns an event's balance with the reserve that applies to payouts from a fund.
    func cover(of event: Event, _ fund: Fund, _ snapshot: Snapshot) async throws -> EventBalance {
        var balance = try await EventBalance(event.id, event.currency, in: snapshot)
        balance.feeMargins = try await snapshot.feeReserves(of: event.id)
        balance.banked = try await snapshot.bankedFunds(of: event.id)
        if event.status == .cancelled {
            // All sales are owed to the buyers, including the refunds that the cancellation has not made yet.
            balance.reserved = max(
                0,
                balance.amount(of: .sales) + (try await snapshot.salesSpentByOrganizer(of: event.id))
            )
        } else if fund == .sales {
            for provider in reserveProviders {
                balance.reserved += try await provider.refundableSales(of: event.id, in: snapshot)
            }
        }
        return balance
    }

    /// Returns an event's open payouts, newest first.
    func openPayouts(of event: EventID, _ snapshot: Snapshot) async throws -> [Payout] {
        try await snapshot.allRecords(Payout.self, under: PayoutKeys.payouts(of: event)).map(\.record)
            .filter(\.status.isOpen)
    }

    /// Returns why an event's sales cannot be paid out at a time, or nil if they can. An event without dates is never
    /// over, so it must be closed first.
    static func refusal(ofSalesOf event: Event, at now: Instant) -> DomainError? {
        guard event.status != .cancelled else {
            return DomainError(
                .conflict,
                "event-cancelled",
                "The sales of a cancelled event are refunded to the buyers."
            )
        }
        guard event.status == .closed || event.details.isOver(at: now) else {
            return DomainError(.conflict, "event-not-over", "Sales can be paid out only after the event has ended.")
        }
        return nil
    }
}

extension Snapshot {
    /// Returns the fees and payouts taken from an event's sales, including open payouts, minus the debts that were
    /// repaid or written off.
    func salesSpentByOrganizer(of event: EventID) async throws -> Int64 {
        let uses: [EventFunds.Use] = [.paidOut, .fees, .debtSettled]
        return try await counters(uses.map { EventFunds.spent($0, from: .sales, of: event) }).reduce(0, +)
    }
}

extension EventBalance {
    var withoutFeeReserves: EventBalance {
        var balance = self
        balance.feeMargins = [:]
        return balance
    }

    /// Returns why a new payout exceeds the surplus.
    func refusal(ofPayoutFrom fund: Fund) -> DomainError {
        let detail =
            if debt > 0 {
                "The event has a debt, which income must repay before anything can be paid out."
            } else if surplus(of: fund) < withoutFeeReserves.surplus(of: fund) {
                "At most \(max(0, surplus(of: fund))) minor units can be paid out until recent card fees are known."
            } else if !banked.isEmpty {
                "At most \(max(0, surplus(of: fund))) minor units can be paid out: earlier income is already in the bank."
            } else if reserved > 0 {
                "At most \(max(0, surplus(of: fund))) minor units can be paid out: buyers can still get \(reserved) back."
            } else {
                DomainError.refundUnfunded.detail
            }
        return DomainError(.conflict, DomainError.refundUnfunded.code, detail)
    }
}

extension PaymentsCapability: EventObserver {
    package static func eventChanged(
        _ event: Event,
        previousStatus: Event.Status,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        guard event.status == .cancelled, previousStatus != .cancelled else { return }
        try txn.recheckPayouts(of: event.id, because: event.id, at: now)
    }
}
