import DomainCore
import DomainLedger
import KVStore

/// Checks debts and the overlap of refunds and chargebacks:
///
/// - Every wallet and event below zero is in the list of debtors.
/// - Each settlement has its transfers, and a debtor's reversible amount equals the write-offs less their reversals.
/// - A payment's withheld and reclaimed amounts (see ``Repayment``) equal the sums of their transfers.
/// - The payments and refunds that an external refund or a ``PayoutFlag`` names exist.
///
/// These records are rare, so the sums are kept until the end of the scan.
struct DebtSums: GlobalVerificationRule {
    private var withheld: [PaymentID: Int128] = [:]
    private var reclaimed: [PaymentID: Int128] = [:]
    /// For each key of ``WriteOffs``, the settlements' sum minus the record's.
    private var writtenOff: [[UInt8]: Int128] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .balances: return try Self.listing(of: item)
        case .debtors: try item.require(DebtKeys.debtor(try item.record()))
        case .debtSettlements: return try check(try item.record(), item)
        case .writeOffs:
            var reader = item.key
            let kind = try reader.byte()
            let id = try reader.number()
            let currency = try reader.currency()
            let debtor: Debtor =
                kind == 1 ? .user(UserID(id)) : kind == 2 ? .event(EventID(id)) : .associate(UserID(id))
            let key = DebtKeys.writeOffs(of: DebtAccount(debtor, currency))
            try item.require(key)
            for open in try item.record(WriteOffs.self).items {
                writtenOff[key.bytes, default: 0] -= Int128(open.amount)
            }
        case .payments: add(try item.record(Payment.self), &report)
        case .refunds:
            let refund: Refund = try item.record()
            if refund.isResend, let id = refund.payment { withheld[id, default: 0] += Int128(refund.money.amount) }
        case .transfers: add(try item.record(Transfer.self))
        case .externalRefunds: return try Self.check(try item.record(), item)
        case .payoutFlags:
            let flag: PayoutFlag = try item.record()
            try item.require(flag.key)
            let key = PaymentKeys.payment(flag.payment, of: flag.payer)
            return [
                Expectation("payout", key, "the payment that flags event \(flag.event)") { (payment: Payment) in
                    payment.purpose.kind == .topUp || payment.repayment.firstTaken != nil
                }
            ]
        default: return nil
        }
        return []
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        withheld.merge(later.withheld, uniquingKeysWith: +)
        reclaimed.merge(later.reclaimed, uniquingKeysWith: +)
        writtenOff.merge(later.writtenOff, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        for (name, differences) in [("withheld", withheld), ("reclaimed", reclaimed)] {
            for (payment, difference) in differences.sorted(by: { $0.key < $1.key }) where difference != 0 {
                report.breach(
                    "refund",
                    "payment \(payment) counts \(difference) as \(name) without a matching transfer"
                )
            }
        }
        for difference in writtenOff.values.sorted() where difference != 0 {
            report.breach("debt", "a debtor's write-offs differ by \(difference) from the amount that is reversible")
        }
    }

    private mutating func add(_ payment: Payment, _ report: inout VerificationReport) {
        guard payment.withheld != 0 || payment.reclaimed != 0 else { return }
        withheld[payment.id, default: 0] += Int128(payment.withheld)
        reclaimed[payment.id, default: 0] += Int128(payment.reclaimed)
        guard min(payment.withheld, payment.reclaimed) != 0 else { return }
        report.breach(
            "refund",
            "payment \(payment.id) has \(payment.withheld) withheld, \(payment.reclaimed) reclaimed"
        )
    }

    private mutating func add(_ transfer: Transfer) {
        let payment = PaymentID(transfer.reference)
        let amount = Int128(transfer.money.amount)
        let isToGateway = if case .platform(.gatewayClearing, _) = transfer.credit { true } else { false }
        if transfer.label == .withheld { withheld[payment, default: 0] += isToGateway ? amount : -amount }
        if transfer.label == .reclaimed { reclaimed[payment, default: 0] += isToGateway ? -amount : amount }
    }

    private static func listing(of balance: ScannedEntry) throws -> [Expectation] {
        guard try balance.counter() < 0 else { return [] }
        var reader = balance.key
        let account = try LedgerKeys.account(&reader)
        let debtor: Debtor? =
            if case .wallet(let user) = account { .user(user) } else { account.event.map { .event($0) } }
        guard let debtor else { return [] }
        let key = DebtKeys.debtor(DebtAccount(debtor, try reader.currency()))
        return [Expectation("debt", key, "the listing of the debt of \(account)") { (_: DebtAccount) in true }]
    }

    private mutating func check(_ settlement: DebtSettlement, _ item: ScannedEntry) throws -> [Expectation] {
        try item.require(DebtKeys.settlement(settlement.id))
        if settlement.kind != .repayment {
            let amount = Int128(settlement.money.amount)
            let key = DebtKeys.writeOffs(of: settlement.account).bytes
            writtenOff[key, default: 0] += settlement.kind == .writeOff ? amount : -amount
        }
        return settlement.parts.map { part in
            let label = "transfer \(part.transfer) of settlement \(settlement.id)"
            return Expectation("debt", transfer: part.transfer, label) { (found: Transfer) in
                found.label == settlement.kind.label && found.money == Money(part.amount, settlement.account.currency)
                    && [found.debit, found.credit].contains(settlement.debtor.account(part.fund))
            }
        }
    }

    private static func check(_ external: ExternalRefund, _ item: ScannedEntry) throws -> [Expectation] {
        try item.require(external.key)
        let label = "of the gateway's refund \(external.id)"
        let key = PaymentKeys.payment(external.payment, of: external.payer)
        let payment = Expectation("refund", key, "the payment \(label)") { (_: Payment) in true }
        let refunds = external.refunds.map { id in
            Expectation("refund", RefundKeys.refund(id, of: external.payer), "the record \(label)") {
                (found: Refund) in found.isExternal && found.payment == external.payment
            }
        }
        return [payment] + refunds
    }
}
