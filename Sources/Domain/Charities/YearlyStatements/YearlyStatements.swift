package import DomainAccounts
import DomainCalendar
package import DomainCore
import DomainDonations
import DomainEvents
import KVStore

/// Starts and reports the two ways in which staff send yearly statements to all of an organization's donors.
///
/// A *statement* lists one donor's gifts in one tax year. ``StatementBuilder`` drafts two kinds:
///
/// - The statement of a donor record is a ``Receipt`` in the register. It includes offline gifts and merged records.
/// - A ``YearlyStatement`` has only the gifts that one user paid, and is not stored. Anonymous gifts appear only here.
///
/// A ``StatementMailing`` emails the year's statement to every donor with an email address, at most once a day. A
/// ``YearEnd`` sends each donor only what that donor lacks, including tax receipts, by email or by post.
///
/// The transaction of a request stores the record of the mailing or year end, and schedules its first step. Jobs do the
/// rest. No count that staff see reveals the number of anonymous donors.
package struct YearlyStatements: Sendable {
    let services: Services
    private let hasMail: Bool

    init(_ services: Services, hasMail: Bool) {
        self.services = services
        self.hasMail = hasMail
    }

    /// Returns the latest mailing of each year, newest year first. Requires a manager or an admin.
    package func mailings(
        of id: OrganizationID,
        _ page: PageRequest,
        _ actor: Actor
    ) async throws -> Page<Stored<StatementMailing>> {
        let snapshot = try await services.database.snapshot()
        try await services.require(.manager, in: id, actor, snapshot)
        return try await snapshot.records(under: StatementMailing.keys(of: id), page)
    }

    /// Returns the tax year that is running.
    package func currentYear(of profile: OrganizationProfile?) -> Int {
        (profile?.taxYearStart ?? .january).year(
            of: NamedTimeZone(storedOrUTC: profile?.timeZone).date(at: services.now)
        )
    }

    /// Starts a mailing. Requires a manager or an admin, and an organization that is approved and not hidden. An
    /// earlier mailing of the year must have finished, and have started at least a day ago.
    ///
    /// - Throws: `invalid`, `not-found`, `forbidden`, `organization-hidden`, `organization-not-approved`,
    ///   `no-mail-server`, `mailed-recently`, or a store error.
    package func mail(
        year: Int,
        of id: OrganizationID,
        _ actor: Actor,
        once key: RequestKey?,
        answer: (StatementMailing) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, .init(.organizationChange, id)) { txn in
            try await services.require(.manager, in: id, actor, txn)
            try await txn.requireNotHidden(id)
            let profile = try await txn.profile(of: id)
            try check(year, profile)
            try requireMail(isApproved: await txn.isApproved(id))
            var mailing = StatementMailing(id, year: year, startedAt: try await txn.now())
            if !actor.roles.contains(.admin) { mailing.author = actor.user }
            mailing.isByDonorRecord = true
            if let last = try await txn.record(StatementMailing.self, at: mailing.key)?.record, !mailing.mayFollow(last)
            {
                throw DomainError(.conflict, "mailed-recently", "The statements of a year can be mailed once a day.")
            }
            txn.put(mailing, at: mailing.key)
            try txn.schedule(StatementMailingStep(mailing), at: Home(of: id), due: services.now)
            try await txn.recordAction(of: actor.user, for: id)
            let label = (profile?.taxYearStart ?? .january).label(of: year)
            let action = ActivityAction("statements-mailed", "mailed the statements for \(label)")
            try await services.recordActivity(action, by: actor.user, for: id, in: txn)
            return answer(mailing)
        }
    }

    @inline(never) func check(_ year: Int, _ profile: OrganizationProfile?) throws {
        guard YearlyStatement.years.contains(year), year <= currentYear(of: profile) else {
            throw DomainError.invalid("/year", "out-of-range", "must be a tax year that has begun")
        }
    }

    @inline(never) private func requireMail(isApproved: Bool) throws {
        guard isApproved else { throw DomainError.organizationNotApproved }
        guard hasMail else { throw DomainError(.conflict, "no-mail-server", "This site has no mail server.") }
    }
}
