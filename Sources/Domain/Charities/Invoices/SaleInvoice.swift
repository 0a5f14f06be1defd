package import DomainCore
package import DomainNotifications
package import DomainTickets
import KVStore

/// An invoice for tickets, with everything that it prints. Once issued, only its status changes.
package struct SaleInvoice: DatedRecord, Hashable {
    package struct Line: Record, Hashable {
        /// The quantity and the ticket type.
        package let text: String
        /// In minor units, before any discount.
        package let amount: Int64
        /// Nil if issued below feature level 6.
        package internal(set) var unitPrice: Int64?
        package var unknownFields = UnknownFields()
    }

    package let organization: OrganizationID
    /// The position in the organization's series of invoices. The series skips numbers only after a restore or a
    /// recovery that may have lost invoices (``NumberSeries``).
    package let number: UInt64
    package let reservation: ReservationID
    package let event: EventID
    package let eventName: String
    package let issuedAt: Instant
    package let issuer: Letterhead
    package let bankDetails: String?
    package let buyer: String?
    package let billing: BillingDetails
    package let lines: [Line]
    /// The price after discounts and refunds.
    package let total: Money
    /// The amount that was still to pay when the invoice was issued, in minor units.
    package let due: Int64
    /// The deadline of a staff order that was unpaid when the invoice was issued.
    package let payBy: Instant?
    package let replaces: UInt64?
    /// The date of supply, which is the day on which the event starts or, for an event without a date, the day of the
    /// sale's first invoice. It and ``note`` are nil if issued below feature level 6.
    package let suppliedOn: CalendarDate?
    package let note: String?
    /// Also set if the invoice was replaced.
    package internal(set) var cancelledAt: Instant?
    package internal(set) var replacedBy: UInt64?
    package var unknownFields = UnknownFields()

    package var name: String { Self.name(number) }

    package var status: String { cancelledAt == nil ? "valid" : replacedBy == nil ? "cancelled" : "replaced" }

    /// Returns a number as it is printed: `INV-000012`.
    package static func name(_ number: UInt64) -> String { "INV-" + Digits.text(Int(clamping: number), 6) }

    package static func number(named name: String) -> UInt64? {
        name.uppercased().hasPrefix("INV-") ? UInt64(name.dropFirst(4)) : nil
    }
}

extension SaleInvoice.Line {
    package init(from reader: inout RecordReader) throws(RecordError) {
        text = try reader.text(1)
        amount = try reader.signed(2)
        unitPrice = try reader.signed(ifPresent: 3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, text)
        writer.signed(2, amount)
        writer.signed(3, unitPrice)
    }
}

extension SaleInvoice {
    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        number = try reader.number(2)
        reservation = try reader.id(3)
        event = try reader.id(4)
        eventName = try reader.text(5)
        issuedAt = try reader.instant(6)
        issuer = try reader.record(7)
        bankDetails = try reader.text(ifPresent: 8)
        buyer = try reader.text(ifPresent: 9)
        billing = try reader.record(10)
        lines = try reader.records(11)
        total = try reader.money(12)
        due = try reader.signed(13)
        payBy = try reader.instant(ifPresent: 14)
        replaces = try reader.number(ifPresent: 15)
        cancelledAt = try reader.instant(ifPresent: 16)
        replacedBy = try reader.number(ifPresent: 17)
        suppliedOn = try reader.text(ifPresent: 18).flatMap { CalendarDate($0) }
        note = try reader.text(ifPresent: 19)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.number(2, number)
        writer.id(3, reservation)
        writer.id(4, event)
        writer.text(5, eventName)
        writer.instant(6, issuedAt)
        writer.record(7, issuer)
        writer.text(8, bankDetails)
        writer.text(9, buyer)
        writer.record(10, billing)
        writer.records(11, lines)
        writer.money(12, total)
        writer.signed(13, due)
        writer.instant(14, payBy)
        writer.number(15, replaces)
        writer.instant(16, cancelledAt)
        writer.number(17, replacedBy)
        writer.text(18, suppliedOn?.description)
        writer.text(19, note)
    }
}

extension Table {
    fileprivate static let saleInvoices = Table.extended(242)
    fileprivate static let latestSaleInvoices = Table.extended(243)
}

extension SaleInvoice: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .saleInvoices,
            "ticket-invoices",
            key: "organization │ highest number first",
            value: .record(Self.self),
            personalData: .retained("an organization must keep the invoices that it has issued")
        ),
        indexes: [latest],
        key: { key($0.number, of: $0.organization) }
    )

    /// The index of the invoices that have no replacement. A sale has one key here, so it has at most one valid
    /// invoice.
    static let latest = TableIndex<SaleInvoice>(
        .latestSaleInvoices,
        "latest-ticket-invoices",
        key: "organization │ reservation",
        value: .record(InvoiceReference.self),
        entries: {
            guard $0.replacedBy == nil else { return [] }
            return [IndexEntry(latestKey(of: $0.reservation, $0.organization), InvoiceReference($0.number))]
        },
        record: { try key($0.record(InvoiceReference.self).number, of: OrganizationID($0.number(at: 0))) }
    )

    static func keys(of organization: OrganizationID) -> DomainKey { Table.saleInvoices.rows(ownedBy: organization) }

    static func key(_ number: UInt64, of organization: OrganizationID) -> DomainKey {
        keys(of: organization).appendingNewestFirst(number)
    }

    static func latestKey(of sale: ReservationID, _ organization: OrganizationID) -> DomainKey {
        Table.latestSaleInvoices.rows(ownedBy: organization).appending(sale)
    }
}

struct InvoiceReference: Record {
    let number: UInt64
    var unknownFields = UnknownFields()

    init(_ number: UInt64) { self.number = number }

    init(from reader: inout RecordReader) throws(RecordError) { number = try reader.number(1) }

    func write(to writer: inout RecordWriter) { writer.number(1, number) }
}

/// Checks that a series has no gaps, and that replacements and their predecessors cite each other.
struct SaleInvoiceRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .saleInvoices else { return nil }
        let invoice: SaleInvoice = try item.record()
        let id = invoice.organization
        let number = invoice.number
        func expect(_ other: UInt64?, _ holds: @escaping (SaleInvoice) -> Bool) -> Expectation? {
            other.map { Expectation("ticket-invoice", SaleInvoice.key($0, of: id), "invoice \($0) of \(id)", holds) }
        }
        return [
            expect(NumberSeries.isFirst(number) ? nil : number &- 1) { _ in true },
            expect(invoice.replaces) { $0.replacedBy == number && $0.cancelledAt != nil },
            expect(invoice.replacedBy) { $0.replaces == number },
        ].compactMap(\.self)
    }
}
