import DomainCore
import DomainLedger
import KVStore

/// The commit that changes the amount of a chargeback: it moves the difference between the old and the new shares. The
/// initializer plans the change from a snapshot. ``write(in:)`` is refused if the payment has changed since, and the
/// caller then plans again.
struct DisputeChange: Sendable {
    private struct Part {
        /// The amount is positive if the account is debited.
        var share: Dispute.Share
        /// The plan for debiting an event.
        var withdrawal: Withdrawal?
        /// The ids for crediting an event and for reversing its write-offs. Organizers see them, so they must not
        /// reveal the payer's home.
        var ids: [TransferID] = []
    }

    private let payment: Stored<Payment>
    private var dispute: Dispute
    private var parts: [Part] = []
    /// The payment's disputed amount after the commit.
    private let disputed: Int64
    private let fee: Money
    private let ids: [TransferID]
    private let now: Instant
    /// Whether a ``DisputeRecheck`` must follow, because money returns while the platform bears a part of another
    /// dispute.
    private let needsRecheck: Bool
    private let seller: (any SellerPurpose)?
    /// The flags for the events and associates that the payer's wallet has paid, if that wallet is debited.
    private var flags: [PayoutFlag] = []
    /// The purpose's writes, such as suspending tickets.
    private var followUp: JobChanges = { _ in }

    /// Whether the commit would move nothing but a fee.
    var isEmpty: Bool { parts.isEmpty }

    /// - Parameters:
    ///   - total: The new amount of the chargeback.
    ///   - movement: The gateway's movement that this books, or nil for a correction.
    init(
        _ known: Dispute,
        to total: Int64,
        by movement: GatewayDispute.Movement?,
        _ payments: Payments,
        _ snapshot: Snapshot
    ) async throws {
        let services = payments.services
        payment = try await snapshot.existingPayment(known.payment, of: known.payer)
        dispute = known
        fee = movement?.fee(of: payment.record) ?? .zero(payment.record.money.currency)
        now = services.now
        let purpose = try payments.purpose(of: payment.record)
        seller = purpose as? any SellerPurpose
        let otherDisputes = try await snapshot.disputes(of: payment.record).filter { $0.id != known.id }
        let others = otherDisputes.flatMap(\.shares)
        needsRecheck = total < known.amount && others.contains { $0.event == nil && $0.isLoss }
        // Sum the shares again, because earlier releases counted a partial return differently in the payment and in the
        // dispute.
        disputed = others.reduce(total) { $0 + $1.amount }
        let recipients = try await purpose.recipients(of: payment.record).map { recipient in
            var share = recipient
            share.amount -= others.filter { $0.isOf(recipient.event, recipient.purse) }.reduce(0) { $0 + $1.amount }
            return share
        }
        let itemPrices = try await purpose.pricesBesideGift(of: payment.record)
        let hasOthers = !otherDisputes.isEmpty
        let unrefunded = seller == nil ? 0 : payment.record.money.amount - payment.record.refunded
        let sellerShare = others.filter(\.isSeller).reduce(unrefunded) { $0 - $1.amount }
        var changes = Dispute.ShareList(
            known.shares(
                totalling: total,
                of: payment.record,
                disputed,
                recipients,
                itemPrices: itemPrices,
                seller: sellerShare,
                hasOthers: hasOthers
            )
        )
        for share in known.shares { changes.add(-share.amount, to: share) }
        ids = try await PaymentBooking.mintIDs(for: known.payment, extra: changes.all.count + 1, services)
        for change in changes.all {
            parts.append(try await plan(change, among: changes.all, recipients, services))
        }
        dispute.shares = Dispute.ShareList(known.shares + parts.map(\.share)).all
        if known.booked.isEmpty { dispute.opened = snapshot.timestamp.instant }
        if let movement { dispute.booked.append(movement.id) }
        let difference = total - known.amount
        if parts.contains(where: debitsWallet) {
            flags = try await TopUpReversed.flags(of: payment.record, in: snapshot).flags
        }
        if difference > 0, !known.isLost {
            followUp = try await purpose.disputed(payment.record, .begun)
        } else if difference < 0, disputed == 0 {
            followUp = try await purpose.disputed(payment.record, .won)
        } else if difference <= 0, !parts.isEmpty, let purpose = purpose as? any OwingPurpose {
            followUp = try await purpose.chargebackReduced(payment.record)
        }
    }

    /// Returns whether a part takes money from the payer's wallet, which may have spent it. Withheld money is used
    /// first.
    private func debitsWallet(_ part: Part) -> Bool {
        !part.share.isRecipient && !part.share.isLoss && part.share.amount > payment.record.withheld
    }

    /// Plans the transfers for one changed share. An account that cannot cover its share goes into debt.
    private func plan(
        _ change: Dispute.Share,
        among changes: [Dispute.Share],
        _ recipients: [RefundOrder.Share],
        _ services: Services
    ) async throws -> Part {
        guard let event = change.event, !change.isLoss else { return Part(share: change) }
        guard change.amount > 0 else {
            let ids = try await services.ids.mint(at: [Home(of: event), Home(of: event)])
            return Part(share: change, ids: ids.map { TransferID($0) })
        }
        let origin = recipients.first { $0.event == event }?.origin
        let shares = changes.filter { $0.event == event && !$0.isLoss && $0.amount > 0 }.map {
            RefundOrder.Share(event, $0.purse, amount: $0.amount, from: origin)
        }
        let withdrawal = try await Withdrawal(overdrawing: shares, payment.record.money.currency, services)
        return Part(share: change, withdrawal: withdrawal.part(from: change.purse))
    }

    // MARK: Writing

    func write(in txn: Transaction) async throws {
        try await txn.requireUnchanged(payment)
        var booking = try await PaymentBooking(dispute.payment, of: dispute.payer, ids, at: now, in: txn)
        if parts.contains(where: { $0.share.amount > 0 }) { try await booking.noteTaking() }
        for part in parts {
            if part.share.isSeller, let seller {
                try await seller.changeChargeback(of: payment.record, by: part.share.amount, in: txn)
            } else if part.share.amount > 0 {
                try await take(part, &booking, in: txn)
            } else {
                try await give(part, &booking, in: txn)
            }
        }
        try await booking.pay(fee: fee)
        booking.payment.disputed = disputed
        try booking.scheduleResend()
        if needsRecheck {
            let job = DisputeRecheck(payment.record, revision: booking.nextID().rawValue)
            try txn.schedule(job, at: Home(namedBy: dispute.payment), due: now)
        }
        try await booking.finish()
        txn.put(dispute, at: DisputeKeys.dispute(dispute.id, of: dispute.payment, dispute.payer))
        try await followUp(txn)
    }

    private func take(_ part: Part, _ booking: inout PaymentBooking, in txn: Transaction) async throws {
        let share = part.share
        let clearing = booking.clearing
        if let event = share.event, let withdrawal = part.withdrawal {
            let reference = dispute.payment.rawValue
            for transfer in try withdrawal.transfers(
                of: 0,
                .dispute,
                reference: reference,
                in: txn,
                to: { _ in clearing }
            ) {
                try Ledger.post(transfer, in: txn)
            }
            try txn.add(share.amount, to: EventFunds.spent(.disputed, from: share.purse, of: event).bytes)
            // Even without an overdraft, the money may have been the reserve for refundable tickets.
            if !withdrawal.overdraws(0) {
                try txn.recheckPayouts(of: event, because: withdrawal.ids(of: 0)[0], at: now)
            }
        } else if share.isLoss {
            try booking.move(share.amount, from: booking.platform(.disputeLoss), to: clearing, .dispute)
        } else if payment.record.purpose.kind != .topUp {
            try await booking.takeFromPayer(share.amount, .dispute)
        } else {
            try booking.overdrawWallet(share.amount, .dispute)
        }
        guard debitsWallet(part) else { return }
        for flag in flags { txn.put(flag, at: flag.key) }
        let job = TopUpReversed(payment.record, revision: booking.nextID().rawValue)
        try txn.schedule(job, at: Home(namedBy: dispute.payment), due: now)
    }

    private func give(_ part: Part, _ booking: inout PaymentBooking, in txn: Transaction) async throws {
        let share = part.share
        let amount = -part.share.amount
        if share.isLoss {
            try booking.move(amount, from: booking.clearing, to: booking.platform(.disputeLoss), .disputeWon)
        } else if let event = share.event {
            let transfer = Transfer(
                id: part.ids[0],
                from: booking.clearing,
                to: Debtor.event(event).account(share.purse),
                Money(amount, payment.record.money.currency),
                .disputeWon,
                reference: dispute.payment.rawValue
            )
            try Ledger.post(transfer, in: txn)
            try txn.add(-amount, to: EventFunds.spent(.disputed, from: share.purse, of: event).bytes)
            try await booking.reverseWriteOffs(of: .event(event), .init(share.purse, amount, as: part.ids[1]))
        } else if payment.record.purpose.kind == .topUp {
            try await booking.returnToWallet(amount, .disputeWon)
        } else {
            try await booking.giveToPayer(amount, .disputeWon)
        }
    }
}

extension GatewayDispute.Movement {
    /// Returns the movement's fee. The gateway charges it in the account's currency, which need not be the payment's.
    fileprivate func fee(of payment: Payment) -> Money {
        guard let settled, settled.currency != payment.money.currency else { return Money(fee, payment.money.currency) }
        return Money(settled.fee, settled.currency)
    }
}
