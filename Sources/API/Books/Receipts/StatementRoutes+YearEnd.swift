import APIGiving
package import APIRequestHandling
package import APISiteServices
import Hummingbird
import PDF

/// The routes of a year end, which finds the donors who lack a statement or tax receipt and sends these documents.
///
/// `?year=` defaults to the tax year that is running, not the one that has ended. `confirm-post` requires `revision`.
extension StatementRoutes {
    static let yearEndRunning = ProblemKind("year-end-running", 409, "A task of this year end is running.")
    static let yearEndChanged = ProblemKind("year-end-changed", 409, "The letters have changed since that revision.")
    static let lettersNotPrinted = ProblemKind("letters-not-printed", 409, "No letter has been downloaded.")
    private static let file = QueryParameter<IntegerRule>(
        "file",
        .integer(1...10_000),
        "A file has up to \(YearlyStatements.lettersPerFile) letters. Defaults to the first."
    )

    var ofYearEnd: [Route] {
        [
            Route(
                .get(Endpoint.startYearEnd.path),
                "Returns what the donors of a tax year lack, as its last task found it. For managers.",
                details: """
                    For each currency, `stated + returned + unnamed − history + bookedInOtherYears = booked`, where \
                    `booked` is the account `gifts` for the days of the tax year. Anonymous gifts appear only in \
                    `unnamed`.
                    """,
                for: .users(foreign: 403),
                query: [Self.year],
                reply: .value(YearEndSchemas.state)
            ) { call in try await yearEnd(call) },
            Route(
                .startYearEnd,
                "Starts a task of a year end. For managers.",
                details: """
                    `check` lists what donors lack. `issue` also issues it, and mails it or prepares a letter. Only an \
                    approved organization mails. `confirm-post` notes that the downloaded letters are in the post.

                    Only one task runs at a time for each year, and one that has made no progress for ten minutes can \
                    be replaced. A task's results are not updated when gifts are added later. If the user who started \
                    `issue` is no longer a manager, or the organization becomes hidden, the task only checks from then \
                    on. Mail goes to at most ten donors a second. A donor lacks a document until it is confirmed as \
                    posted or queued for mail, and again if the latest mail to them has failed.

                    `issue` replaces each plain receipt of the year that could be a tax receipt today, without a \
                    separate notice of its cancellation. A payer can fetch their receipt, and anybody can give under a \
                    known donor's name. An online gift's receipt therefore gets the donor's recorded address only if \
                    all of the donor's records belong to the payer, or if the payer has confirmed the donor's email \
                    address or is the guest with that address. A guest's gift must also be at least a day old. Any \
                    other receipt gets the address only by `replace`.

                    If `issue` sends mail, the payers of anonymous gifts get a separate statement without a number, \
                    unless a mailing of that year began in the last 24 hours. A payer gets it again only if one of its \
                    gifts has changed or the year has ended since.
                    """,
                for: .users(foreign: 403),
                key: .optional,
                body: YearEndSchemas.request,
                reply: .recorded(YearEndSchemas.state, statuses: [202]),
                problems: [Self.yearEndRunning, Self.yearEndChanged, Self.lettersNotPrinted, .organizationHidden]
            ) { call in
                try await platform.statements
                    .start(
                        call.body,
                        of: call.id("id"),
                        by: call.user(),
                        once: call.key,
                        answer: YearEndSchemas.started
                    )
            },
            Route(
                .get(Endpoint.startYearEnd.path + "/donors"),
                "Lists the donors of a year end who lack something. For managers.",
                for: .users(foreign: 403),
                query: [Self.year],
                reply: .page(YearEndSchemas.donor)
            ) { call in try await platform.statements.donors(of: yearEnd(call), call.page, for: call.user()) },
            Route(
                .yearEndLetters,
                "Returns one file of a year end's letters, each in its donor's language. For managers.",
                for: .users(foreign: 403),
                query: [Self.year, Self.file, PDFRoutes.size],
                reply: .paper,
                problems: [PDFRoutes.noFonts]
            ) { call in try await letters(call) },
        ]
    }

    private func yearEnd(_ call: Call<Void>) async throws -> YearEnd {
        let year = try call.parameter(Self.year).map { Int($0) }
        return try await platform.statements.yearEnd(year, of: call.id("id"), for: call.user())
    }

    private func letters(_ call: Call<Void>) async throws -> PDFFile {
        let state = try await yearEnd(call)
        let file = Int(try call.parameter(Self.file) ?? 1)
        return try await platform.statements.printLetters(of: state, file: file, for: call.user()) { letters in
            var documents: [Document] = []
            for letter in letters {
                let size = try call.parameter(PDFRoutes.size) ?? documents.first?.size
                documents.append(try await letter.documents.document(in: letter.language, size: size, platform))
            }
            let name = "letters-\(state.year)-\(file)"
            return try await printer.print(Document(letters: documents), as: name, call.context)
        }
    }
}

enum YearEndSchemas {
    @Sendable static func request(_ body: inout Body) -> YearEnd.Request {
        YearEnd.Request(
            body.required("task", .choice(YearEnd.Task.self)),
            year: Int(body.required("year", StatementRoutes.years)),
            revision: body.optional("revision", revision, "For `confirm-post`: the one whose letters were printed.")
                .map { UInt64($0) }
        )
    }

    static let revision = IntegerRule.integer(0...1_000_000_000_000)

    static func started(_ new: YearEnd) -> RecordedResponse {
        state.recorded(new, status: 202, location: "/v1/organizations/\(new.organization)/year-end?year=\(new.year)")
    }

    static let state = ResponseSchema<YearEnd>("YearEnd", progress + counts)

    private static let progress: [ResponseSchema<YearEnd>.Member] = [
        .integer("year") { Int64($0.year) },
        .choice("status", ["unchecked", "running", "finished"]) {
            $0.step == 0 ? "unchecked" : $0.isFinished ? "finished" : "running"
        },
        .choice("task", YearEnd.Task.allCases.map(\.name)) { $0.task.name },
        .integer("revision") { Int64(clamping: $0.step) },
        .time("updatedAt") { $0.updatedAt },
        .member("totals", .list(of: totals), "From the statements to the books, by currency.") { $0.totals },
    ]

    private static let counts: [ResponseSchema<YearEnd>.Member] = YearEnd.Count.allCases.map { count in
        .integer(count.name) { Int64($0[count]) }
    }

    private static let totals = ResponseSchema<YearEndTotals>(
        "YearEndTotals",
        [
            .currency("currency") { $0.currency },
            .integer("stated", "The sum of the statements.") { $0.stated },
            .integer("returned", "The refunds and chargebacks that they deduct.") { $0.returned },
            .integer("unnamed", "The gifts without a donor's name.") { $0.unnamed },
            .integer("history", "The gifts from before the books' first day.") { $0.history },
            .integer("bookedInOtherYears", "Other years' gifts booked in this one, less the reverse.") { $0.elsewhen },
            .integer("booked", "The gifts in the books.") { $0.booked },
        ]
    )

    static let donor = ResponseSchema<(row: YearEndRow, donor: Donor?)>(
        "YearEndDonor",
        [
            .id("donorId") { $0.row.donor },
            .text("name", .orNull) { $0.donor?.name },
            .choice("statement", YearEndRow.Statement.allCases.map(\.name)) { $0.row.statement.name },
            .integer("taxReceipts", "Those still to be issued or delivered.") { Int64($0.row.receipts) },
            .integer("blockedGifts", "Their tax receipts need an address, a signature or other details.") {
                Int64($0.row.blockedGifts)
            },
            .integer("movedGifts", "Online gifts that staff have moved, and whose receipts they must correct.") {
                Int64($0.row.movedGifts)
            },
            .choice("channel", Receipt.Delivery.allCases.map(\.name)) { $0.row.channel.name },
            .flag("letterReady") { $0.row.hasLetter },
        ]
    )
}

extension YearEnd.Task: NamedCase {}

extension Endpoint {
    package static let startYearEnd = Endpoint.post("/v1/organizations/{id}/year-end")
    package static let yearEndLetters = Endpoint.get("/v1/organizations/{id}/year-end/letters")
}
