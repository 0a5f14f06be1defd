import DomainCore
import DomainLedger
import KVStore

/// Sums each user's top-ups and payments, and compares the sums with the counters of ``TopUpLimits`` at the end of each
/// bucket.
struct TopUpSums: VerificationRule {
    private struct Sums: Hashable {
        var unsettled: Int128 = 0
        var takenIn: Int128 = 0
    }

    private var bucket: Bucket?
    private var counters: [UserID: Sums] = [:]
    private var sums: [UserID: Sums] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var reader = item.key
        switch item.table {
        case .topUps:
            let topUp: TopUp = try item.record()
            try item.require(WalletKeys.topUp(topUp.id, of: topUp.user))
            report.counts.topUps += 1
            enter(item, &report)
            add(topUp)
            return [Self.of(topUp)]
        case .payments:
            let payment: Payment = try item.record()
            enter(item, &report)
            if payment.status == .processing, let weight = payment.unsettledWeight {
                sums[payment.payer, default: Sums()].unsettled += Int128(weight)
            }
            return Self.topUp(of: payment)
        case .unsettledTopUps:
            enter(item, &report)
            counters[UserID(try reader.number()), default: Sums()].unsettled = Int128(try item.counter())
        case .takenIn:
            enter(item, &report)
            counters[UserID(try reader.number()), default: Sums()].takenIn = Int128(try item.counter())
        case .transfers: return Self.topUp(of: try item.record(Transfer.self))
        default: return nil
        }
        return []
    }

    /// Top-ups of stored format 1 have no weight and are not counted.
    private mutating func add(_ topUp: TopUp) {
        guard let weight = topUp.unsettledWeight else { return }
        if topUp.status == .processing { sums[topUp.user, default: Sums()].unsettled += Int128(weight) }
        if topUp.status != .declined { sums[topUp.user, default: Sums()].takenIn += Int128(topUp.money.amount) }
    }

    mutating func finish(_ report: inout VerificationReport) {
        for user in Set(counters.keys).union(sums.keys).sorted() {
            let counter = counters[user] ?? Sums()
            let sum = sums[user] ?? Sums()
            if counter.unsettled != sum.unsettled {
                report.breach(
                    "top-up-counters",
                    "user \(user) is counted with \(counter.unsettled) unsettled, the top-ups add up to \(sum.unsettled)"
                )
            }
            if counter.takenIn != sum.takenIn {
                report.breach(
                    "top-up-counters",
                    "user \(user) is counted with \(counter.takenIn) taken in, the top-ups add up to \(sum.takenIn)"
                )
            }
        }
        counters = [:]
        sums = [:]
    }

    private mutating func enter(_ item: ScannedEntry, _ report: inout VerificationReport) {
        guard item.bucket != bucket else { return }
        finish(&report)
        bucket = item.bucket
    }
}

extension TopUpSums {
    private static func of(_ topUp: TopUp) -> Expectation {
        Expectation("top-up", transfer: topUp.id, "the transfer of top-up \(topUp.id)") {
            (transfer: Transfer) in
            transfer.state == topUp.transferState && transfer.money == topUp.money
                && transfer.credit == .wallet(topUp.user)
        }
    }

    private static func topUp(of transfer: Transfer) -> [Expectation] {
        guard transfer.kind == .topUp else { return [] }
        let key = WalletKeys.topUp(TransferID(transfer.reference), of: transfer.referenceOwner)
        return [
            Expectation("top-up", key, "the top-up of transfer \(transfer.id)") { (topUp: TopUp) in
                topUp.transferState == transfer.state && topUp.money == transfer.money
            }
        ]
    }

    private static func topUp(of payment: Payment) -> [Expectation] {
        guard payment.purpose.kind == .topUp else { return [] }
        let key = WalletKeys.topUp(TransferID(payment.purpose.id), of: payment.payer)
        return [
            Expectation("payment", key, "the top-up of payment \(payment.id)") { (topUp: TopUp) in
                topUp.payment == payment.id && topUp.status.name == payment.status.name && topUp.money == payment.money
            }
        ]
    }
}

extension TopUp {
    /// The transfer state that corresponds to the top-up's status.
    fileprivate var transferState: Transfer.State {
        switch status {
        case .processing: .pending
        case .succeeded: .posted
        case .declined: .voided
        }
    }
}
