import DomainCore
import DomainLedger
import DomainPayments

/// Verifies invoices and credit notes:
///
/// - The numbers of an organization and year run from 1 to the stored latest one. Only a ``NumberSeries`` skips any.
/// - A paid order has its invoice, with the same bill, and its credit notes add up to what it counts as credited.
/// - Each document has its transfers, and a credit note has its refund.
struct InvoiceRule: GlobalVerificationRule {
    private static let rule = "invoice"

    /// For each order with refunds, the amounts that it counts minus its credit notes.
    private var credited: [OrderID: OrderBill] = [:]
    private var count = 0

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .invoices:
            let invoice: Invoice = try item.record()
            count += 1
            if invoice.correction != nil { try add(-invoice.bill, to: invoice.order) }
            return Self.numbering(of: invoice) + Self.sources(of: invoice) + (try Self.transfers(of: invoice))
        case .invoiceSequences:
            var key = item.key
            let seller = OrganizationID(try key.number())
            let last = try item.record(InvoiceNumber.self)
            try item.require(BillingKeys.sequence(of: seller, year: last.year))
            return [Self.invoice(last, of: seller)]
        case .orders:
            let order: Order = try item.record()
            if order.billing.refunded != 0 { try add(order.billing.credited, to: order.id) }
            guard let id = order.billing.invoice else { return [] }
            return [
                Expectation(Self.rule, BillingKeys.index(of: id), "the invoice of order \(order.id)") {
                    (entry: InvoiceEntry) in
                    entry.seller == order.organization
                }
            ]
        default: return nil
        }
    }

    func finish(_ report: inout VerificationReport) { report.counts.additional["invoices"] = count }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        for (order, bill) in later.credited.sorted(by: { $0.key < $1.key }) {
            do { try add(bill, to: order) } catch { report.breach(Self.rule, "order \(order): \(error)") }
        }
    }

    func conclude(_ report: inout VerificationReport) {
        for (order, rest) in credited.sorted(by: { $0.key < $1.key }) where rest != OrderBill(rest.currency) {
            report.breach(Self.rule, "the credit notes of order \(order) differ from the amounts that it counts")
        }
    }

    private mutating func add(_ bill: OrderBill, to order: OrderID) throws {
        let sum = credited[order] ?? OrderBill(bill.currency)
        guard sum.currency == bill.currency else {
            throw RecordError("a credit note has another currency than its order")
        }
        credited[order] = sum + bill
    }

    private static func invoice(_ number: InvoiceNumber, of seller: OrganizationID) -> Expectation {
        let key = BillingKeys.invoice(of: seller, year: number.year, number: number.sequence)
        return Expectation(rule, key, "invoice \(number) of organization \(seller)") { (_: Invoice) in true }
    }

    private static func numbering(of invoice: Invoice) -> [Expectation] {
        let number = invoice.number
        let seller = invoice.seller
        let key = BillingKeys.sequence(of: seller, year: number.year)
        let latest = Expectation(rule, key, "the latest number of organization \(seller)") { (last: InvoiceNumber) in
            number.sequence >= 1 && number.sequence <= last.sequence
        }
        guard number.sequence > 1, !NumberSeries.isFirst(number.sequence) else { return [latest] }
        return [latest, Self.invoice(InvoiceNumber(year: number.year, sequence: number.sequence - 1), of: seller)]
    }

    private static func sources(of invoice: Invoice) -> [Expectation] {
        let all = [
            Expectation(rule, OrderKeys.order(invoice.order), "the order of invoice \(invoice.id)") { (order: Order) in
                order.billing.invoice == invoice.correction?.invoice ?? invoice.id
                    && order.billing.payment?.method == invoice.paidBy
                    && order.billing.cashGuarantor == invoice.cashGuarantor
                    && (invoice.correction != nil || order.bill == invoice.bill)
            }
        ]
        guard let id = invoice.correction?.refund else { return all }
        return all + [
            Expectation(rule, refund: id, of: invoice.buyer, "the refund of credit note \(invoice.id)") { refund in
                refund.money == invoice.bill.money && refund.purpose == Payment.Purpose(.order, invoice.order)
            }
        ]
    }

    private static func transfers(of invoice: Invoice) throws -> [Expectation] {
        let legs = OrderBooking(of: invoice).legs
        guard legs.count == invoice.transfers.count else { throw RecordError("an invoice lists the wrong transfers") }
        let reference = invoice.correction?.refund.rawValue ?? invoice.order.rawValue
        return zip(legs, invoice.transfers).map { leg, id in
            Expectation("bill", transfer: id, "transfer \(id) of invoice \(invoice.id)") { found in
                found.label == leg.label && found.debit == leg.debit && found.credit == leg.credit
                    && found.money == leg.money && found.reference == reference
            }
        }
    }
}
