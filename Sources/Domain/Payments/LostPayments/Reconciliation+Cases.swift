import DomainAccounts
package import DomainCore
import DomainLedger
import KVStore

/// An administrator's decision on a charge in `suspense`: it becomes a gift, or goes back to the card.
///
/// Both decisions read and write the charge's ``UnmatchedIntent`` or ``RebuiltCharge``, so only one takes effect. The
/// caller checks permissions. A charge's `id` is the gateway's id of its intent.
///
/// An assignment is a rebuild with another purchase: it reverses the booking to `suspense` and makes a real gift. A
/// plain transfer would have no receipt, and a later chargeback would not find it.
extension Reconciliation {
    /// Turns an unmatched charge into an anonymous gift, with a payment that later refunds and disputes find.
    /// Idempotent.
    ///
    /// - Parameter address: The donor's email address, for the receipt. It is used only if the payer is not known.
    /// - Throws: ``DomainError``: `not-found`, `invalid`, `event-closed`, `charge-decided`;
    ///   ``GatewayUnavailable`` or ``TransactionError``.
    package func assign(charge id: String, to event: EventID, address: String?, by admin: UserID) async throws {
        let unmatched = try await unmatchedIntent(id)
        let snapshot = try await services.database.snapshot()
        if let rebuilt = try await snapshot.rebuiltCharge(id) { return try Self.require(rebuilt, toBeFor: event) }
        let gateway = try await payments.matchingGateway()
        let intent = try await gateway.fetchIntent(id, timeout: Self.requestTimeout).orUnavailable()
        let entry = try await untouchedEntry(of: intent, at: gateway)
        guard let money = entry.money, let purpose = try payments.purpose(.donation) as? any AssignablePurpose else {
            throw DomainError.notFound
        }
        let payer = try await payer(of: intent, address, at: gateway, snapshot)
        let purchase = try await purpose.assign(money, of: payer.id, to: event, snapshot)
        var payment = try await payments.payment(
            for: payments.order(for: purchase, money, payer),
            chargedBy: id,
            naming: unmatched.payment,
            begun: entry.created
        )
        // A fee in another currency is booked only with its balance entry, so the platform continues to bear it.
        if entry.isConverted {
            payment.fee = 0
            payment.fees = nil
        }
        let reversals = try await reversals(of: entry, money, at: Home(namedBy: unmatched.payment))
        let link = RebuiltCharge(payment.id, .init(event: event, admin: admin))
        let isWritten = try await services.database.transact { txn in
            if let rebuilt = try await txn.rebuiltCharge(id) {
                try Self.require(rebuilt, toBeFor: event)
                return false
            }
            let listed = try await txn.record(UnmatchedCharge.self, at: ReconciliationKeys.unmatched(id))?.record
            guard try await txn.unmatchedIntent(id)?.isRefunding == false, listed?.money ?? money == money else {
                throw DomainError.chargeReturned
            }
            txn.delete(ReconciliationKeys.unmatched(id))
            for transfer in reversals { try Ledger.post(transfer, in: txn) }
            try await payments.write(payment, purchase, payer, link, of: id, in: txn)
            return true
        }.value
        if isWritten { _ = try await payments.refresh(payment, intent) }
    }

    /// Asks the gateway to refund the remainder of an unmatched charge, and then runs a reconciliation to book the
    /// refund. Idempotent.
    ///
    /// - Throws: ``DomainError``: `not-found`, `charge-decided`, `refund-refused`;
    ///   ``GatewayUnavailable`` or ``TransactionError``.
    package func refund(charge id: String) async throws -> ReconciliationReport {
        try await requestRefund(of: id)
        return try await run()
    }

    private func requestRefund(of id: String) async throws {
        let unmatched = try await unmatchedIntent(id)
        guard try await services.database.snapshot().rebuiltCharge(id) == nil else { throw DomainError.chargeAssigned }
        let gateway = try await payments.matchingGateway()
        let intent = try await gateway.fetchIntent(id, timeout: Self.requestTimeout).orUnavailable()
        guard let charged = try await bookedEntry(of: intent).money else { throw DomainError.notFound }
        let earlier = try await gateway.refunds(ofIntent: id, timeout: Self.requestTimeout).orUnavailable()
        let returned = earlier.filter { !$0.hasFailed }.reduce(0) { $0 + ($1.money?.amount ?? 0) }
        let rest = Money(charged.amount - returned, charged.currency)
        guard rest.amount > 0 else { return }
        try await markRefunding(true, id, rest)
        // The id is the same for every caller, and so is the gateway's idempotency key.
        var refund = CardRefund(refund: RefundID(unmatched.transfer.rawValue), intent: id, money: rest)
        refund.ledger = try await payments.ledger.id()
        refund.description = "Gala refund of an unmatched charge"
        refund.repeatsUnfunded = true
        let reason: String
        switch await payments.observed(gateway.createRefund(refund, isRepeated: true, timeout: Self.requestTimeout)) {
        case .success(let made):
            guard case .failed(let failure) = made.status else { return }
            reason = failure
        case .failure(let error):
            guard error.hadNoEffect, error.kind != .rateLimited else { throw GatewayUnavailable(reason: error.message) }
            reason = error.message
        }
        // Keep a mark that an earlier request has set, because that request may still be in flight.
        if !unmatched.isRefunding { try await markRefunding(false, id, rest) }
        throw DomainError(.conflict, "refund-refused", "The gateway has not refunded the charge: \(reason)")
    }

    private func unmatchedIntent(_ id: String) async throws -> UnmatchedIntent {
        guard let found = try await services.database.snapshot().unmatchedIntent(id) else { throw DomainError.notFound }
        return found
    }

    private static func require(_ rebuilt: RebuiltCharge, toBeFor event: EventID) throws(DomainError) {
        guard rebuilt.assignment?.event == event else { throw .chargeAssigned }
    }

    /// Sets or clears the mark that keeps a charge from being assigned. `rest` is the amount that is not refunded yet.
    private func markRefunding(_ isRefunding: Bool, _ id: String, _ rest: Money) async throws {
        _ = try await services.database.transact { txn in
            guard try await txn.rebuiltCharge(id) == nil else { throw DomainError.chargeAssigned }
            guard var unmatched = try await txn.unmatchedIntent(id), unmatched.isRefunding != isRefunding else {
                return
            }
            unmatched.isRefunding = isRefunding
            txn.put(unmatched, at: PaymentKeys.unmatched(id))
            // An admin may have accepted the charge, which leaves it in `suspense` and only stops reporting it. List it
            // again, so that its refund leaves no negative remainder.
            let key = ReconciliationKeys.unmatched(id)
            guard try await txn.get(key.bytes) == nil else { return }
            txn.put(UnmatchedCharge(intent: id, money: rest, since: try await txn.now()), at: key)
        }
    }

    /// Returns the balance entry of a charge, and throws if the charge has any refund or dispute.
    ///
    /// Refunds and disputes that were booked to `suspense` would otherwise be booked again for the new payment.
    private func untouchedEntry(of intent: PaymentIntent, at gateway: any PaymentGateway) async throws -> BalanceEntry {
        guard try await gateway.refunds(ofIntent: intent.id, timeout: Self.requestTimeout).orUnavailable().isEmpty,
            try await gateway.disputes(ofIntent: intent.id, timeout: Self.requestTimeout).orUnavailable().isEmpty
        else { throw DomainError.chargeReturned }
        return try await bookedEntry(of: intent)
    }

    private func bookedEntry(of intent: PaymentIntent) async throws -> BalanceEntry {
        guard let id = intent.settled?.transaction, let entry = try await entry(for: id), entry.outcome == .suspense
        else { throw GatewayUnavailable(reason: "The charge is not booked yet. Reconcile, and try again.") }
        return entry
    }

    private func payer(
        of intent: PaymentIntent,
        _ address: String?,
        at gateway: any PaymentGateway,
        _ snapshot: Snapshot
    ) async throws -> LostPayer {
        do {
            if let memo = intent.memo { return try await LostPayer.of(intent, memo, at: gateway, snapshot) }
        } catch is RebuildObstacle {}
        guard let address else {
            throw DomainError.invalid("/email", "missing", "is required, because the payer of this charge is not known")
        }
        // The multiplication hides when the id was minted.
        let seed = try await (services.ids.mint(1)[0] &* 0x9E37_79B9_7F4A_7C15) >> 16
        guard let payer = try await LostPayer.guest(at: address, seed: seed, in: snapshot) else {
            throw DomainError.invalid("/email", "no-address", Profile.violatedRule(ofNewAddress: address) ?? "")
        }
        return payer
    }

    /// Returns the transfers that undo a charge's booking to `suspense`. Its new payment books amount and fee again.
    private func reversals(of entry: BalanceEntry, _ money: Money, at home: Home) async throws -> [Transfer] {
        let ids = try await services.ids.mint(at: [home, home]).map { TransferID($0) }
        let fee = entry.isConverted ? nil : Money(entry.fee, money.currency)
        return [
            Transfer(ids[0], gatewayGains: Money(-money.amount, money.currency), from: .suspense, .unmatched),
            Transfer(ids[1], gatewayGains: fee, from: .gatewayFees, .gatewayFee),
        ].compactMap { $0 }
    }
}

extension DomainError {
    fileprivate static let chargeAssigned = DomainError(
        .conflict,
        "charge-decided",
        "The charge is a gift already. Its event's organizers can refund it."
    )

    fileprivate static let chargeReturned = DomainError(
        .conflict,
        chargeAssigned.code,
        "The charge has a refund or a dispute, so it cannot become a gift. Refund the rest, or accept it."
    )
}

extension GatewayRefund {
    fileprivate var hasFailed: Bool { if case .failed = status { true } else { false } }
}

extension Result where Failure == GatewayError {
    fileprivate func orUnavailable() throws(GatewayUnavailable) -> Success {
        try mapError { GatewayUnavailable(reason: $0.message) }.get()
    }
}
