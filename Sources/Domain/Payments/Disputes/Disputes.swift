public import DomainCore
import KVStore

/// Books chargebacks and their reversals, by the amounts that the gateway has moved. Gala never starts a dispute, and
/// administrators respond to one in the gateway's dashboard.
///
/// A callback, ``Reconciliation`` or the ``DisputeWatch`` job fetches the dispute from the gateway, and passes it to
/// ``book(_:of:)``. Each *movement*, a debit or credit of the gateway's balance, is booked in a commit of its own
/// (``DisputeChange``). That commit posts the transfers and the gateway's fee, updates the ``Dispute`` and the
/// ``Payment``, and makes the purpose's writes. It also records the movement's id, so each movement is booked once.
/// Further commits mark a lost dispute, schedule the watch, and announce the deadline for evidence.
///
/// The original recipients fund a chargeback, and go into debt if they no longer have the money. See
/// ``Dispute/shares(totalling:of:_:_:itemPrices:seller:hasOthers:)``. Every change of a dispute rewrites its payment,
/// so a concurrent refund or dispute conflicts with it and is planned again.
public struct Disputes: Sendable {
    let services: Services
    @Boxed var payments: Payments

    public init(_ services: Services, payments: Payments) {
        self.services = services
        _payments = Boxed(wrappedValue: payments)
    }

    /// Handles a callback about a dispute. The dispute is fetched from the gateway, and each movement is booked once.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``. The gateway must then resend the callback.
    public func heard(ofDispute id: String) async throws {
        let gateway = try await payments.matchingGateway()
        let found: GatewayDispute
        switch await GatewayResult(payments.observed(gateway.fetchDispute(id, timeout: .seconds(5)))) {
        case .done(let dispute): found = dispute
        case .refused: return
        case .unknown(let reason): throw GatewayUnavailable(reason: reason)
        }
        guard let payment = try await payments.settledPayment(found.payment, intent: found.intent) else { return }
        try await book(found, of: payment)
    }

    /// Brings the ledger up to date with a dispute of a successful payment. Idempotent, and safe to run concurrently.
    package func book(_ found: GatewayDispute, of payment: Payment) async throws {
        try await correct(found, of: payment)
        for movement in found.movements {
            try await services.commitPlan { snapshot in
                let known = try await snapshot.dispute(found.id, of: payment) ?? Dispute(found.id, of: payment)
                guard !known.booked.contains(movement.id) else { return nil }
                let total = max(0, known.amount - movement.amount)
                return try await DisputeChange(known, to: total, by: movement, payments, snapshot).write
            }
        }
        if found.isLost { try await end(found.id, of: payment) }
        try await watch(found.id, of: payment)
        try await announce(found, of: payment)
    }

    /// Schedules the ``DisputeWatch`` of an open dispute that has none.
    private func watch(_ id: String, of payment: Payment) async throws {
        try await services.commitPlan { snapshot in
            guard let known = try await snapshot.dispute(id, of: payment), known.isOpen, !known.isWatched else {
                return nil
            }
            let stored = try await snapshot.existingPayment(payment.id, of: payment.payer)
            let job = DisputeWatch(known, revision: try await services.ids.mint(1)[0])
            return { txn in
                try await txn.requireUnchanged(stored)
                var dispute = known
                dispute.isWatched = true
                txn.put(dispute, at: DisputeKeys.dispute(id, of: payment.id, payment.payer))
                // Rewrite the payment, because other transactions use its version to detect changed disputes.
                try await txn.save(stored.record, replacing: stored.record)
                try txn.schedule(job, at: Home(namedBy: payment.id), due: services.now.advanced(by: job.delay))
            }
        }
    }

    /// Returns whether a balance transaction of a dispute is booked, by this release or an earlier one.
    package func isBooked(movement: String, ofDispute id: String, _ payment: Payment) async throws -> Bool {
        try await services.database.snapshot().dispute(id, of: payment)?.booked.contains(movement) ?? false
    }

    /// Moves the difference if the booked movements do not add up to the dispute's amount. Earlier releases booked a
    /// partial return as a full one, and a converted amount as if it were in the payment's currency.
    private func correct(_ found: GatewayDispute, of payment: Payment) async throws {
        try await services.commitPlan { snapshot in
            guard let known = try await snapshot.dispute(found.id, of: payment) else { return nil }
            let booked = found.movements.filter { known.booked.contains($0.id) }
            let total = max(0, -booked.reduce(0) { $0 + $1.amount })
            // If a booked movement is missing, `found` is older than the record.
            guard booked.count == known.booked.count, total != known.amount else { return nil }
            return try await DisputeChange(known, to: total, by: nil, payments, snapshot).write
        }
    }

    /// Marks a dispute as lost and applies the purpose's writes for that.
    private func end(_ id: String, of payment: Payment) async throws {
        try await services.commitPlan { snapshot in
            // An inquiry that moved no money cannot be lost.
            guard let known = try await snapshot.dispute(id, of: payment), !known.isLost, known.amount > 0 else {
                return nil
            }
            let stored = try await snapshot.existingPayment(payment.id, of: payment.payer)
            let write = try await payments.purpose(of: payment).disputed(stored.record, .lost)
            let ids = try await PaymentBooking.mintIDs(for: payment.id, services)
            return { txn in
                try await txn.requireUnchanged(stored)
                var dispute = known
                dispute.isLost = true
                txn.put(dispute, at: DisputeKeys.dispute(id, of: payment.id, payment.payer))
                var booking = try await PaymentBooking(payment.id, of: payment.payer, ids, at: services.now, in: txn)
                try booking.scheduleResend()
                try await booking.finish()
                try await write(txn)
            }
        }
    }
}

extension Snapshot {
    func dispute(_ id: String, of payment: Payment) async throws(TransactionError) -> Dispute? {
        try await record(at: DisputeKeys.dispute(id, of: payment.id, payment.payer))?.record
    }
}

extension RecordView {
    func disputes(of payment: Payment) async throws(TransactionError) -> [Dispute] {
        try await allRecords(Dispute.self, under: DisputeKeys.disputes(of: payment.id, payment.payer)).map(\.record)
    }
}

extension Payments {
    /// Returns the payment that a refund or dispute at the gateway concerns, or nil if it is not a successful payment
    /// of this ledger. Other systems may share the gateway account and use the same payment ids, so the intent must
    /// match too.
    ///
    /// - Throws: ``GatewayUnavailable`` if the payment is not settled yet; callbacks arrive in any order.
    func settledPayment(_ id: PaymentID?, intent: String?) async throws -> Payment? {
        guard let id, let payment = try await find(id, chargedBy: intent) else { return nil }
        if let intent, let own = payment.intent, own != intent { return nil }
        guard payment.status != .processing else { throw GatewayUnavailable(reason: "The payment is not settled yet.") }
        return payment.status == .succeeded ? payment : nil
    }
}
