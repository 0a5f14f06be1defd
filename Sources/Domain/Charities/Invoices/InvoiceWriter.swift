import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainEvents
import DomainNotifications
package import DomainTickets
package import KVStore

/// Issues, replaces or cancels a sale's invoice so that it agrees with the sale. The writer reads both in the
/// transaction, so it may run any number of times. A sale gets an invoice only once it has billing details.
struct InvoiceWriter: Sendable {
    /// The differences for which an invoice is replaced. A change of the billing details always replaces it.
    enum Comparison {
        case amounts
        /// Also a wrong date of supply, or the lack of a required note that the organization has entered since.
        case amountsAndRequiredDetails
        /// Also any change of the letterhead, the bank details, the note or the date of supply.
        case amountsAndIssuer
    }

    private let id: ReservationID
    private let holder: UserID
    private let event: Event
    private let issuer: Letterhead

    init(for sale: Reservation, _ snapshot: Snapshot) async throws {
        id = sale.id
        holder = sale.holder
        event = try await snapshot.requiredEvent(sale.event)
        issuer = try await snapshot.letterhead(of: snapshot.identity(of: event.organizationID))
    }

    /// Updates the sale's invoice and returns the latest one, or nil if the sale has none.
    func update(_ comparison: Comparison, in txn: Transaction) async throws -> SaleInvoice? {
        let organization = event.organizationID
        let last = try await txn.latestInvoice(of: id, from: organization)
        guard let sale = try await txn.reservation(id, of: holder), let billing = sale.billing ?? last?.billing else {
            return last
        }
        let now = try await txn.now()
        let total = sale.netPrice
        // The status `paid` means that the tickets are issued. It includes a staff order whose money is still due.
        guard sale.status == .paid, total.amount > 0 else {
            if last?.cancelledAt == nil { try await notifyBuyer(of: last, in: txn) }
            return try await cancel(last, for: nil, at: now, in: txn)
        }
        let settings = try await txn.receiptSettings(of: organization)
        let bankDetails = settings?.values[.bankDetails]
        let note = settings?.invoiceNote(for: billing)
        // The date of supply is the date on the tickets or, for an event without one, the day of the first invoice.
        let firstDay = NamedTimeZone(storedOrUTC: issuer.timeZone).date(at: last?.issuedAt ?? now)
        let suppliedOn = event.details.starts.map(eventDay) ?? last?.suppliedOn ?? firstDay
        // After a bounced cheque, more may be due than the invoice says.
        if let last, last.cancelledAt == nil, last.total == total, sale.due.amount <= last.due,
            last.billing.agrees(with: billing)
        {
            let isCurrent =
                switch comparison {
                case .amounts: true
                // An invoice from below feature level 6 has neither a date of supply nor a note, and stays as it was
                // issued.
                case .amountsAndRequiredDetails:
                    last.suppliedOn == nil || last.suppliedOn == suppliedOn && settings?.completes(last) != true
                case .amountsAndIssuer:
                    (last.issuer, last.bankDetails, last.note, last.suppliedOn) == (
                        issuer, bankDetails, note, suppliedOn
                    )
                }
            if isCurrent { return last }
        }
        var lines: [SaleInvoice.Line] = []
        for item in sale.items {
            let name = try await txn.ticketType(item.type, of: event.id)?.details.name ?? ""
            lines.append(
                .init(text: "\(item.quantity) × \(name)", amount: item.quantity * item.price, unitPrice: item.price)
            )
        }
        let invoice = SaleInvoice(
            organization: organization,
            number: try await lastNumber(txn) + 1,
            reservation: id,
            event: event.id,
            eventName: event.details.name,
            issuedAt: now,
            issuer: issuer,
            bankDetails: bankDetails,
            buyer: try await txn.buyerName(of: sale) ?? last?.buyer,
            billing: billing,
            lines: lines,
            total: total,
            due: sale.due.amount,
            payBy: sale.isUnpaid ? sale.staffOrder?.payBy : nil,
            replaces: last?.number,
            suppliedOn: suppliedOn,
            note: note
        )
        // A change of the billing details has an email of its own, so notify the buyer only of other changes.
        if last?.billing.agrees(with: billing) == true { try await notifyBuyer(of: last, in: txn) }
        _ = try await cancel(last, for: invoice.number, at: now, in: txn)
        try await txn.insert(invoice)
        return invoice
    }

    private func eventDay(_ time: Instant) -> CalendarDate {
        NamedTimeZone(storedOrUTC: event.details.timeZone ?? issuer.timeZone).date(at: time)
    }

    private func notifyBuyer(of cancelled: SaleInvoice?, in txn: Transaction) async throws {
        guard let cancelled else { return }
        try await InvoiceMail(organization: cancelled.organization, number: cancelled.number).schedule(in: txn)
    }

    private func cancel(
        _ old: SaleInvoice?,
        for replacement: UInt64?,
        at now: Instant,
        in txn: Transaction
    ) async throws -> SaleInvoice? {
        guard var invoice = old else { return nil }
        invoice.cancelledAt = invoice.cancelledAt ?? now
        invoice.replacedBy = replacement
        if invoice != old { try await txn.save(invoice, replacing: old) }
        return invoice
    }

    /// Returns the last number of the series. Two transactions that read the same number insert the same key, so one of
    /// them is retried.
    private func lastNumber(_ txn: Transaction) async throws -> UInt64 {
        let id = event.organizationID
        let last = try await txn.newestInvoice(of: id)
        var since = last?.issuedAt
        if since == nil { since = try await txn.creationTime(of: id) }
        guard let since else { return 0 }
        return try await NumberSeries.resume(after: last?.number ?? 0, storedAt: since, in: txn)
    }
}

extension ReceiptSettings {
    /// Returns whether these settings have a required note that the invoice lacks.
    fileprivate func completes(_ invoice: SaleInvoice) -> Bool {
        guard let country, country.needsInvoiceNote, values[.invoiceNote] != nil else { return false }
        return invoice.note == nil || invoice.note == country.businessTerms
    }

    fileprivate func invoiceNote(for billing: BillingDetails) -> String? {
        let parts = [values[.invoiceNote], billing.company == nil ? nil : country?.businessTerms].compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: "\n")
    }
}

extension RecordView {
    package func newestInvoice(of id: OrganizationID) async throws(TransactionError) -> SaleInvoice? {
        try await records(SaleInvoice.self, under: SaleInvoice.keys(of: id), PageRequest(limit: 1)).items.first?.record
    }

    package func latestInvoice(of sale: ReservationID, from organization: OrganizationID) async throws -> SaleInvoice? {
        let key = SaleInvoice.latestKey(of: sale, organization)
        guard let number = try await record(InvoiceReference.self, at: key)?.record.number else { return nil }
        return try await record(at: SaleInvoice.key(number, of: organization))?.record
    }
}

extension Receipts {
    /// Returns the latest invoice of a sale, and issues or corrects it first if necessary. The caller must check
    /// permission.
    package func invoice(of sale: Reservation) async throws -> SaleInvoice? {
        guard sale.isPricedSale else { return nil }
        let writer = try await InvoiceWriter(for: sale, database.snapshot())
        return try await database.transact { try await writer.update(.amounts, in: $0) }.value
    }

    /// Returns an organization's invoices to a manager, highest number first.
    package func invoices(
        of id: OrganizationID,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<SaleInvoice> {
        try await snapshot(of: id, for: user).records(under: SaleInvoice.keys(of: id), page).map(\.record)
    }

    package func invoice(named name: String, of id: OrganizationID, for user: UserID) async throws -> SaleInvoice {
        let snapshot = try await snapshot(of: id, for: user)
        guard let number = SaleInvoice.number(named: name),
            let found = try await snapshot.record(SaleInvoice.self, at: SaleInvoice.key(number, of: id))
        else { throw DomainError.notFound }
        return found.record
    }
}

extension PersonalDataPart {
    /// The organization keeps its invoices after an erasure.
    static let ticketInvoices = export("ticketInvoices") { context in
        let snapshot = context.snapshot.remembering()
        let page = try await snapshot.reservations(heldBy: context.user, context.page)
        var rows: [ExportValue] = []
        for sale in page.items where sale.billing != nil {
            let id = try await snapshot.requiredEvent(sale.event).organizationID
            var next = try await snapshot.latestInvoice(of: sale.id, from: id)
            while let invoice = next.take() {
                rows.append(invoice.exported)
                if let number = invoice.replaces {
                    next = try await snapshot.record(SaleInvoice.self, at: SaleInvoice.key(number, of: id))?.record
                }
            }
        }
        return (rows, page.next)
    }
}

extension SaleInvoice {
    fileprivate var exported: ExportValue {
        [
            "number": .text(name), "reservationId": .init(reservation), "status": .text(status), "name": .init(buyer),
            "company": .init(billing.company), "address": .init(billing.address),
            "buyerReference": .init(billing.reference), "total": .init(total),
        ]
    }
}
