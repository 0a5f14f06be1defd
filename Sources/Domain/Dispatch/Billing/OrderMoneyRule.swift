import DomainCore
import DomainLedger
import DomainPayments

/// Verifies that bills equal transfers:
///
/// - The bill of an order that has ended follows from its prices, its minutes, its promo code and its correction.
/// - For each associate, currency and part, the transfers add up to the invoiced bills less their credit notes and
///   chargebacks. ``InvoiceRule`` checks each invoice's own transfers, so this finds any further ones.
/// - An order and its card payment agree in status and amounts.
struct OrderMoneyRule: GlobalVerificationRule {
    private static let rule = "bill"

    private struct Part: Hashable {
        let label: Transfer.Label
        /// Nil for tax, whose transfers do not name the associate.
        let associate: UserID?
        let currency: Currency
    }

    /// The bills minus the transfers.
    private var differences: [Part: Int128] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .orders: return check(try item.record(Order.self), &report)
        case .transfers: subtract(try item.record(Transfer.self))
        case .payments: return Self.order(of: try item.record(Payment.self))
        default: return nil
        }
        return []
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        differences.merge(later.differences, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        let details = differences.filter { $0.value != 0 }.map { part, difference in
            let owner = part.associate.map { " of associate \($0)" } ?? ""
            return "the bills\(owner) exceed the \(part.label.name) transfers by \(difference) \(part.currency)"
        }
        for detail in details.sorted() { report.breach(Self.rule, detail) }
    }

    private mutating func check(_ order: Order, _ report: inout VerificationReport) -> [Expectation] {
        let billing = order.billing
        if order.endedAt != nil, order.bill != order.computedBill {
            report.breach(Self.rule, "the bill of order \(order.id) does not follow from its prices")
        }
        if billing.cashGuarantor != nil, billing.payment?.method != .cash || billing.invoice == nil {
            report.breach(Self.rule, "order \(order.id) has a guarantor, and was not paid in cash")
        }
        let isPaid = billing.payment?.status == .succeeded
        if isPaid != (billing.invoice != nil) || isPaid && order.status != .closed
            || (billing.payment?.status == .processing) != (order.status == .processing)
        {
            report.breach(
                Self.rule,
                "order \(order.id) has a payment that does not fit the status \(order.status.name)"
            )
        }
        if !(order.bill - billing.credited).isConsistent {
            report.breach(Self.rule, "the credit notes of order \(order.id) exceed its bill")
        }
        if let net = billing.net { add(net, of: order) }
        guard let id = billing.payment?.id else { return [] }
        return [
            Expectation(Self.rule, payment: id, of: order.requester, "the payment of order \(order.id)") { payment in
                payment.purpose == Payment.Purpose(.order, order.id)
                    && payment.status.name == billing.payment?.status.name
            }
        ]
    }

    private mutating func add(_ net: OrderBill, of order: Order) {
        let isCash = order.billing.payment?.method == .cash
        let amounts = [isCash ? 0 : net.total - net.tax, net.tax, net.discount, net.commission]
        for (label, amount) in zip(Transfer.Label.orderParts, amounts) where amount != 0 {
            let user = label == .orderCommission ? order.billing.cashGuarantor ?? order.associate : order.associate
            let part = Part(label: label, associate: label == .orderTax ? nil : user, currency: net.currency)
            differences[part, default: 0] += Int128(amount)
        }
    }

    /// A pending transfer counts: it belongs to a refund, whose credit note is already issued.
    private mutating func subtract(_ transfer: Transfer) {
        guard let found = OrderPart(transfer), transfer.state == .posted || transfer.state == .pending else { return }
        let user = found.label == .orderTax ? nil : found.associate
        let part = Part(label: found.label, associate: user, currency: found.money.currency)
        differences[part, default: 0] -= Int128(found.money.amount)
    }

    private static func order(of payment: Payment) -> [Expectation] {
        guard payment.purpose.kind == .order, payment.status != .declined else { return [] }
        let key = OrderKeys.order(OrderID(payment.purpose.id))
        return [
            Expectation(rule, key, "the order of payment \(payment.id)") { (order: Order) in
                order.billing.payment?.id == payment.id && order.bill.money == payment.money
                    && order.billing.refunded == payment.refunded && order.billing.disputed <= payment.disputed
            }
        ]
    }
}
