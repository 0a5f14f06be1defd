import DomainAccounts
import DomainCore
import DomainDonors
package import DomainNotifications
import KVStore

/// Prepares the emails of one step of a ``StatementMailing`` or a ``YearEnd``.
struct StatementMailer {
    let notifier: Notifier
    let receipts: Receipts
    private let builder: StatementBuilder
    private let year: Int
    private let cause: MailCause
    private let run: JobRun

    /// The writes that queue one email. An email with only anonymous gifts is left out of every count and quota that
    /// staff can read.
    typealias Prepared = (changes: JobChanges, isCounted: Bool)

    private var organization: OrganizationID { builder.organization }

    /// - Parameter author: The user whose quota pays for the emails. If it is nil, the organization's own quota pays.
    init(
        _ builder: StatementBuilder,
        year: Int,
        by author: UserID?,
        _ notifier: Notifier,
        _ receipts: Receipts,
        _ run: JobRun
    ) {
        self.notifier = notifier
        self.receipts = receipts
        self.builder = builder
        self.year = year
        cause = .account(author ?? UserID(builder.organization.rawValue), for: builder.organization)
        self.run = run
    }

    /// Prepares one email. Returns nil for a donor who is deleted, has no email address, or has no gift left in the
    /// year or too many for a statement.
    func mail(to recipient: StatementRecipient, of mailing: StatementMailing) async throws -> Prepared? {
        do {
            guard recipient.isContact else { return try await mail(toPayer: UserID(recipient.donor), of: mailing) }
            let id = DonorID(recipient.donor)
            guard let donor = try await run.snapshot.donor(id, of: organization), donor.details.email != nil else {
                return nil
            }
            // This call runs its own transaction. If the step is repeated, the call returns the same statement.
            let statement = try await receipts.statement(ofDonor: id, from: organization, year: year, for: nil)
            return try await mail(statement, enclosing: [], to: donor).map { ($0, true) }
        } catch is DomainError {
            // A deleted contact, or a statement that is too long, must not stop the other emails.
            return nil
        }
    }

    /// Returns the writes that queue a statement and its enclosed receipts, and mark them as delivered. Returns nil if
    /// the donor has no email address, or all the gifts were returned.
    func mail(_ statement: Receipt, enclosing enclosures: [Receipt], to donor: Donor) async throws -> JobChanges? {
        guard var facts = facts(of: statement.lines), let address = donor.details.email else { return nil }
        let numbers = ([statement] + enclosures).compactMap(\.number)
        if let number = statement.number { facts.append(NoticeArgument("number", .text(number.description))) }
        if !enclosures.isEmpty {
            let list = enclosures.map(\.issuedNumber.description).joined(separator: " ")
            facts.append(NoticeArgument("enclosures", .text(list)))
        }
        let send: JobChanges
        // Notify the donor's account only if the donor is one record without a language of its own. The account's inbox
        // shows the total, which must not include merged records, and its emails use the account's language.
        if let user = donor.recipient, donor.records.count == 1, donor.details.language == nil {
            send = try await notify(user, facts, cause, tracking: donor.mailTracking)
        } else {
            let mail = AddressMail(
                to: address,
                addressee: donor.addressee,
                notice: Notices.yearlyStatement,
                subject: NoticeSubject("statement", donor.id.rawValue),
                facts: facts,
                language: try await run.snapshot.language(of: donor, in: organization),
                isOptional: false,
                cause: cause,
                tracking: donor.mailTracking
            )
            send = try await notifier.notify([mail], run.group)
        }
        return { txn in
            try await send(txn)
            try await txn.markDelivered(numbers, of: organization, by: .mail, to: donor.mailRecord)
        }
    }

    /// Prepares the email with the gifts that a user has paid. In a mailing by donor record, it has only the user's
    /// anonymous gifts, because the others are on the donor record's statement.
    private func mail(toPayer user: UserID, of mailing: StatementMailing) async throws -> Prepared? {
        let parts = try await builder.parts(of: user, year: year).filter { $0.isAnonymous || !mailing.isByDonorRecord }
        guard var facts = facts(of: parts.flatMap(\.document.lines)), try await run.snapshot.userExists(user),
            parts.contains(where: { $0.changedAt >= mailing.changedSince ?? $0.changedAt })
        else { return nil }
        if mailing.isByDonorRecord { facts.append(NoticeArgument("gifts", .text("anonymous"))) }
        let isNamed = parts.contains { !$0.isAnonymous && $0.document.lines.contains { $0.net > 0 } }
        return (try await notify(user, facts, isNamed ? cause : .recipient, tracking: nil), isNamed)
    }

    private func notify(
        _ user: UserID,
        _ facts: [NoticeArgument],
        _ cause: MailCause,
        tracking: MailTracking?
    ) async throws -> JobChanges {
        let notice = Notices.yearlyStatement
        let subject = NoticeSubject("statement", user.rawValue)
        return try await notifier.notify(
            .init(user: user, notice: notice, subject: subject, facts: facts, cause: cause, tracking: tracking),
            run
        )
    }

    private func facts(of lines: [ReceiptLine]) -> [NoticeArgument]? {
        let totals = lines.totals.filter { $0.amount > 0 }
        if totals.isEmpty { return nil }
        return [
            NoticeArgument("organization", .text(builder.identity?.name ?? lines[0].cause)),
            NoticeArgument("label", .text(builder.period(year).label)),
            NoticeArgument("year", .text(String(year))), NoticeArgument(organization: organization),
        ] + totals.map { NoticeArgument("total", .money($0)) }
    }
}

extension Receipts {
    /// Returns the documents that a `yearly-statement` email carries.
    package func statements(in mail: MailContext) async throws -> [Receipt] {
        guard let id = mail.organization, let year = mail.text("year").flatMap({ Int($0) }) else { return [] }
        if mail.text("number") != nil {
            let numbers = (mail.text("enclosures") ?? "").split(separator: " ").compactMap { ReceiptNumber(String($0)) }
            let enclosed: [Stored<Receipt>] =
                try await mail.snapshot.records(at: numbers.map { ReceiptKeys.receipt($0, of: id) })
            return try await mail.registeredDocuments() + enclosed.map(\.record)
        }
        guard let user = mail.user else {
            return [try await statement(ofDonor: DonorID(mail.subject.id), from: id, year: year, for: nil)]
        }
        return try await StatementBuilder(of: id, in: mail.snapshot).parts(of: user, year: year)
            .filter { $0.isAnonymous || mail.text("gifts") == nil }.map(\.document)
    }
}
