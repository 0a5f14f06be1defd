package import APIRequestHandling
package import APISiteServices
package import DomainDispatch
import KVStore
import NIOCore

/// The bodies of bills, payments, refunds and invoices, and the responses that the pages share with the routes.
package enum BillSchemas {
    package static let tip = IntegerRule.integer(BillPrices.fees, unit: "minor units")

    // MARK: Recorded responses

    /// Returns 200 if the order is closed, or 202 while the gateway or the associate has yet to confirm the payment.
    @Sendable package static func paid(_ view: OrderView) -> RecordedResponse {
        guard view.order.status != .closed else { return OrderSchemas.changed(view) }
        return DispatchResponses.order.recorded(view, status: 202, location: "/v1/orders/\(view.order.id)")
    }

    /// Returns 201 if the refund succeeded, or 202 while the gateway has not decided.
    @Sendable package static func refunded(_ item: OrderRefund) -> RecordedResponse {
        DispatchResponses.refund.recorded(
            item,
            status: item.refund.status == .succeeded ? 201 : 202,
            location: "/v1/refunds/\(item.refund.id)"
        )
    }

    @Sendable package static func repaid(_ item: AssociateRepayment) -> RecordedResponse {
        repayment.recorded(item, location: "/v1/associates/me")
    }

    @Sendable package static func created(_ item: DispatchPromo) -> RecordedResponse {
        promo.recorded(item, location: Endpoint.createDispatchPromo.path)
    }

    @Sendable package static func ended(_ item: DispatchPromo) -> RecordedResponse { promo.recorded(item, status: 200) }

    // MARK: Bills

    package static let bill = ResponseSchema<OrderBill>("Bill", about: "Amounts in minor units.", billMembers)

    package static let billWithEarnings = ResponseSchema<OrderBill>(
        "BillWithEarnings",
        about: "A bill as associates and managers see it.",
        billMembers + earningsMembers
    )

    private static let billMembers: [ResponseSchema<OrderBill>.Member] = [
        .currency("currency") { $0.currency },
        .integer("baseFee", "Or the cancellation fee, if that is due.") { $0.baseFee },
        .integer("time") { $0.time },
        .integer("surcharge") { $0.surcharge },
        .integer("discount") { $0.discount },
        .integer("tax") { $0.tax },
        .integer("tip") { $0.tip },
        .integer("total") { $0.total },
    ]

    private static let earningsMembers: [ResponseSchema<OrderBill>.Member] = [
        .integer("commission", "The platform's share.") { $0.commission },
        .integer("earnings", "What the associate keeps.") { $0.earnings },
    ]

    static let visibleBill = ResponseSchema<(bill: OrderBill, showsEarnings: Bool)>(
        .anyOf([bill.schema, billWithEarnings.schema])
    ) { value, text in
        (value.showsEarnings ? billWithEarnings : bill).write(value.bill, &text)
    }

    private static let methods = OrderPayment.Method.allCases.map(\.name)

    /// An order's payment. Use this schema only for an order that has a payment.
    package static let payment = ResponseSchema<OrderBilling>("OrderPayment", paymentMembers)

    private static let paymentMembers: [ResponseSchema<OrderBilling>.Member] = [
        .choice("type", methods, "`none` if the total is 0 or was waived.") { $0.payment?.method.name ?? "" },
        .choice("status", OrderPayment.Status.allCases.map(\.name)) { $0.payment?.status.name ?? "" },
        .id("id", .orAbsent, "The card payment, under `/v1/payments`.") { $0.payment?.id },
        .text("reason", .orAbsent, "Why it was waived.") { $0.payment?.reason },
        .id(
            "guarantorId",
            .orAbsent,
            "Only in old orders: the manager who was charged commission and tax for the cash."
        ) {
            $0.cashGuarantor
        },
        .integer("refunded", "Including pending refunds.") { $0.refunded },
        .integer("disputed", "The part of the bill that is currently charged back.") { $0.disputed },
        .member("settlement", .choice(OrderSettlement.allCases.map(\.name)), .orAbsent, "Absent without an invoice.") {
            $0.settlement?.name
        },
    ]

    // MARK: Invoices and refunds

    static let invoice = ResponseSchema<InvoiceView>("Invoice", invoiceMembers + serviceMembers)

    private static let invoiceMembers: [ResponseSchema<InvoiceView>.Member] = [
        .id("id") { $0.invoice.id },
        .text("number", "Counts up for each organization and year, in its time zone.") {
            $0.invoice.number.description
        },
        .choice("kind", Invoice.kindNames) { $0.invoice.kindName },
        .id("orderId") { $0.invoice.order },
        .time("issuedAt") { $0.invoice.issuedAt },
        .member("seller", seller) { $0.invoice },
        .member("buyer", buyer) { $0.invoice },
        .choice("paidBy", methods, "`none` if the total is 0.") { $0.invoice.paidBy.name },
        .member("bill", visibleBill, "A credit note has the amounts that it returns, as positive numbers.") {
            ($0.invoice.bill, $0.showsEarnings)
        },
    ]

    private static let serviceMembers: [ResponseSchema<InvoiceView>.Member] = [
        .text("serviceName") { $0.invoice.serviceName },
        .integer("minutes", .orNull, "Null for a cancellation fee.") { $0.invoice.minutes.map { Int64($0) } },
        .integer("taxBasisPoints") { Int64($0.invoice.taxBasisPoints) },
        .id("invoiceId", .orAbsent, "The invoice that a credit note corrects.") { $0.invoice.correction?.invoice },
        .id("refundId", .orAbsent, "A credit note's refund.") { $0.invoice.correction?.refund },
    ]

    private static let seller = ResponseSchema<Invoice>(
        "InvoiceSeller",
        [
            .id("organizationId") { $0.seller },
            .text("name") { $0.sellerName },
        ]
    )

    private static let buyer = ResponseSchema<Invoice>(
        "InvoiceBuyer",
        [
            .id("userId", "A caller's id belongs to no account.") { $0.buyer },
            .text("name") { $0.buyerName },
        ]
    )

    static let refund = ResponseSchema<OrderRefund>("OrderRefund", refundMembers)

    private static let refundMembers: [ResponseSchema<OrderRefund>.Member] = [
        .id("id") { $0.refund.id },
        .choice("status", Refund.Status.allCases.map(\.name)) { $0.refund.status.name },
        .choice("to", Refund.Target.allCases.map(\.name), "A failed card refund goes to the wallet.") {
            $0.refund.target.name
        },
        .integer("amount") { $0.refund.money.amount },
        .currency("currency") { $0.refund.money.currency },
        .time("createdAt") { $0.refund.begun },
        .flag("external", "Whether it was made in the gateway's dashboard.") { $0.refund.isExternal },
        .id("orderId") { $0.creditNote.order },
        .id("creditNoteId", "Under `/v1/invoices`.") { $0.creditNote.id },
        .member("creditNote", invoice) { InvoiceView($0.creditNote, showsEarnings: $0.showsEarnings) },
    ]

    // MARK: Associates and promo codes

    static let entry = ResponseSchema<AssociateEntry>("AssociateEntry", entryMembers)

    private static let entryMembers: [ResponseSchema<AssociateEntry>.Member] = [
        .id("id", "The transaction.") { $0.posting.transfer },
        .choice("kind", Transfer.NamedKind.allCases.map(\.name)) { $0.posting.entry.namedKind.name },
        .text("label", .orAbsent, "A more specific reason than `kind`, such as `order-tax-refund`.") {
            $0.posting.entry.labelName
        },
        .integer("amount", "Negative if it lowers the balance.") { $0.posting.entry.money.amount },
        .currency("currency") { $0.posting.entry.money.currency },
        .time("createdAt") { $0.posting.at.instant },
        .id("orderId", .orAbsent, "Also for a refund or a chargeback.") { $0.order },
    ]

    static let repayment = ResponseSchema<AssociateRepayment>(
        "AssociateRepayment",
        [
            .id("id", "The transaction.") { $0.id },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .integer("balance", "The associate's balance afterwards.") { $0.balance },
            .time("createdAt") { $0.at },
        ]
    )

    static let promo = ResponseSchema<DispatchPromo>("DispatchPromoCode", promoMembers)

    private static let promoMembers: [ResponseSchema<DispatchPromo>.Member] = [
        .id("id") { $0.id },
        .text("code", "In upper case.") { $0.terms.code },
        .currency("currency") { $0.currency },
        .integer("percentOff", .orAbsent) { $0.terms.percentOff },
        .integer("amountOff", .orAbsent) { $0.terms.amountOff },
        .integer("maxDiscount") { $0.terms.maxDiscount },
        .integer("budget") { $0.budget },
        .integer("reserved", "Set aside for requests and unpaid orders.") { $0.reserved },
        .integer("used", "The discounts of closed orders.") { $0.used },
        .integer("remaining") { $0.remaining },
        .time("startsAt", .orAbsent) { $0.startsAt },
        .time("endsAt", .orAbsent) { $0.endsAt },
        .id("organizationId", .orAbsent, "Without it, the site's charity and approved organizers take the code.") {
            $0.organization
        },
        .time("createdAt") { $0.createdAt },
    ]
}
