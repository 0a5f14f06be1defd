internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import KVStore

/// A donor's yearly statements, and the page on which an organization mails them.
struct StatementPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    /// The number of tax years that the organization's page offers.
    private static let offeredYears = 7

    var routes: [PageRoute] {
        [
            PageRoute("/me/statements", for: .users, guests: .address, show: showOwn),
            PageRoute("/organizations/{organization}/statements", for: .users, show: showMailings, send: mail),
        ]
    }

    // MARK: Donors

    private struct OwnRow: Sendable {
        let address: String
        let label: String
        let name: String
        let total: String
    }

    private struct Own: Sendable {
        let rows: [OwnRow]
        let hasDeclarations: Bool
    }

    @Sendable private func showOwn(_ call: PageCall) async throws -> PageReply {
        let statements = try await platform.services.database.snapshot().statements(of: call.user())
        let rows = statements.map { statement in
            OwnRow(
                address: "/me/statements/\(statement.organization)/statement.pdf?year=\(statement.period.year)",
                label: statement.period.label,
                name: statement.issuer?.name ?? statement.lines.first?.cause ?? "",
                total: statement.lines.totals.map { MoneyText.exact($0) }.joined(separator: " + ")
            )
        }
        let own = OwnDeclarations(of: try call.user(), platform.services)
        let declared = try await ListCursor(pageSize: 1) { try await own.page($0) }.collect(limit: 1)
        let view = Own(rows: rows, hasDeclarations: !declared.items.isEmpty)
        return .page("my-statements", view, title: tr("Annual statements"))
    }

    // MARK: Organizers

    private struct Year: Sendable {
        let number: Int
        let label: String
        let isChosen: Bool
        let isRunning: Bool
    }

    private struct MailingRow: Sendable {
        let label: String
        let when: String
        let sent: Int
        let isFinished: Bool
    }

    private struct Mailings: Sendable {
        let years: [Year]
        /// For example `6 April`.
        let start: String
        let zone: String?
        let isApproved: Bool
        let hasMail: Bool
        let mailings: [MailingRow]
        /// The donor whose statements are offered for printing.
        let contact: String?
    }

    @Sendable private func showMailings(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let profile = visit.identity?.profile
        let (start, current) = (profile?.taxYearStart ?? .january, platform.statements.currentYear(of: profile))
        let chosen = call.form.text("year").flatMap { Int($0) } ?? current - 1
        let clock = EventTimeFormatter(zone: profile?.timeZone, now: platform.services.now)
        let mailings = try await ListCursor { try await platform.statements.mailings(of: visit.id, $0, visit.actor) }
            .collect()
        let view = Mailings(
            years: (0..<Self.offeredYears).map { current - $0 }.filter(YearlyStatement.years.contains).map { year in
                Year(number: year, label: start.label(of: year), isChosen: year == chosen, isRunning: year == current)
            },
            start: "\(start.day) " + TimeText.Parts(date: start.days(of: 2001).lowerBound, hour: 0, minute: 0).month,
            zone: profile?.timeZone.map { NamedTimeZone(storedOrUTC: $0).label },
            isApproved: try await platform.services.database.snapshot().isApproved(visit.id),
            hasMail: platform.notifications.hasMail,
            mailings: mailings.map(\.record).map { mailing in
                let (label, when) = (start.label(of: mailing.year), clock.text(mailing.startedAt))
                return MailingRow(label: label, when: when, sent: mailing.sent, isFinished: mailing.isFinished)
            },
            contact: call.query["contact"].flatMap { DonorID($0) }?.description
        )
        return .page("organization-statements", view, title: "Annual statements: " + visit.name)
    }

    @Sendable private func mail(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let year = try call.read { $0.requiredNumber("year", "Tax year", 1970...9_998) }
        let key = try call.key(for: .mailStatements.with(visit.id), choosing: .integer(year))
        _ = try await call.runIdempotent {
            try await platform.statements
                .mail(year: Int(year), of: visit.id, visit.actor, once: key, answer: StatementRoutes.started)
        }
        return .redirect(visit.home + "/statements")
    }
}
