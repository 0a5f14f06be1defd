internal import DomainAccounts
internal import DomainCore
internal import DomainDonations
internal import DomainDonors
internal import DomainEvents
package import DomainNotifications
internal import KVStore

/// Mails a document of the register, or the notice of its cancellation.
///
/// Staff may have typed the address, so the mail goes to no account and carries no link.
struct ReceiptMail: Job {
    static let kind = JobKind(143, "receipt-mail")

    enum Reason: UInt64 {
        case copy = 1
        case cancellation = 2
    }

    let reason: Reason
    let organization: OrganizationID
    let number: ReceiptNumber
    let author: UserID?
    var subject: UInt64 { number.parts.value }
    var revision: UInt64 { organization.rawValue << 1 | reason.rawValue & 1 }
    var unknownFields = UnknownFields()

    init(_ reason: Reason, of receipt: Receipt, by author: UserID?) {
        self.reason = reason
        organization = receipt.organization
        number = receipt.issuedNumber
        self.author = author
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reason = try reader.choice(1)
        organization = try reader.id(2)
        number = try reader.record(3, as: ReceiptReference.self).number
        author = try reader.id(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, reason)
        writer.id(2, organization)
        writer.record(3, ReceiptReference(number))
        writer.id(4, author)
    }

    /// Without an author, the organization has a quota of its own.
    private var cause: MailCause {
        reason == .copy && author != nil
            ? .reserved : .account(author ?? UserID(organization.rawValue), for: organization)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        .commit(Self.self) { job, run in
            let (snapshot, organization) = (run.snapshot, job.organization)
            let attached = try await snapshot.receiptAndReplacement(job.number, of: organization)
            guard notifier.settings.hasMail, let receipt = attached.first,
                let delivery = try await snapshot.delivery(of: receipt)
            else { return { _ in } }
            let language =
                if receipt.kind == .tickets, let payer = receipt.payer {
                    try await snapshot.language(ofUser: payer)
                } else {
                    try await snapshot.language(of: snapshot.holder(of: receipt), in: organization)
                }
            let mail = AddressMail(
                to: delivery.address,
                notice: job.reason == .copy ? Notices.receiptCopy : Notices.receiptCancelled,
                subject: NoticeSubject("receipt", job.subject),
                facts: [
                    NoticeArgument("organization", .text(receipt.issuer.name ?? receipt.lines[0].cause)),
                    NoticeArgument("number", .text(job.number.description)), NoticeArgument(organization: organization),
                ],
                language: language,
                isOptional: false,
                cause: job.cause,
                tracking: delivery.tracking
            )
            let send = try await notifier.notify([mail], run.group)
            return { txn in
                try await send(txn)
                var writer = try await RegisterWriter(of: organization, in: txn)
                for receipt in attached { try await writer.markMailed(receipt.issuedNumber) }
            }
        }
    }
}

extension Transaction {
    func schedule(_ mail: ReceiptMail) async throws {
        let (home, due) = (Home(of: mail.organization), try await now())
        // The same job may be waiting already.
        cancel(mail, at: home, due: due)
        try schedule(mail, at: home, due: due)
    }
}

extension Snapshot {
    /// Returns the donor that a document's gift belongs to now. Nil for tickets, and if the donor is deleted.
    func donor(of receipt: Receipt) async throws -> Donor? {
        guard let gift = try await onlineGift(of: receipt) else { return try await holder(of: receipt) }
        return try await donors(of: [gift], in: receipt.organization)[0]
    }

    /// Returns the donor that a document was issued to, even if its gift has been moved since.
    func holder(of receipt: Receipt) async throws -> Donor? {
        var id = receipt.donor ?? receipt.addressee
        if id == nil, let gift = try await onlineGift(of: receipt) {
            id = try await payerRecord(of: gift, in: receipt.organization)
        }
        guard let id else { return nil }
        return try await donor(id, of: receipt.organization)
    }

    private func onlineGift(of receipt: Receipt) async throws -> DonorGift? {
        guard receipt.kind == .donation, let payer = receipt.payer,
            let stored = try await donation(DonationID(receipt.subject), of: payer)
        else { return nil }
        return stored.record.legs.first { $0.transfer.rawValue == receipt.lines[0].gift }.map { .online(stored, $0) }
    }

    func delivery(of receipt: Receipt) async throws -> (address: String, tracking: MailTracking?)? {
        if receipt.kind == .tickets, let payer = receipt.payer {
            return try await disclose(.acting(payer)).email.map { ($0, nil) }
        }
        guard let donor = try await holder(of: receipt) else { return nil }
        return donor.details.email.map { ($0, donor.mailTracking) }
    }

    /// Omits a replacement that belongs to another donor.
    fileprivate func receiptAndReplacement(_ number: ReceiptNumber, of id: OrganizationID) async throws -> [Receipt] {
        guard let found = try await receipt(number, of: id) else { return [] }
        guard let number = found.replacedBy, let next = try await receipt(number, of: id), next.donor == found.donor,
            next.addressee == found.addressee
        else { return [found] }
        return [found, next]
    }
}

extension MailContext {
    /// Returns the documents of the register that the mail carries.
    package func registeredDocuments() async throws -> [Receipt] {
        guard let organization, let number = text("number").flatMap(ReceiptNumber.init) else { return [] }
        return try await snapshot.receiptAndReplacement(number, of: organization)
    }
}
