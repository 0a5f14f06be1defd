import DomainCore

/// Sums refunds, disputes and payouts, and compares the sums with the counters of payments and events.
///
/// Refunds are stored with their payers, and counters with their events, so the sums for each event are kept until the
/// end of the scan.
struct PaymentSums: GlobalVerificationRule {
    private struct Spent: Hashable, Comparable {
        let event: EventID
        let purse: Fund
        let use: EventFunds.Use

        static func < (a: Spent, b: Spent) -> Bool {
            (a.event, a.purse.rawValue, a.use.rawValue) < (b.event, b.purse.rawValue, b.use.rawValue)
        }
    }

    private var bucket: Bucket?
    /// For each payment in the bucket, its refunded amount minus the sum of its refunds.
    private var refunded: [PaymentID: Int128] = [:]
    private var disputed: [PaymentID: Int128] = [:]
    /// The values of the events' ``EventFunds`` counters.
    private var counted: [Spent: Int128] = [:]
    /// The same figures, summed from the records.
    private var spent: [Spent: Int128] = [:]
    /// For each event, the number of its processing refunds minus its counter.
    private var open: [EventID: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard let record = try PaymentRecord(item) else { return try PaymentRecord.references(item) }
        if item.bucket != bucket {
            comparePayments(&report)
            bucket = item.bucket
        }
        add(record, &report)
        return record.expectations
    }

    private mutating func add(_ record: PaymentRecord, _ report: inout VerificationReport) {
        switch record {
        case .payment(let payment):
            report.counts.payments += 1
            refunded[payment.id, default: 0] += Int128(payment.refunded)
            disputed[payment.id, default: 0] += Int128(payment.disputed)
            for share in payment.fees?.shares ?? [] {
                spent[Spent(event: share.event, purse: share.fund, use: .fees), default: 0] += Int128(share.deducted)
            }
            if !(0...payment.money.amount).contains(payment.refunded) {
                report.breach("refund", "payment \(payment.id) has \(payment.refunded) of \(payment.money) refunded")
            }
        case .refund(let refund):
            report.counts.refunds += 1
            if let payment = refund.payment, !refund.isResend {
                refunded[payment, default: 0] -= Int128(refund.money.amount)
            }
            for share in refund.shares {
                guard let event = share.event else { continue }
                spent[Spent(event: event, purse: share.purse, use: .refunded), default: 0] += Int128(share.amount)
                if refund.status == .processing { open[event, default: 0] += 1 }
            }
        case .dispute(let dispute):
            for share in dispute.shares {
                disputed[dispute.payment, default: 0] -= Int128(share.amount)
                guard let event = share.event, !share.isLoss else { continue }
                spent[Spent(event: event, purse: share.purse, use: .disputed), default: 0] += Int128(share.amount)
            }
        case .debtSettlement(let settlement):
            guard case .event(let event) = settlement.debtor else { break }
            for part in settlement.parts {
                let counterKey = Spent(event: event, purse: part.fund, use: .debtSettled)
                spent[counterKey, default: 0] += Int128(settlement.outflow(of: part))
            }
        case .spent(let event, let purse, let use, let value):
            counted[Spent(event: event, purse: purse, use: use)] = Int128(value)
        case .openRefunds(let event, let value): open[event, default: 0] -= value
        case .payout(let payout) where !payout.status.isUndone && payout.associate == nil:
            let counterKey = Spent(event: payout.event, purse: payout.purse, use: .paidOut)
            spent[counterKey, default: 0] += Int128(payout.money.amount)
        case .unmatched, .payout: break
        }
    }

    mutating func finish(_ report: inout VerificationReport) { comparePayments(&report) }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        counted.merge(later.counted, uniquingKeysWith: +)
        spent.merge(later.spent, uniquingKeysWith: +)
        open.merge(later.open, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        for counterKey in Set(counted.keys).union(spent.keys).sorted() {
            let count = counted[counterKey] ?? 0
            let sum = spent[counterKey] ?? 0
            guard count != sum else { continue }
            let label = "event \(counterKey.event) counts \(count) as \(counterKey.use) from its \(counterKey.purse)"
            report.breach("event-funds", "\(label), the records add up to \(sum)")
        }
        for (event, difference) in open.sorted(by: { $0.key < $1.key }) where difference != 0 {
            report.breach("event-funds", "event \(event) counts \(-difference) open refunds too many")
        }
    }

    private mutating func comparePayments(_ report: inout VerificationReport) {
        for (payment, difference) in refunded.sorted(by: { $0.key < $1.key }) where difference != 0 {
            report.breach("refund", "payment \(payment) counts \(difference) as refunded without a matching refund")
        }
        for (payment, difference) in disputed.sorted(by: { $0.key < $1.key }) where difference != 0 {
            report.breach("dispute", "payment \(payment) counts \(difference) as disputed without a matching dispute")
        }
        refunded = [:]
        disputed = [:]
    }
}
