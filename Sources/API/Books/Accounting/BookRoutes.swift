package import APIRequestHandling
package import APISiteServices
import APISpreadsheets

/// Periods of an organization's books, and their closing.
package struct BookRoutes: PlatformRouteGroup {
    package static let title = "Books"
    package static let about = """
        An organization's online and offline money in double entry, for its managers and owners. The admin role gives \
        no access. Days are in the organization's time zone. A closed month never changes: later corrections and late \
        entries are booked on the first open day.
        """
    package static let problems = [changed]

    private static let changed = ProblemKind(
        "books-changed",
        409,
        "The books changed while the month was being closed."
    )
    private static let path = "/v1/organizations/{id}"
    private static let from = QueryParameter(
        "from",
        .date,
        "The first booking day. Defaults to the first day of the month of `to`, or else of this month."
    )
    private static let to = QueryParameter("to", .date, "The last booking day. Defaults to the end of `from`'s month.")
    private static let payout = QueryParameter(
        "payout",
        .bytes(1...255, example: "po_1"),
        "In place of days: the id of a paid payout, or of the gateway's. Selects the movements since the previous one."
    )
    private static let donors = QueryParameter("donors", .flag, "Adds donors' present names, which can change later.")

    private let platform: Platform

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
    }

    package var routes: [Route] { periods + closings + firstDay + accountCodes }

    private var periods: [Route] {
        let summary = Route(
            .get(Self.path + "/books"),
            "Returns the opening balances, movements and closing balances of a period.",
            details: """
                A Gift Aid claim has a line for each cause to which its gifts belonged when they were claimed. The \
                cause with the largest share gets the pence that rounding leaves over, and an adjustment goes to the \
                cause that got the tax. Interest, and the shares of causes beyond the 100 largest, have no cause.

                The site's charity books the orders of all sellers. Each line has the number of its invoice or credit \
                note, and the seller's id if that is another organization. A refund is booked on the day of its credit \
                note. Orders from before the site became the charity's are booked once, each on its own day or on the \
                first open day. If the site passes to another charity, the booked lines and the balance of `helpers` \
                stay with the former one.
                """,
            for: .users(foreign: 403),
            query: [Self.from, Self.to, Self.payout],
            reply: .value(Self.summary),
            problems: [.balanceLimit]
        ) { call in
            try await platform.books(call).summary(of: Self.selection(call))
        }
        return [summary, export("csv", .csv, as: "text/csv"), export("journal", .hledger, as: "text/plain")]
    }

    private func export(_ suffix: String, _ format: BookExport.Format, as mediaType: String) -> Route {
        Route(
            .get(Self.path + "/books." + suffix),
            "Exports a period \(format == .csv ? "as CSV" : "for hledger"), oldest first. The activity log records it.",
            for: .users(foreign: 403),
            query: [Self.from, Self.to, Self.payout, Self.donors],
            reply: .bookExport(mediaType: mediaType),
            problems: [.balanceLimit]
        ) { call in
            let hasDonors = try call.parameter(Self.donors) ?? false
            return BookExport(
                try await platform.books(call).export(Self.selection(call)),
                as: format,
                withDonors: hasDonors
            )
        }
    }

    private var closings: [Route] {
        [
            Route(
                .get(Self.path + "/closed-months"),
                "Lists the closings, newest first.",
                for: .users(foreign: 403),
                reply: .page(Self.closedMonth)
            ) { call in
                try await platform.books(call).closedMonths(call.page)
            },
            Route(
                .post(Self.path + "/closed-months"),
                "Closes a month and all earlier ones, for good. Idempotent.",
                for: .users(foreign: 403),
                body: Self.closing,
                reply: .value(Self.closedMonth),
                problems: [Self.changed, .balanceLimit]
            ) { call in
                try await platform.books(call).close(monthOf: call.body.month.firstDay, isEarly: call.body.isEarly)
            },
        ]
    }

    private var firstDay: [Route] {
        [
            Route(
                .get(Self.path + "/books/first-day"),
                "Returns the first day of the books.",
                for: .users(foreign: 403),
                reply: .value(Self.start)
            ) { call in
                try await Start(day: platform.books(call).firstDay())
            },
            Route(
                .put(Self.path + "/books/first-day"),
                "Sets the first day of the books. Older offline gifts become history, unless they are in a deposit.",
                details: """
                    The request rebooks up to 100 existing gifts, and a job rebooks the others.

                    Online payments and ticket sales are always booked. So is the bounce of an older gift, or its \
                    refund from `bank`, if it is dated on or after the first day. If a closed month has booked a gift \
                    that becomes history, that line stays, and no open month's income changes. A cheque or cash then \
                    leaves `undeposited` on the first open day, against `opening`.
                    """,
                for: .users(foreign: 403),
                body: Self.newStart,
                reply: .value(Self.start)
            ) { call in
                try await platform.books(call).setFirstDay(call.body.day, offlineGifts: platform.offlineGifts)
                return call.body
            },
        ]
    }

    private var accountCodes: [Route] {
        [
            Route(
                .get(Self.path + "/account-codes"),
                "Returns the codes that exports give to the accounts.",
                for: .users(foreign: 403),
                reply: .value(Self.codes)
            ) { call in
                try await platform.books(call).codes()
            },
            Route(
                .put(Self.path + "/account-codes"),
                "Replaces the account codes. Closed months keep theirs.",
                for: .users(foreign: 403),
                body: Self.newCodes,
                reply: .value(Self.codes)
            ) { call in
                try await platform.books(call).setCodes(call.body)
                return call.body
            },
        ]
    }

    // MARK: Requests

    private static func selection(_ call: Call<Void>) throws -> Books.Selection {
        let first = try call.parameter(from)
        let last = try call.parameter(to)
        guard let id = try call.parameter(payout) else { return .days(from: first, to: last) }
        guard first == nil, last == nil else {
            throw DomainError.invalid("/payout", "not-allowed", "cannot be combined with from or to")
        }
        return .payout(id)
    }

    @Sendable private static func closing(_ body: inout Body) -> (month: TypedMonth, isEarly: Bool) {
        let month = body.required("month", FormRule<TypedMonth>())
        let about = "Allows the running month. The rest of it is then booked on the first of the next."
        return (month, body.optional("early", .rareFlag, about) ?? false)
    }

    /// The first day of the books, or nil if the books contain all gifts.
    private struct Start: Sendable {
        let day: CalendarDate?
    }

    @Sendable private static func newStart(_ body: inout Body) -> Start {
        Start(day: body.optional("firstDay", .date, "Without it, all gifts are in the books."))
    }

    @Sendable private static func newCodes(_ body: inout Body) -> [BookAccount: String] {
        BookAccount.allCases.reduce(into: [:]) {
            $0[$1] = body.optional($1.name, .text(Books.codeCharacters))
        }
    }

    // MARK: Responses

    private static let accountNames = BookAccount.allCases.map(\.name)

    private static let start = ResponseSchema<Start>("FirstDayOfBooks", [.date("firstDay", .orNull) { $0.day }])

    private static let summary = ResponseSchema<BookSummary>(
        "BookSummary",
        [
            .member("from", .date) { $0.period.days.lowerBound },
            .member("to", .date) { $0.period.days.upperBound },
            .flag("closed") { $0.period.isClosed },
            .member("accounts", .list(of: account)) { $0.accounts },
        ]
    )

    private static let account = ResponseSchema<BookSummary.Account>(
        "BookAccount",
        about: "Amounts are in minor units. A debit balance is positive, so income is negative.",
        [
            .choice("account", accountNames) { $0.account.name },
            .text("code", .orNull) { $0.code },
            .currency("currency") { $0.currency },
            .integer("opening", "0 for all accounts but `online`, `undeposited`, `receivable` and `helpers`.") {
                $0.opening
            },
            .integer("debits") { $0.debits },
            .integer("credits") { $0.credits },
            .integer("closing") { $0.closing },
            .integer("tickets", .orAbsent, "The part of `refunds` that is for tickets.") {
                $0.ticketRefunds == 0 ? nil : $0.ticketRefunds
            },
        ]
    )

    private static let closedMonth = ResponseSchema<ClosedMonth>(
        "ClosedMonth",
        [
            .text("month", "The last month that it covers, such as `2026-11`.") { $0.month },
            .time("closedAt") { $0.closedAt },
            .member("balances", .list(of: balance)) { $0.balances },
        ]
    )

    private static let balance = ResponseSchema<ClosedMonth.Balance>(
        "ClosingBalance",
        [
            .choice("account", accountNames) { $0.account.name },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
        ]
    )

    private static let codes = ResponseSchema<[BookAccount: String]>(
        "AccountCodes",
        BookAccount.allCases.map { account in .text(account.name, .orAbsent) { $0[account] } }
    )
}

/// A month in a request.
package struct TypedMonth: ReadFromText {
    package static var formDescription: String { "a month such as 2020-11" }
    package static var formSchema: Schema { .string(pattern: "^[0-9]{4}-(0[1-9]|1[0-2])$", words: "month") }
    package static var formExample: String { "2020-11" }
    package static var formBytes: ClosedRange<Int> { 0...4_096 }

    package let firstDay: CalendarDate

    package init?(_ text: String) {
        guard let day = CalendarDate(text + "-01") else { return nil }
        firstDay = day
    }
}

extension Platform {
    /// Returns the books of the organization in the path.
    func books(_ call: Call<some Sendable>) throws -> Books { try Books(of: call.id("id"), for: call.user(), services) }
}
