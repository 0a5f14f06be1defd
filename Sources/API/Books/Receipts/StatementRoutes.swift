import APIGiving
package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore
import PDF

/// The routes of yearly statements, each of which lists one donor's gifts to one organization in a tax year.
package struct StatementRoutes: PlatformRouteGroup {
    package static let title = "Yearly statements"
    package static let about = """
        A statement lists one donor's gifts to one organization in one of its tax years, less refunds and chargebacks. \
        Dates are in the organization's time zone or, if it has none, in each event's. A tax year is named after the \
        calendar year of its first day.
        """
    package static let problems = [mailedRecently, yearEndRunning, yearEndChanged, lettersNotPrinted]

    private static let mailedRecently = ProblemKind("mailed-recently", 409, "These statements were mailed recently.")
    static let years = IntegerRule.integer(1970...9_998)
    static let year = QueryParameter<IntegerRule>("year", years, "Defaults to the tax year that is running.")
    private static let receipts = QueryParameter(
        "receipts",
        .flag,
        "Whether the year's tax receipts follow. Those that have become possible are issued first."
    )

    let platform: Platform
    let printer: PDFRoutes

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        printer = PDFRoutes(services, platform)
    }

    package var routes: [Route] { ofDonors + ofOrganizers + ofYearEnd }

    private var ofDonors: [Route] {
        [
            Route(
                .get("/v1/users/me/statements"),
                "Lists the organizations and tax years in which the caller has given, newest year first.",
                for: .users,
                guests: .address,
                reply: .value(Self.list)
            ) { call in
                try await platform.services.database.snapshot().statements(of: call.user())
            },
            Route(
                .donorStatement,
                "Returns the caller's statement from one organization.",
                details: """
                    Each name that the caller has given under has its own pages, and so have anonymous gifts.

                    The caller gets the numbered statement only if the organization's donor record has their name, has \
                    only gifts that they made online, and was not merged with anybody else's. Otherwise they get an \
                    unnumbered statement of their own online gifts, as they also do during the year unless staff have \
                    issued an up-to-date one.
                    """,
                for: .users(foreign: 200),
                guests: .address,
                query: [Self.year, PDFRoutes.size],
                reply: .paper,
                problems: [PDFRoutes.tooManyGifts, PDFRoutes.noFonts]
            ) { call in
                let id: OrganizationID = try call.id("organization")
                let user: UserID = try call.user()
                let snapshot = try await platform.services.database.snapshot()
                let year = try await year(call, id, snapshot)
                return try await printer.print(platform.receipts.statements(ofUser: user, from: id, year: year), call)
            },
        ]
    }

    private var ofOrganizers: [Route] {
        [
            Route(
                .contactStatement,
                "Returns the statement of a contact or another donor, and issues it if necessary. For managers.",
                for: .users(foreign: 403),
                query: [Self.year, Self.receipts, PDFRoutes.size],
                reply: .paper,
                problems: [PDFRoutes.tooManyGifts, PDFRoutes.noFonts]
            ) { call in
                let id: OrganizationID = try call.id("id")
                let donor: DonorID = try call.id("contact")
                let year = try await year(call, id, platform.services.database.snapshot())
                let receipts = platform.receipts
                let documents =
                    try call.parameter(Self.receipts) == true
                    ? try await receipts.documents(ofDonor: donor, from: id, year: year, for: call.user())
                    : [try await receipts.statement(ofDonor: donor, from: id, year: year, for: call.user())]
                return try await printer.print(documents, call)
            },
            Route(
                .mailStatements,
                "Mails a tax year's statements to the donors who have an e-mail address. For managers and admins.",
                details: """
                    The organization must be approved. A donor record gets one statement. Anonymous gifts get a \
                    separate one. A year can be mailed again after 24 hours.
                    """,
                for: .users(foreign: 403),
                key: .optional,
                body: Self.chosenYear,
                reply: .recorded(Self.mailing, statuses: [202]),
                problems: [
                    .organizationNotApproved, .organizationHidden, Self.mailedRecently, ProblemKind.noMailServer,
                ]
            ) { call in
                try await platform.statements
                    .mail(year: call.body, of: call.id("id"), call.actor(), once: call.key, answer: Self.started)
            },
            Route(
                .get("/v1/organizations/{id}/statement-mailings"),
                "Lists the latest mailing of each tax year. For managers and admins.",
                for: .users(foreign: 403),
                reply: .page(Self.mailing.stored)
            ) { call in
                try await platform.statements.mailings(of: call.id("id"), call.page, call.actor())
            },
        ]
    }

    private func year(_ call: Call<Void>, _ id: OrganizationID, _ snapshot: Snapshot) async throws -> Int {
        if let year = try call.parameter(Self.year) { return Int(year) }
        return platform.statements.currentYear(of: try await snapshot.profile(of: id))
    }

    // MARK: Schemas

    private static let summary = ResponseSchema<YearlyStatement>(
        "YearlyStatement",
        [
            .id("organizationId") { $0.organization },
            .text("organization", .orNull, "Null for the causes of a person.") { $0.issuer?.name },
            .integer("year") { Int64($0.period.year) },
            .member("from", .date) { $0.period.first },
            .member("to", .date, "The last day, or today if the year is running.") { $0.period.last },
            .integer("count") { Int64($0.lines.count) },
            .member("totals", .list(of: .money), "By currency, less refunds and chargebacks.") { $0.lines.totals },
        ]
    )

    private static let list = ResponseSchema<[YearlyStatement]>(
        "YearlyStatements",
        [.member("items", .list(of: summary)) { $0 }]
    )

    private static let mailing = ResponseSchema<StatementMailing>(
        "StatementMailing",
        [
            .integer("year") { Int64($0.year) },
            .choice("status", ["running", "finished"]) { $0.isFinished ? "finished" : "running" },
            .integer("sent", "The statements queued for mail, without those of anonymous gifts.") { Int64($0.sent) },
            .time("startedAt") { $0.startedAt },
        ]
    )

    @Sendable private static func chosenYear(_ body: inout Body) -> Int { Int(body.required("year", years)) }

    package static func started(_ new: StatementMailing) -> RecordedResponse {
        mailing.recorded(new, status: 202, location: "/v1/organizations/\(new.organization)/statement-mailings")
    }
}

extension Endpoint {
    package static let donorStatement = Endpoint.get("/v1/users/me/statements/{organization}")
    package static let contactStatement = Endpoint.get("/v1/organizations/{id}/contacts/{contact}/statement")
    package static let mailStatements = Endpoint.post("/v1/organizations/{id}/statement-mailings")
}
