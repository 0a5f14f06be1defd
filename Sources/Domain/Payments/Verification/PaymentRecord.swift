internal import DomainCore
internal import DomainLedger
internal import KVStore

/// A payment, refund, payout or dispute row, decoded for verification.
enum PaymentRecord {
    case payment(Payment)
    case payer(PaymentID, UserID)
    case unmatched(UnmatchedIntent)
    case refund(Refund)
    case refundPayer(RefundID, UserID)
    case eventRefund(EventRefund, of: EventID)
    case spent(EventID, Fund, EventFunds.Use, Int64)
    case openRefunds(EventID, Int64)
    case payout(Payout)
    case payoutIndexEntry(PayoutIndexEntry)
    case dispute(Dispute)
    case debtSettlement(DebtSettlement)

    /// Returns nil if the key belongs to another capability.
    ///
    /// - Throws: If the value does not match its key.
    init?(_ item: ScannedEntry) throws {
        var reader = item.key
        switch reader.table {
        case .payments:
            let payment: Payment = try item.record()
            try item.require(PaymentKeys.payment(payment.id, of: payment.payer))
            self = .payment(payment)
        case .payers:
            let owner: PayerOf = try item.record()
            self = .payer(PaymentID(try reader.number()), owner.payer)
        case .unmatchedIntents: self = .unmatched(try item.record())
        case .refunds:
            let refund: Refund = try item.record()
            try item.require(RefundKeys.refund(refund.id, of: refund.payer))
            self = .refund(refund)
        case .refundPayers:
            let owner: PayerOf = try item.record()
            self = .refundPayer(RefundID(try reader.number()), owner.payer)
        case .refundsOfEvents: self = .eventRefund(try item.record(), of: EventID(try reader.number()))
        case .spentFunds:
            let event = EventID(try reader.number())
            guard let purse = Fund(rawValue: UInt64(try reader.byte())),
                let use = EventFunds.Use(rawValue: try reader.byte())
            else { throw RecordError("unknown counter kind") }
            self = .spent(event, purse, use, try item.counter())
        case .openRefunds: self = .openRefunds(EventID(try reader.number()), try item.counter())
        case .payouts, .associatePayouts:
            let payout: Payout = try item.record()
            try item.require(payout.key)
            self = .payout(payout)
        case .disputes:
            let dispute: Dispute = try item.record()
            try item.require(DisputeKeys.dispute(dispute.id, of: dispute.payment, dispute.payer))
            self = .dispute(dispute)
        case .payoutEvents, .payoutList: self = .payoutIndexEntry(try item.record())
        case .debtSettlements: self = .debtSettlement(try item.record())
        default: return nil
        }
    }

    // MARK: Cross-record expectations

    /// The invariants that link this record to others:
    ///
    /// - A payment and its purpose have matching statuses, so no money is held at the gateway without an open payment.
    /// - Refunds and payouts have their transfers, and are indexed under the events that fund them.
    var expectations: [Expectation] {
        switch self {
        case .payment(let payment): return Self.of(payment)
        case .payer(let id, let user):
            return [
                Expectation("payment", PaymentKeys.payment(id, of: user), "payment \(id)") { (_: Payment) in true }
            ]
        case .unmatched(let unmatched):
            let key = LedgerKeys.transfer(unmatched.transfer)
            return [
                Expectation("payment", key, "the transfer of money that belongs to no payment") { (found: Transfer) in
                    found.kind == .unmatched && found.state == .posted
                }
            ]
        case .refund(let refund): return Self.of(refund)
        case .refundPayer(let id, let user):
            return [Expectation("refund", RefundKeys.refund(id, of: user), "refund \(id)") { (_: Refund) in true }]
        case .eventRefund(let listed, let event):
            let key = RefundKeys.refund(listed.refund, of: listed.payer)
            return [
                Expectation("refund", key, "refund \(listed.refund) of event \(event)") { (refund: Refund) in
                    refund.shares.contains { $0.event == event }
                }
            ]
        case .payout(let payout): return Self.of(payout)
        case .payoutIndexEntry(let entry):
            return [Expectation("payout", entry.payoutKey, "payout \(entry.payout)") { (_: Payout) in true }]
        case .dispute(let dispute):
            let key = PaymentKeys.payment(dispute.payment, of: dispute.payer)
            return [Expectation("dispute", key, "the payment of dispute \(dispute.id)") { (_: Payment) in true }]
        case .spent, .openRefunds, .debtSettlement: return []
        }
    }

    private static func of(_ payment: Payment) -> [Expectation] {
        let id = payment.id
        let owner = Expectation("payment", PaymentKeys.payer(of: id), "the payer by id of payment \(id)") {
            (owner: PayerOf) in owner.payer == payment.payer
        }
        return [owner]
    }

    private static func of(_ refund: Refund) -> [Expectation] {
        let id = refund.id
        let owner = Expectation("refund", RefundKeys.payer(of: id), "the payer by id of refund \(id)") {
            (owner: PayerOf) in owner.payer == refund.payer
        }
        let state: Transfer.State = refund.status == .processing ? .pending : .posted
        let movements = refund.shares.flatMap { share in
            share.transfers.map { transfer in
                Expectation("refund", LedgerKeys.transfer(transfer), "transfer \(transfer) of refund \(id)") {
                    (found: Transfer) in found.state == state && found.reference == id.rawValue
                }
            }
        }
        let listings = refund.shares.compactMap(\.event).map { event in
            Expectation("refund", RefundKeys.refund(id, of: event), "refund \(id) at event \(event)") {
                (found: EventRefund) in found.payer == refund.payer
            }
        }
        return [owner] + movements + listings
    }

    private static func of(_ payout: Payout) -> [Expectation] {
        let state: Transfer.State = payout.status.isOpen ? .pending : payout.status == .paid ? .posted : .voided
        let movements = payout.transfers.map { transfer in
            Expectation("payout", LedgerKeys.transfer(transfer), "transfer \(transfer) of payout \(payout.id)") {
                (found: Transfer) in found.state == state && found.reference == payout.id.rawValue
            }
        }
        let listings = [PayoutKeys.event(of: payout.id), PayoutKeys.listing(payout.id)].map { key in
            Expectation("payout", key, "a listing of payout \(payout.id)") { (found: PayoutIndexEntry) in
                found.payoutKey == payout.key
            }
        }
        return movements + listings
    }

    /// Returns the expectation that a transfer's reference exists, or nil if the transfer matches no payment.
    private static func reference(of transfer: Transfer) -> Expectation? {
        let label = "the reference of transfer \(transfer.id)"
        if DebtSettlement.Kind.allCases.contains(where: { $0.label == transfer.label }) {
            let key = DebtKeys.settlement(TransferID(transfer.reference))
            return Expectation("debt", key, label) { (found: DebtSettlement) in
                found.parts.contains { $0.transfer == transfer.id }
            }
        }
        // A repayment to a guest refers to the admin who recorded it.
        if case .wallet(let user) = transfer.debit, user.isGuest, case .platform(.bank, _) = transfer.credit {
            return nil
        }
        if transfer.kind == .refund, transfer.label?.isOrderPart != false {
            let key = RefundKeys.payer(of: RefundID(transfer.reference))
            return Expectation("refund", key, label) { (_: PayerOf) in true }
        }
        if transfer.kind == .payout {
            let key = PayoutKeys.event(of: PayoutID(transfer.reference))
            return Expectation("payout", key, label) { (_: PayoutIndexEntry) in true }
        }
        guard let id = PaymentID(checking: transfer.reference) else { return nil }
        return Expectation("payment", PaymentKeys.payer(of: id), label) { (_: PayerOf) in true }
    }

    /// Checks that a transfer made for a payment, a refund or a payout refers to it.
    static func references(_ item: ScannedEntry) throws -> [Expectation] {
        guard item.table == .transfers else { return [] }
        let transfer: Transfer = try item.record()
        let kinds: [Transfer.Kind] = [.gatewayFee, .refund, .unmatched, .payout, .dispute, .disputeWon]
        guard kinds.contains(transfer.kind), transfer.reference != 0 || transfer.label == nil else { return [] }
        return reference(of: transfer).map { [$0] } ?? []
    }
}
