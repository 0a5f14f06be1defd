import APIPageFramework
import APIRequestHandling
import APISiteServices
import APISpreadsheets

/// A period of the books with its export, the closing of a month, the first day, and the account codes.
struct BookPages: PlatformPageGroup {
    private static let selectors = ["from", "to", "payout"]
    private static let shownLines = 100

    private let platform: Platform
    private let budget: MemoryBudget

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute(BooksVisit.path, for: .users, show: showPeriod),
            PageRoute(BooksVisit.path + "/export", for: .users, show: export),
            PageRoute(
                BooksVisit.path + "/close",
                for: .users,
                performing: [.post("/v1/organizations/{id}/closed-months")],
                show: showClosing,
                send: close
            ),
            PageRoute(
                BooksVisit.path + "/first-day",
                for: .users,
                performing: [.put("/v1/organizations/{id}/books/first-day")],
                show: showFirstDay,
                send: setFirstDay
            ),
            PageRoute(
                BooksVisit.path + "/codes",
                for: .users,
                performing: [.put("/v1/organizations/{id}/account-codes")],
                show: showCodes,
                send: setCodes
            ),
        ]
    }

    // MARK: Periods

    /// Reads the period or payout that the form selects. Returns the current month if the form has an error.
    private static func selection(_ form: inout Form) -> Books.Selection {
        if let id = form.text("payout") { return .payout(id) }
        let from = form.optional("from", "From", .date)
        let to = form.optional("to", "To", .date)
        if let first = from ?? to, first.year < 1970 { form.refuse("from", "From", "Must be in 1970 or later.") }
        if let from, let to, to < from { form.refuse("to", "To", "Must not be before the first day.") }
        return form.faults.isEmpty ? .days(from: from, to: to) : .days(from: nil, to: nil)
    }

    @Sendable private func showPeriod(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        var form = call.prefilledForm(Self.selectors)
        let summary = try await visit.books.summary(of: Self.selection(&form))
        var reader = BookLineReader(summary.period, batchSize: Self.shownLines)
        let lines = try await reader.next()
        let donors = try await summary.period.donorNames(of: lines)
        var view = BookPeriodView(summary, payout: form.text("payout"), visit)
        view.lines = lines.map { BookPeriodView.Line($0, summary.period, donors) }
        view.hasMoreLines = reader.hasMore
        form.suggest(summary.period.days.lowerBound.description, for: "from")
        form.suggest(summary.period.days.upperBound.description, for: "to")
        return .page("books", view, title: "Books: " + view.heading, form: form)
    }

    @Sendable private func export(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        var form = call.prefilledForm(Self.selectors + ["format", "donors"])
        let selection = Self.selection(&form)
        let format = form.optional("format", "Format", .choice(BookExport.Format.self)) ?? .csv
        guard form.faults.isEmpty else { return .redirect(visit.root + "?" + form.query(Self.selectors)) }
        let export = BookExport(
            try await visit.books.export(selection),
            as: format,
            withDonors: form.isTicked("donors")
        )
        return .other(try export.response(within: budget))
    }

    // MARK: Closing

    private struct ClosingView: Sendable {
        let month: String
        let monthName: String
        let nextDay: String
        let lastClosed: String?
        /// Whether the month has not ended yet, so that closing it would be early.
        let isRunning: Bool
        let remainders: BankRemaindersView
    }

    @Sendable private func showClosing(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let lastClosing = try await ListCursor(visit.books.closedMonths).first()
        let lastClosed = lastClosing?.lastDay
        let typed = call.prefilledForm(["month"]).text("month").flatMap { TypedMonth($0) }
        let lastDay = (typed?.firstDay ?? visit.today.adding(-1, .month)).lastOfMonth
        let firstDay = min(lastClosed?.adding(days: 1) ?? CalendarDate(daysSince1970: 0), lastDay.start(of: .month))
        let remainders = try await platform.giftImports.remainders(
            of: call.id("organization"),
            days: firstDay...lastDay,
            lastClosing: lastClosing?.closedAt,
            for: call.user()
        )
        let view = ClosingView(
            month: String(lastDay.description.prefix(7)),
            monthName: lastDay.bookMonth,
            nextDay: lastDay.adding(days: 1).bookDay,
            lastClosed: lastClosed?.bookMonth,
            isRunning: visit.today <= lastDay,
            remainders: BankRemaindersView(remainders)
        )
        return .page("books-close", view, title: "Close " + view.monthName)
    }

    @Sendable private func close(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let day = try call.read { $0.required("month", "Month", FormRule<TypedMonth>()) }.firstDay
        try await call.repeating { _ = try await visit.books.close(monthOf: day, isEarly: call.form.isTicked("early")) }
        return .redirect(visit.address(ofMonth: day))
    }

    // MARK: First day

    private struct FirstDayView: Sendable {
        let isSaved: Bool
    }

    private static func storedFirstDay(_ visit: BooksVisit) -> PageCall.StoredFields {
        { form in form.suggest(try await visit.books.firstDay()?.description, for: "firstDay") }
    }

    @Sendable private func showFirstDay(_ call: PageCall) async throws -> PageReply {
        let form = try await call.editing(Self.storedFirstDay(BooksVisit(call, platform)))
        let view = FirstDayView(isSaved: call.query["saved"] != nil)
        return .page("books-first-day", view, title: "First day of the books", form: form)
    }

    @Sendable private func setFirstDay(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        try await call.savingChanges(to: Self.storedFirstDay(visit)) { call in
            let day = try call.read { $0.optional("firstDay", "First day", .date) }
            try await call.repeating { try await visit.books.setFirstDay(day, offlineGifts: platform.offlineGifts) }
        }
        return .redirect(visit.root + "/first-day?saved=yes")
    }

    // MARK: Account codes

    private struct CodesView: Sendable {
        struct Field: Sendable {
            let name: String
            let label: String
            let value: String
            let error: String?
        }

        let fields: [Field]
        let isSaved: Bool
    }

    private static func storedCodes(_ visit: BooksVisit) -> PageCall.StoredFields {
        { form in
            let codes = try await visit.books.codes()
            for account in BookAccount.allCases {
                form.suggest(codes[account], for: account.name)
                form.describe(account.name, label: account.label)
            }
        }
    }

    @Sendable private func showCodes(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let form = try await call.editing(Self.storedCodes(visit))
        let fields = BookAccount.allCases.map { account in
            CodesView.Field(
                name: account.name,
                label: account.label,
                value: form.text(account.name) ?? "",
                error: call.form.faults.first { $0.name == account.name }?.detail
            )
        }
        let view = CodesView(fields: fields, isSaved: call.query["saved"] != nil)
        return .page("books-codes", view, title: "Account codes", form: form)
    }

    @Sendable private func setCodes(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        try await call.savingChanges(to: Self.storedCodes(visit)) { call in
            let codes: [BookAccount: String] = BookAccount.allCases.reduce(into: [:]) {
                $0[$1] = call.form.text($1.name)
            }
            try await call.repeating { try await visit.books.setCodes(codes) }
        }
        return .redirect(visit.root + "/codes?saved=yes")
    }
}
