package import DomainCore
package import DomainNotifications
package import DomainPayments
package import KVStore

/// The invoice of an order that closed without a waiver, or the credit note of one of its refunds. It never changes,
/// even by an erasure.
package struct Invoice: DatedRecord, Hashable {
    package let id: InvoiceID
    package let number: InvoiceNumber
    package let order: OrderID
    package let issuedAt: Instant
    package let seller: OrganizationID
    package let sellerName: String
    package let buyer: UserID
    package internal(set) var buyerName: String
    package let associate: UserID
    package let paidBy: OrderPayment.Method
    package let gatewayMethod: GatewayMethod?
    /// A credit note has the amounts that it returns, as positive numbers.
    package let bill: OrderBill
    package let serviceName: String
    /// When the order ended.
    package let servedAt: Instant
    /// The billed minutes, or nil if the bill is a cancellation fee.
    package let minutes: Int?
    package let taxBasisPoints: Int
    /// Set for a credit note.
    package let correction: Correction?
    /// The transfers that book ``bill``, in the order of ``OrderBooking/legs``.
    let transfers: [TransferID]
    /// See ``OrderBilling/cashGuarantor``.
    let cashGuarantor: UserID?
    /// The seller's letterhead at the time of issue. Nil in an invoice that was issued below level 4.
    package internal(set) var letterhead: Letterhead?
    package var unknownFields = UnknownFields()

    /// The invoice that a credit note corrects, and the refund that it documents.
    package struct Correction: Hashable, Sendable {
        package let invoice: InvoiceID
        package let number: InvoiceNumber
        package let refund: RefundID
    }

    package static let kindNames = ["invoice", "credit-note"]

    package var kindName: String { Self.kindNames[correction == nil ? 0 : 1] }

    var key: DomainKey { InvoiceEntry(self).invoiceKey }

    init(
        _ id: InvoiceID,
        _ number: InvoiceNumber,
        of order: Order,
        _ bill: OrderBill,
        names: (seller: String, buyer: String),
        correction: Correction?,
        transfers: [TransferID],
        at now: Instant
    ) {
        self.id = id
        self.number = number
        self.order = order.id
        issuedAt = now
        seller = order.organization
        sellerName = names.seller
        buyer = order.requester
        buyerName = names.buyer
        associate = order.associate
        paidBy = order.billing.payment?.method ?? .nothing
        gatewayMethod = order.billing.payment?.gatewayMethod
        self.bill = bill
        serviceName = order.terms.serviceName
        servedAt = order.endedAt ?? now
        minutes = order.minutes
        taxBasisPoints = order.terms.rules.taxBasisPoints
        self.correction = correction
        self.transfers = transfers
        cashGuarantor = order.billing.cashGuarantor
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        number = try reader.record(2)
        order = try reader.id(3)
        issuedAt = try reader.instant(4)
        seller = try reader.id(5)
        sellerName = try reader.text(6)
        buyer = try reader.id(7)
        buyerName = try reader.text(8)
        associate = try reader.id(9)
        paidBy = try reader.choice(10)
        bill = try reader.record(11)
        serviceName = try reader.text(12)
        servedAt = try reader.instant(13)
        minutes = try reader.number(ifPresent: 14).map { Int(clamping: $0) }
        taxBasisPoints = Int(clamping: try reader.number(15))
        if let invoice: InvoiceID = try reader.id(ifPresent: 16) {
            correction = Correction(invoice: invoice, number: try reader.record(17), refund: try reader.id(18))
        } else {
            correction = nil
        }
        transfers = try reader.numbers(19).map { TransferID($0) }
        cashGuarantor = try reader.id(ifPresent: 20)
        letterhead = try reader.record(ifPresent: 21)
        gatewayMethod = GatewayMethod(try reader.text(ifPresent: 22))
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.record(2, number)
        writer.id(3, order)
        writer.instant(4, issuedAt)
        writer.id(5, seller)
        writer.text(6, sellerName)
        writer.id(7, buyer)
        writer.text(8, buyerName)
        writer.id(9, associate)
        writer.choice(10, paidBy)
        writer.record(11, bill)
        writer.text(12, serviceName)
        writer.instant(13, servedAt)
        writer.number(14, minutes.map { UInt64($0) })
        writer.number(15, UInt64(taxBasisPoints))
        writer.id(16, correction?.invoice)
        writer.record(17, correction?.number)
        writer.id(18, correction?.refund)
        writer.numbers(19, transfers.map(\.rawValue))
        writer.id(20, cashGuarantor)
        writer.record(21, letterhead)
        writer.text(22, gatewayMethod?.name)
    }
}

/// A position in an organization's sequence of invoices and credit notes for orders, which begins anew with its year.
/// Ticket invoices are numbered separately.
///
/// The latest number of each year is also stored by itself. Every issuing transaction reads and rewrites it, so they
/// commit one after the other, and one that aborts leaves no gap. After a restore or a recovery, ``NumberSeries`` skips
/// ahead.
package struct InvoiceNumber: Record, Hashable, CustomStringConvertible {
    package let year: Int
    /// Counts from 1.
    package let sequence: UInt64
    package var unknownFields = UnknownFields()

    init(year: Int, sequence: UInt64) {
        self.year = year
        self.sequence = sequence
    }

    /// `2026-000001`.
    package var description: String { "\(year)-\(Digits.text(Int(clamping: sequence), 6))" }

    package init(from reader: inout RecordReader) throws(RecordError) {
        year = Int(clamping: try reader.number(1))
        sequence = try reader.number(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(year))
        writer.number(2, sequence)
    }
}

/// An index entry that locates an invoice.
struct InvoiceEntry: Record, Hashable {
    let seller: OrganizationID
    let number: InvoiceNumber
    var unknownFields = UnknownFields()

    init(_ invoice: Invoice) {
        seller = invoice.seller
        number = invoice.number
    }

    var invoiceKey: DomainKey { BillingKeys.invoice(of: seller, year: number.year, number: number.sequence) }

    init(from reader: inout RecordReader) throws(RecordError) {
        seller = try reader.id(1)
        number = try reader.record(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, seller)
        writer.record(2, number)
    }
}

extension RecordView {
    package func invoice(_ id: InvoiceID) async throws(TransactionError) -> Invoice? {
        guard let entry = try await record(InvoiceEntry.self, at: BillingKeys.index(of: id)) else { return nil }
        return try await record(Invoice.self, at: entry.record.invoiceKey)?.record
    }
}

extension Snapshot {
    /// Returns the numbers of invoices, in order.
    package func invoiceNumbers(_ ids: [InvoiceID]) async throws(TransactionError) -> [InvoiceNumber] {
        let found: [Stored<InvoiceEntry>] = try await records(at: ids.map(BillingKeys.index(of:)))
        guard found.count == ids.count else { throw .unreadable("an order has an invoice that does not exist") }
        return found.map(\.record.number)
    }
}
