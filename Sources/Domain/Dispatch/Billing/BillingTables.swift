package import DomainCore

extension Table {
    static let dispatchPromos = Table(0xE5)
    static let dispatchPromoUses = Table(0xE6)
    static let invoices = Table(0xE7)
    static let invoiceSequences = Table(0xE8)
    static let invoiceIndex = Table(0xE9)
    static let creditNotesOfOrders = Table(0xEA)
    static let invoicesOfBuyers = Table(0xEB)
    static let orderChargebacks = Table.extended(414)
}

extension BillingPart {
    static let tables: [any DeclaredTables] = [
        Invoice.table,
        OrderChargebacks.declaration,
        TableDeclaration(
            .invoiceSequences,
            "latest-invoice-numbers",
            key: "organization │ year",
            value: .record(InvoiceNumber.self),
            personalData: .none
        ),
        TableDeclaration(
            .dispatchPromos,
            "dispatch-promos",
            key: "code",
            value: .record(DispatchPromo.self),
            personalData: .none
        ),
        TableDeclaration(
            .dispatchPromoUses,
            "dispatch-promo-uses",
            key: "code │ request",
            value: .record(PromoUse.self),
            personalData: .none
        ),
    ]
}

extension Invoice: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .invoices,
            "invoices",
            key: "organization │ newest year first │ newest number first",
            value: .record(Self.self),
            personalData: .retained("issued documents, which the seller must keep with the buyer's name")
        ),
        indexes: [byID, creditNotes, ofBuyer],
        key: { $0.key }
    )

    static let byID = index(.invoiceIndex, "invoices-by-id", key: "invoice") { BillingKeys.index(of: $0.id) }

    static let creditNotes = index(.creditNotesOfOrders, "credit-notes-of-orders", key: "order │ refund") { note in
        note.correction.map { BillingKeys.creditNote(of: note.order, for: $0.refund) }
    }

    static let ofBuyer = index(.invoicesOfBuyers, "invoices-of-buyers", key: "buyer │ newest invoice first") {
        BillingKeys.invoices(ofBuyer: $0.buyer).appendingNewestFirst($0.id)
    }

    /// The prefix of a seller's invoices and credit notes of a year. Their keys end in the inverted number.
    package static func list(of seller: OrganizationID, year: Int) -> DomainKey {
        BillingKeys.invoices(of: seller, year: year)
    }

    private static func index(
        _ table: Table,
        _ name: String,
        key layout: String,
        entryKey: @escaping @Sendable (Self) -> DomainKey?
    ) -> TableIndex<Self> {
        TableIndex(
            table,
            name,
            key: layout,
            value: .record(InvoiceEntry.self),
            isUnique: true,
            entries: { invoice in entryKey(invoice).map { [IndexEntry($0, InvoiceEntry(invoice))] } ?? [] },
            record: { try $0.record(InvoiceEntry.self).invoiceKey }
        )
    }
}
