import DomainCore
import KVStore

/// Checks that the sums from which an order's balance is derived equal the sums of its offline payments.
///
/// An order's payments are all in their organization's bucket, so the rule keeps only one bucket's payments in memory.
struct OrderBalanceRule: VerificationRule {
    private static let name = "order-balance"

    private var bucket: Bucket?
    private var payments: [ReservationID: [OfflineSale]] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .offlineSales else { return nil }
        if item.bucket != bucket {
            bucket = item.bucket
            payments = [:]
        }
        let sale: OfflineSale = try item.record()
        payments[sale.order, default: []].append(sale)
        let seen = payments[sale.order, default: []].map(\.payment)
        let key = TicketKeys.reservation(sale.order, of: sale.holder)
        let sums = Expectation(Self.name, key, "the balance of order \(sale.order)") { (order: Reservation) in
            // Compare only at the order's last payment in the scan, when `seen` has all of its payments.
            order.isPaidOnline || seen.count < order.offlinePaymentIDs.count
                || order.staffOrder?.agrees(with: seen) == true
        }
        guard sale.isVoid || !sale.payment.refunds.isEmpty else { return [sums] }
        let leftover = Expectation(Self.name, key) { entry in
            let order = entry.flatMap { try? Stored<Reservation>($0, at: key.bytes).record }
            guard order?.stillCounts(sale.payment) == true else { return nil }
            return "order \(sale.order) counts a void or returned payment as paid: correct "
                + "/organizations/\(sale.organization)/offline-payments/\(sale.id)"
        }
        return [sums, leftover.asWarning]
    }
}

extension StaffOrder {
    /// Returns whether the stored sums match the payments. It tolerates sums that lack void payments, as stored at
    /// level 4, or refunds, as stored at level 5.
    fileprivate func agrees(with payments: [OfflinePayment]) -> Bool {
        var derived = self
        derived.addUp(payments)
        return paidOffline == derived.paidOffline && (voided == derived.voided || price == nil && voided == 0)
            && received - credited == derived.received - derived.credited
            && [0, derived.waivedOffline].contains(waivedOffline)
    }
}

extension Reservation {
    /// Returns whether the order still counts a void or returned payment towards its price, as an earlier release did.
    fileprivate func stillCounts(_ payment: OfflinePayment) -> Bool {
        guard status == .paid, !isPaidOnline, let terms = staffOrder else { return false }
        if payment.isVoid { return terms.voided == 0 }
        return payment.refunds.contains(where: \.isUnclassified) && (isUnpaid || !terms.laterPayments.isEmpty)
    }
}
