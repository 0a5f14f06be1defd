import DomainCore
import DomainLedger
import KVStore

/// A payment, refund, payout or dispute row, decoded for verification.
enum PaymentRecord {
    case payment(Payment)
    case unmatched(UnmatchedIntent)
    case refund(Refund)
    case spent(EventID, Fund, EventFunds.Use, Int64)
    case openRefunds(EventID, Int64)
    case payout(Payout)
    case dispute(Dispute)
    case debtSettlement(DebtSettlement)

    /// Returns nil if the key belongs to another capability.
    ///
    /// - Throws: If the value does not match its key.
    init?(_ item: ScannedEntry) throws {
        var reader = item.key
        switch reader.table {
        case .payments: self = .payment(try item.record())
        case .unmatchedIntents: self = .unmatched(try item.record())
        case .refunds: self = .refund(try item.record())
        case .spentFunds:
            let event = EventID(try reader.number())
            guard let purse = Fund(rawValue: UInt64(try reader.byte())),
                let use = EventFunds.Use(rawValue: try reader.byte())
            else { throw RecordError("unknown counter kind") }
            self = .spent(event, purse, use, try item.counter())
        case .openRefunds: self = .openRefunds(EventID(try reader.number()), try item.counter())
        case .payouts, .associatePayouts: self = .payout(try item.record())
        case .disputes:
            let dispute: Dispute = try item.record()
            try item.require(DisputeKeys.dispute(dispute.id, of: dispute.payment, dispute.payer))
            self = .dispute(dispute)
        case .debtSettlements: self = .debtSettlement(try item.record())
        default: return nil
        }
    }

    // MARK: Cross-record expectations

    /// Expects that refunds, payouts and unmatched charges have their transfers, and that disputes have their payments.
    var expectations: [Expectation] {
        switch self {
        case .unmatched(let unmatched):
            let key = LedgerKeys.transfer(unmatched.transfer)
            return [
                Expectation("payment", key, "the transfer of money that belongs to no payment") { (found: Transfer) in
                    found.kind == .unmatched && found.state == .posted
                }
            ]
        case .refund(let refund): return Self.of(refund)
        case .payout(let payout): return Self.of(payout)
        case .dispute(let dispute):
            let key = PaymentKeys.payment(dispute.payment, of: dispute.payer)
            return [Expectation("dispute", key, "the payment of dispute \(dispute.id)") { (_: Payment) in true }]
        case .payment, .spent, .openRefunds, .debtSettlement: return []
        }
    }

    private static func of(_ refund: Refund) -> [Expectation] {
        let id = refund.id
        let state: Transfer.State = refund.status == .processing ? .pending : .posted
        return refund.shares.flatMap { share in
            share.transfers.map { transfer in
                Expectation("refund", transfer: transfer, "transfer \(transfer) of refund \(id)") {
                    (found: Transfer) in found.state == state && found.reference == id.rawValue
                }
            }
        }
    }

    private static func of(_ payout: Payout) -> [Expectation] {
        let state: Transfer.State = payout.status.isOpen ? .pending : payout.status == .paid ? .posted : .voided
        return payout.transfers.map { transfer in
            Expectation("payout", transfer: transfer, "transfer \(transfer) of payout \(payout.id)") {
                (found: Transfer) in found.state == state && found.reference == payout.id.rawValue
            }
        }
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
        // The repayment of an owed refund refers to the admin who recorded it.
        if transfer.kind == .refund, case .wallet = transfer.debit, case .platform(.bank, _) = transfer.credit {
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

    /// Checks that a transfer made for a payment, a refund or a payout refers to an existing record. Returns nil for
    /// other tables.
    static func references(_ item: ScannedEntry) throws -> [Expectation]? {
        guard item.table == .transfers else { return nil }
        let transfer: Transfer = try item.record()
        let kinds: [Transfer.Kind] = [.gatewayFee, .refund, .unmatched, .payout, .dispute, .disputeWon]
        guard kinds.contains(transfer.kind), transfer.reference != 0 || transfer.label == nil else { return [] }
        return reference(of: transfer).map { [$0] } ?? []
    }
}
