import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainDonors
import DomainEvents
import DomainPayments
package import DomainTickets
import KVStore

/// Corrects, bounces and refunds the payments that staff have recorded by hand. Requires a manager or an owner.
///
/// An ``OfflinePayment`` is a cheque, cash, a bank transfer or other money that did not pass the gateway. It is stored
/// in an ``OfflineGift``, which may pay a promise, or in an ``OfflineSale``, which pays an order of tickets.
/// ``RecordedPayment`` presents either one with its ``Deposit``. A ``PaymentChange`` is what staff ask for.
///
///     bounced ◀──▶ received ◀──▶ removed
///
/// A payment *bounces* when the bank takes the money back, and is *removed* when it should never have been recorded.
/// Both make it *void*, and a correction can set any status. Refunds are a list on the payment, and not a status.
///
/// ``PaymentCheck`` refuses a history that cannot have happened, such as refunds that exceed the amount, or a bounce
/// before the deposit.
///
/// One transaction changes the payment, its gift or order, its deposit, the books (``Bookkeeper``) and the activity
/// log. Jobs then correct the receipts and invoices. A preview runs the same transaction and rolls it back.
///
/// These rules apply to all offline payments:
///
/// - A payment's movements are dates in one value and not rows of their own, because most gifts have only one. The
///   deposit owns the movement to the bank, so recording a deposit does not rewrite its payments.
/// - A refund of an order says whether its amount is due again, because the amounts alone cannot tell a returned
///   instalment from a discount.
/// - Money for a sale that a card has paid is not part of that sale, whose receipt and refunds stay those of the card.
/// - A bounced gift counts as 0 in totals and lists, which are never negative. Only the books show a refund that was
///   lost with it.
/// - A void record from below level 6 is read as bounced if its deposit says so, and otherwise as removed. The `void`
///   routes bounce a deposited cheque, because their callers rely on that.
package struct OfflinePayments: Sendable {
    package static let maxRefunds = 20

    /// The payment that a request names.
    package struct Target: Sendable {
        package enum Scope: Sendable {
            case all
            /// Only gifts are found, and a void gift cannot be changed.
            case gifts
            case sales(of: EventID)
        }

        let id: UInt64
        let organization: OrganizationID
        let scope: Scope
        /// If set, the change is refused unless the payment still has this ``RecordedPayment/version``.
        package var version: UInt64?

        package init(_ id: some Identifier, of organization: OrganizationID, among scope: Scope = .all) {
            self.id = id.rawValue
            self.organization = organization
            self.scope = scope
        }
    }

    /// Ends the transaction of a preview without a commit.
    private struct Rollback: Error { let effect: PaymentEffect }

    let services: Services
    let gifts: OfflineGifts
    let orders: StaffOrders

    package func payment(_ target: Target, for user: UserID) async throws -> RecordedPayment {
        try await find(target, for: user, in: services.database.snapshot())
    }

    /// Applies a change in one transaction.
    ///
    /// - Parameter answer: Makes the response from the changed payment, or from its replacement.
    /// - Throws: ``DomainError`` `not-found`, `invalid`, `illegal-transition`, `balance-limit` or
    ///   `payment-in-progress`.
    @discardableResult
    package func apply(
        _ change: PaymentChange,
        to target: Target,
        by user: UserID,
        once key: RequestKey?,
        answer: (RecordedPayment) throws -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, RequestSubject(.changedOfflinePayment, OfflineGiftID(target.id))) { txn in
            let effect = try await apply(change, to: target, by: user, in: txn)
            return try answer(effect.replacement ?? effect.after)
        } explaining: { reason, _ in
            reason == .boundReached ? .offlineTotalLimit : nil
        }
    }

    /// Applies an idempotent change to a payment for an event's tickets.
    package func apply(_ change: PaymentChange, to id: ReservationID, at event: EventID, by user: UserID) async throws {
        let target = Target(id, of: try await orders.organization(of: event, for: user), among: .sales(of: event))
        _ = try await services.database.transact { _ = try await apply(change, to: target, by: user, in: $0) }
    }

    /// Runs the change without committing it, so that a preview cannot differ from the result.
    package func effect(of change: PaymentChange, on target: Target, for user: UserID) async throws -> PaymentEffect {
        do {
            return try await services.database.transact { txn -> PaymentEffect in
                throw Rollback(effect: try await apply(change, to: target, by: user, in: txn))
            }.value
        } catch let rollback as Rollback {
            return rollback.effect
        }
    }

    /// The owner of an event without an organization needs no membership to manage its sales.
    private func authorize(_ user: UserID, for target: Target, in view: some RecordView) async throws {
        if case .sales(let id) = target.scope, let event = try await view.event(id), event.organization == nil,
            event.owner == user, ActingKey.reaches(event.organizationID)
        {
            return
        }
        try await gifts.authorize(user, for: target.organization, in: view)
    }

    private func find(_ target: Target, for user: UserID, in view: some RecordView) async throws -> RecordedPayment {
        try await authorize(user, for: target, in: view)
        let found = try await RecordedPayment(target.id, of: target.organization, in: view)
        switch (target.scope, found.purpose) {
        case (.all, _), (.gifts, .gift), (.sales(of: found.event), .sale): return found
        default: throw DomainError.notFound
        }
    }

    func apply(
        _ change: PaymentChange,
        to target: Target,
        by user: UserID,
        in txn: Transaction
    ) async throws -> PaymentEffect {
        let old = try await find(target, for: user, in: txn)
        let organization = target.organization
        if let version = target.version, version != old.version {
            throw PaymentChange.conflict("Somebody has changed this payment meanwhile. Open it again.")
        }
        if case .gifts = target.scope, old.payment.isVoid {
            guard case .void = change else { throw PaymentChange.conflict("The gift is void.") }
        }
        let now = try await txn.now()
        let lastClosed = try await txn.lastClosedDay(of: organization)
        let today = try await txn.bookZone(of: organization).date(at: now)
        let payment = try change.applied(to: old, today: today, closedThrough: lastClosed, now: now)
        let correction = change.correction ?? PaymentChange.Correction()
        let repairsBooks = old.lacksRefundsInBooks && change.correction != nil
        guard payment != old.payment || repairsBooks || correction.changesPurpose(of: old) else {
            return PaymentEffect(before: old, after: old, replacement: nil, lastClosed: lastClosed)
        }
        try PaymentCheck(change: change, old: old, new: payment, now: now).run()
        var replacement: RecordedPayment?
        if correction.needsReplacement(of: old) {
            replacement = try await replace(old, with: payment, correction, by: user, in: txn)
        } else {
            try await save(payment, correction, replacing: old, by: user, in: txn)
        }
        let new = try await RecordedPayment(old.id, of: organization, in: txn)
        let refunded = change.correction == nil ? abs(payment.refunded - old.payment.refunded) : 0
        try await services.recordActivity(
            change.action(from: old, to: new),
            by: user,
            for: organization,
            event: new.event,
            subject: old.order?.id.rawValue ?? old.id,
            amount: refunded > 0 ? Money(refunded, payment.money.currency) : payment.money,
            in: txn
        )
        return PaymentEffect(before: old, after: new, replacement: replacement, lastClosed: lastClosed)
    }

    func save(
        _ payment: OfflinePayment,
        _ correction: PaymentChange.Correction,
        replacing old: RecordedPayment,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        switch old.purpose {
        case .gift(let gift):
            let event = correction.event
            let donor = correction.donor
            let isDeposited = old.deposit != nil
            try await gifts.update(gift, to: payment, event: event, donor: donor, isDeposited: isDeposited, in: txn)
            // If only the deposit recorded the bounce, a removal leaves the gift's record unchanged. Rebook the gift
            // explicitly.
            if payment.status == .removed, gift.payment != old.payment {
                try await Bookkeeper(of: old.organization, in: txn).rebook(gift)
            }
        case .sale(let sale):
            _ = try payment.methodForOrder()
            guard correction.donor == nil else {
                throw DomainError.invalid("/contactId", "conflict", "must be absent: the order names its payer")
            }
            try await orders.update(sale, to: payment, isFinal: correction.isFinal, by: user, in: txn)
        }
    }
}
