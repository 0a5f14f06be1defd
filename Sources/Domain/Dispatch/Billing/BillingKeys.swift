import DomainCore

enum BillingKeys {
    private static let promoBucket = Bucket(of: "dispatch-promos")

    static let promos = DomainKey(.dispatchPromos, in: promoBucket)

    static func promo(_ code: String) -> DomainKey { promos.appending(code) }

    static func use(of code: String, by request: UInt64) -> DomainKey {
        DomainKey(.dispatchPromoUses, in: promoBucket).appending(code).appending(request)
    }

    static func invoices(of organization: OrganizationID, year: Int? = nil) -> DomainKey {
        let all = DomainKey(.invoices, in: Bucket(of: organization)).appending(organization)
        return year.map { all.appendingNewestFirst(UInt64($0)) } ?? all
    }

    static func invoice(of organization: OrganizationID, year: Int, number: UInt64) -> DomainKey {
        invoices(of: organization, year: year).appendingNewestFirst(number)
    }

    static func sequence(of organization: OrganizationID, year: Int) -> DomainKey {
        DomainKey(.invoiceSequences, in: Bucket(of: organization)).appending(organization).appending(UInt64(year))
    }

    static func index(of invoice: InvoiceID) -> DomainKey {
        DomainKey(.invoiceIndex, in: invoice.bucket).appending(invoice)
    }

    static func creditNotes(of order: OrderID) -> DomainKey {
        DomainKey(.creditNotesOfOrders, in: order.bucket).appending(order)
    }

    static func creditNote(of order: OrderID, for refund: RefundID) -> DomainKey {
        creditNotes(of: order).appending(refund)
    }

    static func invoices(ofBuyer buyer: UserID) -> DomainKey {
        DomainKey(.invoicesOfBuyers, in: Bucket(of: buyer)).appending(buyer)
    }
}
