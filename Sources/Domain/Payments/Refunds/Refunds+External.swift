import DomainCore
import DomainLedger
import KVStore

/// Books the refunds that callbacks and ``Reconciliation`` report, including *external* ones, which Gala has not
/// requested. Each method is idempotent and safe to run concurrently.
extension Refunds {
    /// Brings the ledger up to date with a refund of a successful payment.
    ///
    /// A refund that this cluster has no record of is booked as soon as it exists, because the gateway deducts even a
    /// pending refund. Its amount is split over the money that the recipients still hold, and can put them into debt.
    ///
    /// - Throws: ``GatewayUnavailable`` or ``TransactionError``.
    package func book(_ found: GatewayRefund, of payment: Payment) async throws {
        if let own = try await ownRefund(found, in: services.database.snapshot()) {
            return try await update(own, from: found)
        }
        guard let id = found.id, let money = found.money, money.currency == payment.money.currency,
            (1...Money.greatestAmount).contains(money.amount)
        else { throw GatewayUnavailable(reason: "A refund of payment \(payment.id) has no valid amount.") }
        if found.isCanceled { try await skipExternal(id, of: payment) }
        try await services.commitPlan { try await planExternal(id, amount: money.amount, of: payment, $0) }
        if found.awaitsFunds { await raiseFundsIncident(money) }
        guard case .failed = found.status else { return }
        try await failExternal(id, found.isUnfunded ? .unfunded : RefundReport(found), of: payment)
    }

    /// Returns whether the ledger has booked a refund and, if the refund has failed, also its failure.
    package func isBooked(_ found: GatewayRefund, of payment: Payment) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        let hasFailed = if case .failed = found.status { true } else { false }
        if let own = try await ownRefund(found, in: snapshot) {
            return !hasFailed || found.isUnfunded || !own.awaitsCard
        }
        guard let id = found.id, let external = try await external(id, of: payment, in: snapshot) else { return false }
        return !hasFailed || external.hasFailed
    }

    private func external(_ id: String, of payment: Payment, in view: some RecordView) async throws -> ExternalRefund? {
        try await view.record(at: RefundKeys.external(of: payment).appending(id))?.record
    }

    // MARK: Booking

    /// Records a cancelled refund that is not booked yet, so that an older report of it books nothing either.
    private func skipExternal(_ id: String, of payment: Payment) async throws {
        _ = try await services.database.transact { txn in
            guard try await external(id, of: payment, in: txn) == nil else { return }
            var record = ExternalRefund(id, of: payment, refunds: [], overlap: 0)
            record.hasFailed = true
            txn.put(record, at: record.key)
        }
    }

    /// Books the failed refunds that precede a refund, because it may repeat one of them and callbacks arrive in any
    /// order.
    func bookFailures(before found: GatewayRefund, of payment: Payment, at gateway: any PaymentGateway) async throws {
        guard let intent = found.intent else { return }
        switch await gateway.refunds(ofIntent: intent, timeout: .seconds(5)) {
        case .failure(let error): throw GatewayUnavailable(reason: error.message)
        case .success(let all):
            for earlier in all.prefix(while: { $0.id != found.id }) {
                if case .failed = earlier.status { try await book(earlier, of: payment) }
            }
        }
    }

    /// Returns the amount that failed external refunds have credited to the wallet, and later refunds have not taken
    /// back.
    private func walletCredit(of payment: Payment, _ snapshot: Snapshot) async throws -> Int64 {
        // Every refund of a top-up comes out of the wallet anyway.
        guard payment.purpose.kind != .topUp else { return 0 }
        var credit: Int64 = 0
        for stored in try await snapshot.allRecords(ExternalRefund.self, under: RefundKeys.external(of: payment)) {
            if !stored.record.hasFailed { credit -= stored.record.offset }
            for id in stored.record.refunds {
                guard let refund = try await find(id, in: snapshot), refund.target == .wallet else { continue }
                credit += refund.money.amount
            }
        }
        return max(0, credit)
    }

    /// Returns the writes that book an external refund, or nil if it is already booked.
    ///
    /// The amount is covered in this order: by withheld money, by the wallet's credit from failed external refunds, by
    /// the money that the recipients still hold, and by the payer's wallet, which can go into debt. A guest's shortfall
    /// is written off instead.
    private func planExternal(
        _ id: String,
        amount: Int64,
        of known: Payment,
        _ snapshot: Snapshot
    ) async throws -> JobChanges? {
        guard try await external(id, of: known, in: snapshot) == nil else { return nil }
        let stored = try await snapshot.existingPayment(known.id, of: known.payer)
        let payment = stored.record
        // The events have already paid for withheld money, so it covers this refund first.
        let rest = amount - min(amount, payment.withheld)
        // If staff repeat a refund that has failed, the events have already paid for it, so the wallet pays.
        let offset = min(rest, try await walletCredit(of: payment, snapshot))
        let limit = rest - offset
        let planned =
            payment.purpose.kind == .topUp
            ? [try await planTopUpRefund(upTo: limit, of: payment, snapshot)]
            : try await planRecipientsRefunds(upTo: limit, of: payment)
        let parts = planned.compactMap(\.self)
        let overlap = parts.reduce(amount) { $0 - $1.amount }
        let record = ExternalRefund(id, of: payment, refunds: parts.map(\.id), overlap: overlap, offset: offset)
        let ids = try await PaymentBooking.mintIDs(for: payment.id, services)
        let now = services.now
        return { txn in
            try await txn.requireUnchanged(stored)
            try txn.insert(record, at: record.key)
            for part in parts { try await part.write(txn) }
            var booking = try await PaymentBooking(payment.id, of: payment.payer, ids, at: now, in: txn)
            try await booking.noteTaking()
            try await booking.takeFromPayer(record.overlap, .refund)
            try booking.scheduleResend()
            if payment.disputed > 0 {
                let job = DisputeRecheck(payment, revision: booking.nextID().rawValue)
                try txn.schedule(job, at: Home(namedBy: payment.id), due: now)
            }
            try await booking.finish()
        }
    }

    /// The part of an external refund that becomes a ``Refund``.
    private struct Part {
        let id: RefundID
        let amount: Int64
        let write: JobChanges
    }

    /// Divides an amount among the recipients, with one refund for each of the payment's purposes.
    private func planRecipientsRefunds(upTo limit: Int64, of payment: Payment) async throws -> [Part?] {
        let purpose = try payments.purpose(of: payment)
        if let seller = purpose as? any SellerPurpose {
            return [try await planSellerRefund(upTo: limit, of: payment, seller)]
        }
        let prices = try await purpose.pricesBesideGift(of: payment)
        let shares = try await purpose.recipients(of: payment).apportioning(upTo: limit, itemPrices: prices)
        let withdrawal = try await Withdrawal(overdrawing: shares, payment.money.currency, services)
        var parts: [Part?] = []
        for fund in Fund.allCases {
            let own = shares.filter { $0.purse == fund }
            let order = RefundOrder(
                to: payment.payer,
                of: payment.purpose(of: fund),
                paidBy: payment.id,
                payment.money.currency,
                own
            )
            if !own.isEmpty { parts.append(try await plan(order, withdrawal.part(from: fund))) }
        }
        return parts
    }

    private func plan(_ draft: RefundOrder, _ withdrawal: Withdrawal) async throws -> Part? {
        guard let purpose = try payments.purpose(draft.purpose.kind) as? any RefundablePurpose else { return nil }
        var draft = draft
        draft.isExternal = true
        let claim = try await purpose.refundedExternally(&draft)
        let order = draft
        let id = try await newID(of: order)
        return Part(id: id, amount: order.total.amount) { txn in
            _ = try await begin(order, id, withdrawal, claim: claim, in: txn)
        }
    }

    private func planSellerRefund(
        upTo limit: Int64,
        of payment: Payment,
        _ seller: any SellerPurpose
    ) async throws -> Part? {
        let money = Money(min(limit, payment.money.amount - payment.refunded), payment.money.currency)
        guard money.amount > 0 else { return nil }
        let sale = SaleRefund(external: money, of: payment)
        let id = RefundID(try await services.ids.mint(at: [Home(of: payment.payer)])[0])
        return Part(id: id, amount: money.amount) { txn in
            _ = try await begin(sale, id, in: txn) { try await seller.reverse(for: $0, in: txn) }
        }
    }

    private func planTopUpRefund(upTo limit: Int64, of payment: Payment, _ snapshot: Snapshot) async throws -> Part? {
        let amount = min(limit, payment.money.amount - payment.refunded)
        guard amount > 0 else { return nil }
        let isSpent = try await snapshot.balance(of: .wallet(payment.payer), payment.money.currency) < amount
        let home = Home(namedBy: payment.id)
        let ids = try await services.ids.mint(at: [home, home])
        let id = RefundID(ids[0])
        let transferID = TransferID(ids[1])
        let now = services.now
        return Part(id: id, amount: amount) { txn in
            var refund = Refund(of: payment, amount: amount, id: id, transfer: transferID, begun: now)
            refund.status = .succeeded
            refund.isExternal = true
            var transfer = Transfer(
                id: transferID,
                from: .wallet(payment.payer),
                to: .platform(.gatewayClearing, home),
                refund.money,
                .refund,
                reference: id.rawValue
            )
            transfer.mayOverdraw = true
            try Ledger.post(transfer, in: txn)
            txn.listDebtor(DebtAccount(.user(payment.payer), refund.money.currency))
            try await Self.write(refund, in: txn)
            var refunded = payment
            refunded.refunded += amount
            try await txn.save(refunded, replacing: payment)
            if isSpent { try txn.schedule(TopUpReversed(payment, revision: id.rawValue), at: home, due: now) }
        }
    }

    // MARK: Failure

    /// Books the return of an external refund's money to the gateway. The recipients do not get it back: it goes to the
    /// payer's wallet, or is withheld and sent again. The record is marked last, so that an interrupted call is
    /// repeated.
    private func failExternal(_ id: String, _ report: RefundReport, of payment: Payment) async throws {
        let snapshot = try await services.database.snapshot()
        guard let known = try await external(id, of: payment, in: snapshot), !known.hasFailed else { return }
        for id in known.refunds {
            guard let refund = try await find(id, in: snapshot), refund.awaitsCard else { continue }
            _ = try await settle(refund, report) { _, _ in }
        }
        let ids = try await PaymentBooking.mintIDs(for: payment.id, services)
        _ = try await services.database.transact { txn in
            guard var record = try await external(id, of: payment, in: txn), !record.hasFailed else { return }
            record.hasFailed = true
            txn.put(record, at: record.key)
            var booking = try await PaymentBooking(payment.id, of: payment.payer, ids, at: services.now, in: txn)
            try await booking.giveToPayer(record.overlap, .refund)
            try await booking.finish()
        }
    }
}

extension [RefundOrder.Share] {
    /// Splits an amount over these shares in proportion to their amounts, and omits those that get nothing. The parts
    /// add up to `limit`, or to the shares' sum if that is less.
    ///
    /// A charge for tickets and a gift is not split if the amount equals exactly one of its two shares. An amount
    /// that equals the gift and also the price of some tickets could be meant for either, so it is split.
    func apportioning(upTo limit: Int64, itemPrices: [Int64]) -> [RefundOrder.Share] {
        let shares = filter { $0.amount > 0 }
        let amount = Swift.min(limit, shares.reduce(0) { $0 + $1.amount })
        guard amount > 0 else { return [] }
        let matches = shares.filter { $0.amount == amount }
        let hasBothFunds = Set(shares.map(\.purse)).count > 1
        if hasBothFunds, matches.count == 1, matches[0].purse == .sales || !itemPrices.mayAddUp(to: amount) {
            return matches
        }
        return zip(shares, LargestRemainder.divide(amount, by: shares.map(\.amount))).compactMap { share, part in
            part > 0 ? RefundOrder.Share(share.event, share.purse, amount: part, from: share.origin) : nil
        }
    }
}
