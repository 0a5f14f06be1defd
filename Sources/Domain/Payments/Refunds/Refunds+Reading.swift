public import DomainCore
import DomainEvents
import KVStore

/// Queries for refunds and event balances. An event's *organizers* are the managers and owners of its organization, or
/// the owner of a personal event.
extension Refunds {
    /// A refund as visible to one user.
    public struct Seen: Hashable, Sendable {
        public let refund: Refund
        /// The part of the amount that the user may see. An organizer sees only their own events' shares.
        public let money: Money

        /// Creates a view of a refund. By default the full amount is visible, as it is to the payer.
        public init(_ refund: Refund, money: Money? = nil) {
            self.refund = refund
            self.money = money ?? refund.money
        }
    }

    /// Returns a refund to its payer, to an organizer of an event that funds it or, for an associate's order, to a
    /// manager of the order's organization.
    ///
    /// - Parameter isPrivileged: Whether the caller may see all refunds.
    /// - Throws: ``DomainError`` `not-found`, also if the user may not see the refund; or ``TransactionError``.
    public func refund(_ id: RefundID, for user: UserID, isPrivileged: Bool) async throws -> Seen {
        let snapshot = try await services.database.snapshot()
        guard let refund = try await find(id, in: snapshot) else { throw DomainError.notFound }
        if isPrivileged || refund.payer == user { return Seen(refund) }
        if let seller = payments.seller(of: refund.purpose),
            try await seller.isManaged(refund.purpose, by: user, in: snapshot)
        {
            return Seen(refund)
        }
        var amount: Int64 = 0
        for share in refund.shares {
            guard let id = share.event,
                let event = try await snapshot.event(id),
                try await organizers.mayOrganize(user, event, in: snapshot)
            else { continue }
            amount += share.amount
        }
        guard amount > 0 else { throw DomainError.notFound }
        return Seen(refund, money: Money(amount, refund.money.currency))
    }

    /// Returns an event's refunds, newest first.
    ///
    /// - Throws: ``DomainError``: `not-found`, or `forbidden` if the user is not an organizer; or ``TransactionError``.
    public func refunds(
        of event: EventID,
        for user: UserID,
        isPrivileged: Bool,
        _ page: PageRequest
    ) async throws -> Page<Seen> {
        let snapshot = try await services.database.snapshot()
        let event = try await organized(event, by: user, isPrivileged, in: snapshot)
        return try await snapshot.page(Refund.byEvent, under: RefundKeys.refunds(of: event.id), page).map { stored in
            let refund = stored.record
            let amount = refund.shares.filter { $0.event == event.id }.reduce(0) { $0 + $1.amount }
            return Seen(refund, money: Money(amount, refund.money.currency))
        }
    }

    /// An event's balances and outflows.
    public struct Balance: Hashable, Sendable {
        public let currency: Currency
        /// The donations fund.
        public let gifts: Funds
        /// The sales fund.
        public let sales: Funds
        /// The number of refunds awaiting the gateway's decision.
        public let openRefunds: Int64
        /// The event's debt: the combined deficit of its two funds.
        package let debt: Int64
    }

    /// The figures of one of an event's funds, in minor units.
    public struct Funds: Hashable, Sendable {
        /// The total settled income, before refunds, chargebacks, fees and payouts.
        public var received: Int64 { available - overdrawn + refunded + disputed + paidOut + fees - debtSettled }
        /// The amount refunded, including pending refunds.
        public let refunded: Int64
        /// The amount charged back by banks.
        public let disputed: Int64
        /// The amount paid out, including pending payouts.
        public let paidOut: Int64
        /// The current balance, or 0 if the fund is overdrawn. It includes reserved money, so a payout may be limited
        /// to less.
        public let available: Int64
        /// The amount by which the balance is below zero.
        package let overdrawn: Int64
        /// The debts that were written off or repaid outside the platform.
        package let debtSettled: Int64
        /// The gateway's fees that were deducted.
        package let fees: Int64
        /// The amount that is not payable until its fee is known and deducted.
        package let awaitingFees: Int64
    }

    /// Returns an event's balances.
    ///
    /// - Throws: ``DomainError``: `not-found`, or `forbidden` if the user is not an organizer; or ``TransactionError``.
    public func balance(of event: EventID, for user: UserID, isPrivileged: Bool) async throws -> Balance {
        let snapshot = try await services.database.snapshot()
        let event = try await organized(event, by: user, isPrivileged, in: snapshot)
        let balance = try await EventBalance(event.id, event.currency, in: snapshot)
        return Balance(
            currency: event.currency,
            gifts: try await funds(.gifts, of: event.id, balance: balance.amount(of: .gifts), snapshot),
            sales: try await funds(.sales, of: event.id, balance: balance.amount(of: .sales), snapshot),
            openRefunds: try await snapshot.count(at: EventFunds.openRefunds(of: event.id)),
            debt: balance.debt
        )
    }

    private func funds(
        _ purse: Fund,
        of event: EventID,
        balance: Int64,
        _ snapshot: Snapshot
    ) async throws(TransactionError) -> Funds {
        Funds(
            refunded: try await snapshot.count(at: EventFunds.spent(.refunded, from: purse, of: event)),
            disputed: try await snapshot.count(at: EventFunds.spent(.disputed, from: purse, of: event)),
            paidOut: try await snapshot.count(at: EventFunds.spent(.paidOut, from: purse, of: event)),
            available: max(0, balance),
            overdrawn: max(0, -balance),
            debtSettled: -(try await snapshot.count(at: EventFunds.spent(.debtSettled, from: purse, of: event))),
            fees: try await snapshot.count(at: EventFunds.spent(.fees, from: purse, of: event)),
            awaitingFees: try await snapshot.feeReserves(of: event)[purse] ?? 0
        )
    }

    private func organized(
        _ id: EventID,
        by user: UserID,
        _ isPrivileged: Bool,
        in snapshot: Snapshot
    ) async throws -> Event {
        guard let event = try await snapshot.event(id) else { throw DomainError.notFound }
        if isPrivileged { return event }
        guard try await organizers.mayOrganize(user, event, in: snapshot) else { throw DomainError.forbidden }
        return event
    }
}
