internal import DomainAccounts
internal import DomainCore
internal import DomainDonors
package import DomainNotifications
internal import KVStore

/// Prepares the mails of one step of a ``StatementMailing``.
struct StatementMailer {
    let mailing: StatementMailing
    let notifier: Notifier
    let receipts: Receipts
    let run: JobRun

    /// A mail with only anonymous gifts is in no count and no quota that staff can read.
    typealias Prepared = (changes: JobChanges, isCounted: Bool)

    private var organization: OrganizationID { mailing.organization }

    /// A mailing without an author has a quota of its own, under the organization's id.
    private var cause: MailCause { .account(mailing.author ?? UserID(organization.rawValue), for: organization) }

    /// Returns nil for a donor who is gone, has no address, or has no gift left in the year.
    func mail(to recipient: StatementRecipient) async throws -> Prepared? {
        do {
            if recipient.isContact { return try await mail(toDonor: DonorID(recipient.donor)) }
            return try await mail(toPayer: UserID(recipient.donor))
        } catch is DomainError {
            // A deleted contact, or a statement that is too long, must not stop the others.
            return nil
        }
    }

    private func mail(toDonor id: DonorID) async throws -> Prepared? {
        guard let donor = try await run.snapshot.donor(id, of: organization), let address = donor.details.email else {
            return nil
        }
        // This commits on its own. If the step is repeated, it returns the same statement.
        let statement = try await receipts.statement(ofDonor: id, from: organization, year: mailing.year)
        guard var facts = try await facts(of: statement.lines) else { return nil }
        if let number = statement.number { facts.append(NoticeArgument("number", .text(number.description))) }
        // An account's inbox shows the total, so it gets no statement of merged records.
        if let user = donor.recipient, donor.records.count == 1 {
            return (try await notify(user, facts, cause, tracking: donor.mailTracking), true)
        }
        var language = Language.english
        if let user = donor.recipient { language = try await run.snapshot.language(ofUser: user) }
        let mail = AddressMail(
            to: address,
            notice: Notices.yearlyStatement,
            subject: NoticeSubject("statement", id.rawValue),
            facts: facts,
            language: language,
            isOptional: false,
            cause: cause,
            tracking: donor.mailTracking
        )
        return (try await notifier.notify([mail], run.group), true)
    }

    private func mail(toPayer user: UserID) async throws -> Prepared? {
        let parts = try await run.snapshot.statement(of: user, from: organization, year: mailing.year).parts
            .filter { $0.isAnonymous || !mailing.isByDonorRecord }
        guard var facts = try await facts(of: parts.flatMap(\.lines)), try await run.snapshot.userExists(user) else {
            return nil
        }
        if mailing.isByDonorRecord { facts.append(NoticeArgument("gifts", .text("anonymous"))) }
        let isNamed = parts.contains { !$0.isAnonymous && $0.lines.contains { $0.net > 0 } }
        return (try await notify(user, facts, isNamed ? cause : .recipient, tracking: nil), isNamed)
    }

    private func notify(
        _ user: UserID,
        _ facts: [NoticeArgument],
        _ cause: MailCause,
        tracking: MailTracking?
    ) async throws -> JobChanges {
        let (notice, subject) = (Notices.yearlyStatement, NoticeSubject("statement", user.rawValue))
        return try await notifier.notify(
            .init(user: user, notice: notice, subject: subject, facts: facts, cause: cause, tracking: tracking),
            run
        )
    }

    private func facts(of lines: [ReceiptLine]) async throws -> [NoticeArgument]? {
        let totals = lines.totals.filter { $0.amount > 0 }
        if totals.isEmpty { return nil }
        let issuer = try await run.snapshot.identity(of: organization)
        return [
            NoticeArgument("organization", .text(issuer?.name ?? lines[0].cause)),
            NoticeArgument("label", .text((issuer?.profile.taxYearStart ?? .january).label(of: mailing.year))),
            NoticeArgument("year", .text(String(mailing.year))), NoticeArgument(organization: organization),
        ] + totals.map { NoticeArgument("total", .money($0)) }
    }
}

extension Receipts {
    /// Returns the documents that a `yearly-statement` mail carries.
    package func statements(in mail: MailContext) async throws -> [Receipt] {
        guard let id = mail.organization, let year = mail.text("year").flatMap({ Int($0) }) else { return [] }
        if mail.text("number") != nil { return try await mail.registeredDocuments() }
        guard let user = mail.user else {
            return [try await statement(ofDonor: DonorID(mail.subject.id), from: id, year: year)]
        }
        let own = try await mail.snapshot.statement(of: user, from: id, year: year)
        return own.parts.filter { $0.isAnonymous || mail.text("gifts") == nil }.map { own.summary(of: $0, for: user) }
    }
}
