import DomainAccounts
import DomainCore
import DomainDonors
package import DomainNotifications
import DomainTickets
import KVStore

/// Emails a cancelled invoice and its replacement to the buyer, or lists the invoice for the post.
struct InvoiceMail: Job {
    static let kind = JobKind(146, "invoice-mail")

    let organization: OrganizationID
    let number: UInt64
    var subject: UInt64 { organization.rawValue }
    var revision: UInt64 { number }
    var unknownFields = UnknownFields()

    /// Schedules the job for now.
    func schedule(in txn: Transaction) async throws {
        let home = Home(of: organization)
        let due = try await txn.now()
        // The same job may be waiting already.
        txn.cancel(self, at: home, due: due)
        try txn.schedule(self, at: home, due: due)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        .commit(Self.self) { job, run in
            let snapshot = run.snapshot
            let id = job.organization
            guard
                let invoice = try await snapshot.record(SaleInvoice.self, at: SaleInvoice.key(job.number, of: id))?
                    .record
            else { return { _ in } }
            guard try await snapshot.mayMailDocuments(of: id, notifier.settings),
                let buyer = try await snapshot.buyer(of: invoice)
            else { return { $0.list(.invoice(job.number), of: id, as: .toPost) } }
            let isReplaced = try await snapshot.replacement(of: invoice) != nil
            let mail = AddressMail(
                to: buyer.email,
                addressee: .buyer(buyer.user, at: invoice.event),
                notice: Notices.invoiceCancelled,
                subject: NoticeSubject("ticket-invoice", job.number),
                facts: [
                    NoticeArgument("organization", .text(invoice.issuer.name ?? invoice.eventName)),
                    NoticeArgument("number", .text(invoice.name)), NoticeArgument(organization: id),
                ] + (isReplaced ? [.variant("corrected")] : []),
                language: try await snapshot.language(ofUser: buyer.user),
                isOptional: false,
                cause: .account(UserID(id.rawValue), for: id),
                tracking: DocumentNumber.invoice(job.number).tracking(in: id)
            )
            return try await notifier.notify([mail], run.group)
        }
    }
}

extension InvoiceMail {
    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        number = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.number(2, number)
    }
}

extension Snapshot {
    /// Returns nil if the buyer is erased, or if staff keep the order for them.
    func buyer(of invoice: SaleInvoice) async throws -> (user: UserID, email: String)? {
        guard let sale = try await findReservation(invoice.reservation), !sale.isKeptByStaff,
            let email = try await disclose(.acting(sale.holder)).email
        else { return nil }
        return (sale.holder, email)
    }

    func replacement(of cancelled: SaleInvoice) async throws -> SaleInvoice? {
        let latest = try await latestInvoice(of: cancelled.reservation, from: cancelled.organization)
        return latest?.cancelledAt == nil ? latest : nil
    }
}

extension MailContext {
    /// Returns the invoices that an `invoice-cancelled` email carries.
    package func invoices() async throws -> [SaleInvoice] {
        guard let organization,
            let found = try await snapshot.record(SaleInvoice.self, at: SaleInvoice.key(subject.id, of: organization))
        else { return [] }
        return [found.record, try await snapshot.replacement(of: found.record)].compactMap(\.self)
    }
}
