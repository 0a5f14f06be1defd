public import DomainCore
import DomainEvents
import DomainLedger
public import DomainPayments
public import KVStore

/// Applies the outcome of a payment to its reservation. See ``PaymentPurpose``.
///
///     processing ──▶ succeeded: sold        declined: held until the original expiry
///     expired    ──▶ succeeded: sold if the places are still free, otherwise refunded
public struct ReservationPurpose: PaymentPurpose {
    let services: Services

    public init(_ services: Services) { self.services = services }

    public var kind: Payment.Purpose.Kind { .reservation }

    /// Sells the places. If the hold has expired, they are claimed again provided that they are still free. The result
    /// is `tooLate`, which refunds the payment, if they are not, or if the event was cancelled. A payment for an unpaid
    /// staff order issues no tickets, because the order already has them.
    public func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse {
        let snapshot = try await services.database.snapshot()
        let known = try await Self.reservation(of: payment, in: snapshot).record
        let claims = known.status == .expired ? try await known.renewedClaims(in: snapshot) : nil
        let homes = Array(repeating: Home(of: known.event), count: Int(known.places))
        let tickets = try await services.ids.mint(at: homes).sorted().map { TicketID($0) }
        let entry = try await services.mintEntry()
        let now = services.now
        return { txn in
            let old = try await Self.reservation(of: payment, in: txn).record
            if old.staffOrder?.pendingPayment == payment.id {
                return try await old.endPaymentOfUnpaid(payment, .posted(entry), at: now, in: txn) ? .kept : .tooLate
            }
            var reservation = old
            try reservation.scheduleAddedGift(paidBy: payment, at: now, in: txn)
            guard reservation.payment == payment.id, let sale = reservation.sale else { return .tooLate }
            let key = TicketKeys.reservation(reservation.id, of: reservation.holder)
            let sales = try await txn.ticketSales(of: reservation.event)
            let isSoldStill = sales.status != .cancelled
            if reservation.status == .expired, known.status != .expired {
                // The hold expired after the snapshot. The next attempt checks whether its places are still free.
                throw TransactionError.refused(.checkFailed, key: key.bytes)
            }
            if isSoldStill, reservation.status == .expired, let claims {
                for claim in claims { try claim.take(in: txn) }
            } else if !isSoldStill || reservation.status != .processing {
                try await Ledger.resolve(sale, to: .voided, in: txn)
                reservation.voidSale()
                try await txn.save(reservation, replacing: old)
                if reservation.status == .processing { try await reservation.endHold(.cancel, at: now, in: txn) }
                return .tooLate
            }
            let made = reservation.makeTickets(tickets)
            try reservation.releaseClient(buyingFrom: sales, at: now, in: txn)
            try reservation.take(.pay)
            reservation.gatewayMethod = payment.gatewayMethod
            reservation.charged = payment.chargeTime(unlessNear: now)
            try await txn.save(reservation, replacing: old)
            try await Ledger.resolve(sale, to: .posted(entry), in: txn)
            try await reservation.sell(made, services, in: txn)
            return .kept
        }
    }

    /// Keeps the places held until the original expiry, so that the holder can pay another way. If that time has
    /// passed, the hold expires now.
    public func declined(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void {
        let now = services.now
        return { txn in
            let old = try await Self.reservation(of: payment, in: txn).record
            if old.staffOrder?.pendingPayment == payment.id {
                _ = try await old.endPaymentOfUnpaid(payment, .voided, at: now, in: txn)
                return
            }
            var reservation = old
            guard reservation.payment == payment.id, let sale = reservation.sale else { return }
            try await Ledger.resolve(sale, to: .voided, in: txn)
            reservation.voidSale()
            if reservation.status == .processing {
                guard now < reservation.expires else {
                    return try await reservation.endHold(.expire, at: now, in: txn)
                }
                try reservation.take(.decline)
            }
            try await txn.save(reservation, replacing: old)
        }
    }

    /// Returns the event's share: the payment minus earlier refunds. A payment that has bought no places has no
    /// recipient.
    public func recipients(of payment: Payment) async throws -> [RefundOrder.Share] {
        let reservation = try await Self.reservation(of: payment, in: services.database.snapshot()).record
        guard let paid = reservation.onlinePayment(payment.id) else { return [] }
        return [RefundOrder.Share(reservation.event, .sales, amount: paid.amount - paid.refunded)]
    }

    static func reservation(
        of payment: Payment,
        in view: some RecordView
    ) async throws(TransactionError) -> Stored<Reservation> {
        let key = TicketKeys.reservation(ReservationID(payment.purpose.id), of: payment.payer)
        guard let found = try await view.record(Reservation.self, at: key) else {
            throw .unreadable("a reservation was paid and has no record")
        }
        return found
    }

    // MARK: Disputes

    /// Suspends the tickets during a dispute that leaves nothing of their price. If the dispute is lost, the tickets
    /// are cancelled and unused places are freed. While some of the price is left, the tickets stay valid.
    public func disputed(
        _ payment: Payment,
        _ news: DisputeUpdate
    ) async throws -> @Sendable (Transaction) async throws -> Void {
        try await followChargebacks(of: payment, after: news)
    }
}

extension ReservationPurpose: CreditingPurpose {
    package func credits(of payment: Payment, in view: some RecordView) async throws -> [PaymentCredit] {
        let reservation = try await Self.reservation(of: payment, in: view).record
        return reservation.onlinePayment(payment.id).map { [reservation.credit(of: $0)] } ?? []
    }
}
