import DomainCore
import DomainLedger

/// Checks the fees that recipients bear:
///
/// - A payment's shares add up to its amount, and a fee that the payment has booked was passed on to the shares.
/// - The amount that payments have deducted from a fund is the sum of the fund's fee transfers. ``PaymentSums`` checks
///   the fund's counter.
/// - A fund's fee reserve is the sum of its payments' reserves.
struct FeeSums: GlobalVerificationRule {
    private static let name = "fees"

    /// For each fund, the payments' figure minus the ledger's.
    private var deducted: [LedgerAccount: Int128] = [:]
    private var reserved: [LedgerAccount: Int128] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .payments: add(try item.record(), &report)
        case .transfers:
            let transfer: Transfer = try item.record()
            guard transfer.kind == .gatewayFee else { break }
            if transfer.debit.event != nil { deducted[transfer.debit, default: 0] -= Int128(transfer.money.amount) }
            if transfer.credit.event != nil { deducted[transfer.credit, default: 0] += Int128(transfer.money.amount) }
        case .feeReserves:
            var reader = item.key
            let event = EventID(try reader.number())
            guard let fund = Fund(rawValue: UInt64(try reader.byte())) else { throw RecordError("unknown fund") }
            reserved[Debtor.event(event).account(fund), default: 0] -= Int128(try item.counter())
        default: return nil
        }
        return []
    }

    private mutating func add(_ payment: Payment, _ report: inout VerificationReport) {
        guard let fees = payment.fees, !fees.shares.isEmpty else { return }
        let gross = fees.shares.reduce(Int128(0)) { $0 + Int128($1.gross) }
        if payment.status != .succeeded || gross != payment.money.amount {
            report.breach(Self.name, "payment \(payment.id) of \(payment.money) divides its fees over \(gross)")
        }
        if payment.fee != nil, fees.settled == nil {
            report.breach(Self.name, "the fee of payment \(payment.id) was not passed on to its recipients")
        }
        for (share, reserve) in zip(fees.shares, fees.reserves(of: payment.money)) {
            let account = Debtor.event(share.event).account(share.fund)
            deducted[account, default: 0] += Int128(share.deducted)
            reserved[account, default: 0] += Int128(reserve)
        }
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        deducted.merge(later.deducted, uniquingKeysWith: +)
        reserved.merge(later.reserved, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        for (figure, differences) in [("fee transfers", deducted), ("fee reserve", reserved)] {
            let details = differences.filter { $0.value != 0 }.map {
                "the payments of \($0) differ by \($1) from its \(figure)"
            }
            for detail in details.sorted() { report.breach(Self.name, detail) }
        }
    }
}
