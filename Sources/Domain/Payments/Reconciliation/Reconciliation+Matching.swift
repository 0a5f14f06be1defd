import DomainCore
import DomainLedger
import DomainNotifications
import KVStore

/// Finds the payment, refund or dispute that a balance transaction belongs to, and has that service book it.
extension Reconciliation {
    /// The types of transactions that cancel out in pairs, because the money stays at the gateway.
    private static let internalTransfers: Set = [
        "payout_minimum_balance_hold", "payout_minimum_balance_release", "reserve_hold", "reserve_release",
        "payment_network_reserve_hold", "payment_network_reserve_release", "reserved_funds", "reserve_transaction",
        "advance", "advance_funding",
    ]

    /// Matches a transaction that has no entry yet.
    func match(_ transaction: BalanceTransaction) async throws -> BalanceBooking {
        var booking = try await match(BalanceEntry(transaction), source: transaction.source)
        let entry = booking.entry
        if let reason = transaction.payoutFailure, let id = entry.source, let money = entry.settled {
            let detail = "Payout \(id) of \(money.text(in: .english)) has failed. \(reason)"
            booking.incident = Incident(.payoutFailed, subject: id, detail, at: services.now)
        }
        // Report a shared account only in live mode, because rehearsals often share a test account.
        if entry.kind == .charge, entry.outcome == .foreign, transaction.ledger != nil,
            payments.ledger.gatewayMode == .live
        {
            booking.incident = Incident(.gatewayShared, "It has made transaction \(entry.id).", at: services.now)
        }
        return booking
    }

    /// Decides an entry's outcome. An entry that cannot be booked waits, so that it does not hold up later entries. The
    /// outcome `foreign` leaves an entry out of the ledger.
    ///
    /// - Parameter source: The transaction's refund or dispute as just listed, or nil to fetch it.
    func match(_ entry: BalanceEntry, source: BalanceTransaction.Source?) async throws -> BalanceBooking {
        try Task.checkCancellation()
        do {
            switch entry.kind {
            case .payout, .fee: return BalanceBooking(entry, .booked)
            case .other: return await matchOther(entry, source)
            case .charge, .refund, .refundFailure, .dispute: return try await matchPayment(entry, source)
            }
        } catch let error as GatewayError {
            return BalanceBooking(entry, waitingFor: error.message)
        } catch let error as GatewayUnavailable {
            return BalanceBooking(entry, waitingFor: error.reason)
        } catch let error as DomainError {
            return BalanceBooking(entry, waitingFor: error.detail)
        } catch TransactionError.unreadable {
            return BalanceBooking(entry, waitingFor: "Its records cannot be read; run galactl verify.")
        } catch TransactionError.refused {
            return BalanceBooking(entry, waitingFor: "The ledger refused the booking.")
        }
    }

    /// Decides the outcome of a transaction by the gateway's name for its type, and raises an incident for those that
    /// only the operator can explain.
    private func matchOther(_ entry: BalanceEntry, _ source: BalanceTransaction.Source?) async -> BalanceBooking {
        guard case .other(let type) = source, let money = entry.settled else { return BalanceBooking(entry, .foreign) }
        if type == "topup" || type == "topup_reversal" { return BalanceBooking(entry, against: .bank) }
        if type == "contribution" { return BalanceBooking(entry, against: .gatewayFees) }
        if Self.internalTransfers.contains(type) { return BalanceBooking(entry, .foreign) }
        // The transaction concerns a charge that no Gala site has made.
        if entry.intent != nil, entry.payment == nil { return BalanceBooking(entry, .foreign) }
        let isBooked = type == "adjustment" && entry.intent == nil
        let detail =
            "Transaction \(entry.id) (\(type), \(money.text(in: .english))) is "
            + (isBooked ? "booked to suspense." : "not booked.")
        await payments.incidents.raise(.gatewayAdjustment, subject: type, detail)
        return isBooked ? BalanceBooking(entry, against: .suspense) : BalanceBooking(entry, .foreign)
    }

    private func matchPayment(
        _ entry: BalanceEntry,
        _ source: BalanceTransaction.Source?
    ) async throws -> BalanceBooking {
        guard let intent = entry.intent, let id = entry.payment else { return BalanceBooking(entry, .foreign) }
        var payment = try await payments.find(id, chargedBy: intent)
        guard try await payments.owns(intent: intent, ledger: entry.ledger, naming: payment) else {
            return BalanceBooking(entry, .foreign)
        }
        if payment?.status == .processing {
            // Settle the payment now, as its callback would have done.
            try await payments.heard(ofIntent: intent, payment: nil)
            payment = try await payments.find(id, chargedBy: intent)
        }
        // A refund can be listed while its charge still waits, so any transaction tries to rebuild the payment.
        if payment == nil || payment?.status == .declined, try await isUndecided(intent) {
            try await payments.recover(gateway.fetchIntent(intent, timeout: Self.requestTimeout).get())
            payment = try await payments.find(id, chargedBy: intent)
        }
        // Until a payment has an intent, it is not known whether this intent will be attached to it.
        if let payment, payment.status == .processing, payment.intent == nil || payment.intent == intent {
            return BalanceBooking(entry, waitingFor: "Its payment is not settled yet.")
        }
        guard let payment, payment.intent == intent, payment.status == .succeeded else {
            return try await unmatched(entry, intent: intent, naming: id, payment)
        }
        switch entry.kind {
        case .charge:
            if payment.recipientsBearFees { await reportMissingFee(of: entry) }
            return BalanceBooking(entry, of: payment, fee: .unlessBooked(by: payment))
        case .dispute:
            let dispute = try await dispute(of: entry, source)
            try await disputes.book(dispute, of: payment)
            guard try await disputes.isBooked(movement: entry.id, ofDispute: dispute.id, payment) else {
                return BalanceBooking(entry, waitingFor: "Its dispute does not list it yet.")
            }
            return BalanceBooking(entry, of: payment, fee: .booked)
        default:
            let refund = try await refund(of: entry, source)
            try await refunds.book(refund, of: payment)
            guard try await refunds.isBooked(refund, of: payment) else {
                return BalanceBooking(entry, waitingFor: "Its refund is not booked.")
            }
            // The gateway deducts a pending refund at once, but the ledger only holds the money until it is decided.
            let own = try await refunds.ownRefund(refund, in: services.database.snapshot())
            if own?.status == .processing { return BalanceBooking(entry, waitingFor: nil) }
            return BalanceBooking(entry, of: payment, fee: .additional(to: payment))
        }
    }

    /// Raises an incident for a charge without a fee. With standalone fees, Stripe credits a whole charge, and debits a
    /// daily sum later. That sum names no charge, so it cannot be divided among the recipients.
    private func reportMissingFee(of charge: BalanceEntry) async {
        // A percentage of a smaller amount may round to zero.
        guard charge.fee == 0, let money = charge.settled, money.amount >= 100 else { return }
        let detail = "Transaction \(charge.id) (\(money.text(in: .english))) has none, so its causes get all of it."
        await payments.incidents.raise(.gatewayFees, detail)
    }

    /// Returns whether a charge without a payment may still be rebuilt.
    private func isUndecided(_ intent: String) async throws -> Bool {
        try await services.database.snapshot().unmatchedIntent(intent) == nil
    }

    /// Books a transaction of this ledger to `suspense`, because no successful payment has its intent.
    private func unmatched(
        _ entry: BalanceEntry,
        intent: String,
        naming id: PaymentID,
        _ payment: Payment?
    ) async throws -> BalanceBooking {
        guard let money = entry.money else {
            return BalanceBooking(entry, waitingFor: "Its currency is not supported.")
        }
        if entry.kind == .charge {
            // A callback books the charge under the same key, with or without its fee.
            try await payments.bookUnmatched(PaymentIntent(id: intent, payment: id, money: money, status: .succeeded))
            return BalanceBooking(
                entry,
                .suspense,
                fee: try await payments.isFeeBooked(ofUnmatched: intent) ? .booked : .due
            )
        }
        // Earlier releases booked a dispute against the payment that its intent names, even if that payment has another
        // intent.
        if entry.kind == .dispute, let payment, let dispute = entry.source,
            try await disputes.isBooked(movement: entry.id, ofDispute: dispute, payment)
        {
            return BalanceBooking(entry, .booked, fee: .booked)
        }
        return BalanceBooking(entry, .suspense)
    }

    private func refund(of entry: BalanceEntry, _ source: BalanceTransaction.Source?) async throws -> GatewayRefund {
        switch source {
        case .refund(let refund), .refundFailure(let refund): refund
        default: try await gateway.fetchRefund(entry.source ?? "", timeout: Self.requestTimeout).get()
        }
    }

    private func dispute(of entry: BalanceEntry, _ source: BalanceTransaction.Source?) async throws -> GatewayDispute {
        if case .dispute(let dispute) = source { return dispute }
        return try await gateway.fetchDispute(entry.source ?? "", timeout: Self.requestTimeout).get()
    }

    private var gateway: any PaymentGateway {
        get async throws { try await payments.matchingGateway() }
    }

    /// Handles a callback about a refunded charge. The callback does not name the refund, so all of the charge's
    /// refunds are fetched.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    package func heard(ofRefundedIntent intent: String) async throws {
        switch try await gateway.refunds(ofIntent: intent, timeout: .seconds(5)) {
        case .success(let found): for id in found.compactMap(\.id) { try await refunds.heard(ofRefund: id) }
        case .failure(let error) where [.notFound, .rejected, .unsupported].contains(error.kind): return
        case .failure(let error): throw GatewayUnavailable(reason: error.message)
        }
    }
}
