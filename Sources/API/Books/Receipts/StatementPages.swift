import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// A donor's yearly statements, and an organization's year end: checking, issuing and sending a tax year's documents.
struct StatementPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    /// The number of tax years that the organization's page offers.
    private static let offeredYears = 7
    private static let pageSize = 50

    var routes: [PageRoute] {
        [
            PageRoute("/me/statements", for: .users, guests: .address, show: showOwn),
            PageRoute(
                "/organizations/{organization}/statements",
                for: .users,
                performing: [.startYearEnd, .mailStatements],
                show: showYearEnd,
                send: start
            ),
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
        let declarations = ListCursor(pageSize: 1) { try await own.page($0) }
        let view = Own(rows: rows, hasDeclarations: try await !declarations.isEmpty())
        return .page("my-statements", view, title: tr("Annual statements"))
    }

    // MARK: Organizers

    private struct Year: Sendable {
        let number: Int
        let label: String
        let isChosen: Bool
    }

    private struct Mailing: Sendable {
        let when: String
        let sent: Int
        let isFinished: Bool
    }

    private struct View: Sendable {
        let years: [Year]
        let year: Int
        let yearLabel: String
        let firstDay: String
        let lastDay: String
        let period: String
        let isYearRunning: Bool
        let isApproved: Bool
        let hasMail: Bool
        /// False for an admin who is not a manager.
        let offersYearEnd: Bool
        /// The donor whose statements are offered for printing.
        let contact: String?
        var warning: String?
        var hasCorrections = false
        var yearEnd: YearEndView?
        var mailing: Mailing?
    }

    @Sendable private func showYearEnd(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let profile = visit.identity?.profile
        let user = visit.actor.user
        let now = platform.services.now
        let start = profile?.taxYearStart ?? .january
        let current = platform.statements.currentYear(of: profile)
        let asked = (call.form.text("year") ?? call.query["year"]).flatMap { Int($0) } ?? current - 1
        let year = min(max(asked, YearlyStatement.years.lowerBound), current)
        let days = start.days(of: year)
        let snapshot = try await platform.services.database.snapshot()
        let isManager = try await snapshot.effectiveRole(of: user, in: visit.id).map { $0 >= .manager } ?? false
        var view = View(
            years: (0..<Self.offeredYears).map { current - $0 }.filter(YearlyStatement.years.contains).map {
                Year(number: $0, label: start.label(of: $0), isChosen: $0 == year)
            },
            year: year,
            yearLabel: start.label(of: year),
            firstDay: days.lowerBound.description,
            lastDay: days.upperBound.description,
            period: DonorsText.day(days.lowerBound) + " to " + DonorsText.day(days.upperBound),
            isYearRunning: year == current,
            isApproved: try await snapshot.isApproved(visit.id),
            hasMail: platform.notifications.hasMail,
            offersYearEnd: isManager,
            contact: call.query["contact"].flatMap { DonorID($0) }?.description
        )
        if view.contact != nil {
            return .page("organization-statements", view, title: "Annual statements: " + visit.name)
        }
        let clock = EventTimeFormatter(zone: profile?.timeZone, now: now)
        view.mailing = try await snapshot.statementMailing(of: visit.id, year: year).map {
            Mailing(when: clock.text($0.startedAt), sent: $0.sent, isFinished: $0.isFinished)
        }
        if view.offersYearEnd {
            let settings = try await platform.receipts.settings(of: visit.id, for: user)
            view.warning = visit.identity.flatMap { settings.warning(for: $0, at: now) }
            view.hasCorrections = try await snapshot.hasPendingCorrections(visit.id)
            let state = try await platform.statements.yearEnd(year, of: visit.id, for: user)
            let page = try await platform.statements.donors(of: state, call.page(limit: Self.pageSize), for: user)
            let more = call.next(page).map { "\($0)&year=\(year)" }
            let checked = clock.text(state.updatedAt)
            if state.step > 0 { view.yearEnd = YearEndView(state, page.items, more: more, checked: checked, now: now) }
        }
        let refresh = view.yearEnd?.isRunning == true && call.request.isRead ? 2 : nil
        return .page("organization-statements", view, title: "Year end: " + visit.name, refreshSeconds: refresh)
    }

    /// Starts the year-end task that the form names. A form without a task starts a ``StatementMailing``, which
    /// emails the statements even to donors who already have theirs. An admin may start a mailing, but no task.
    @Sendable private func start(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let (year, task, revision) = try call.read { form in
            (
                form.requiredNumber("year", "Tax year", 1970...9_998),
                form.optional("task", "Task", .choice(YearEnd.Task.self)),
                form.number("revision", "Revision", YearEndSchemas.revision.range)
            )
        }
        let id = visit.id
        let statements = platform.statements
        let choice = JSONInput.array([.integer(year), .string(task?.name ?? "")])
        let key = try call.key(for: (task == nil ? Endpoint.mailStatements : .startYearEnd).with(id), choosing: choice)
        _ = try await call.runIdempotent {
            guard let task else {
                return try await statements.mail(
                    year: Int(year),
                    of: id,
                    visit.actor,
                    once: key,
                    answer: StatementRoutes.started
                )
            }
            let request = YearEnd.Request(task, year: Int(year), revision: revision.map { UInt64($0) })
            return try await statements.start(
                request,
                of: id,
                by: visit.actor.user,
                once: key,
                answer: YearEndSchemas.started
            )
        }
        return .redirect(visit.home + "/statements?year=\(year)")
    }
}
