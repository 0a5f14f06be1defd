package import APIRequestHandling
import APISiteServices
import APISpreadsheets
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

struct GiftImportRoutes: SimpleRouteGroup {
    static let title = "Imports"
    static let about = """
        Earlier gifts are imported from a CSV file or a workbook, as offline gifts. Upload the file, check the \
        preview, answer its `questions`, confirm, and poll until `status` is `done`. Refunds are deducted, and rows \
        with errors are left out. A row that an earlier import has booked for the same event is skipped, or \
        updates its gift. `plan` compares the rows with recorded and expected money, and its `warnings` need \
        answers too. A line keeps its decision in later files. A preview is deleted after a day.
        """
    static let problems = [hasQuestions, running, changedSince]

    private static let hasQuestions = ProblemKind("import-has-questions", 409, "The import has open questions.")
    private static let running = ProblemKind("import-running", 409, "Another import is running.")
    private static let changedSince = ProblemKind(
        "import-changed-since",
        409,
        "A later change prevents undoing the import or changing the decision."
    )
    private static let selection = QueryParameter(
        "select",
        .choice(ImportLine.Selection.self),
        "`questioned` for the rows with a question, `open` for those without an answer."
    )
    private static let event = QueryParameter("eventId", .id(EventID.self), "The event that gets the gifts. Required.")
    private static let sheet = QueryParameter("sheet", .text(1...100), "Required if several sheets have gifts.")
    private static let encoding = QueryParameter(
        "encoding",
        .choice(LegacyEncoding.self),
        "The encoding of text that is not Unicode. Without it, the preview asks."
    )
    private static let path = "/v1/imports/{import}"

    let platform: Platform
    private var imports: GiftImports { platform.giftImports }

    var routes: [Route] { ofOrganization + ofOne + steps + decisions }

    private var ofOrganization: [Route] {
        [
            Route(
                .uploadImport,
                "Uploads a file of gifts, and returns its preview.",
                details: """
                    The body is the file itself: up to 1,000,000 rows, separated by commas, semicolons or tabs, in \
                    UTF-8, in UTF-16 with a byte order mark, or in an `encoding`. Titles above the header and empty \
                    rows are ignored. It may also be an .xlsx workbook of up to 25 MiB, which unpacks to at most 200 \
                    MiB.

                    If several sheets have gifts, name one in `sheet`. Hidden rows are read, but hidden sheets are \
                    not. An `encoding` that lacks one of the file's bytes gets 422.

                    `Company Name` or `Donating Company` is the donor. A plain `Company` is the donor only if the row \
                    has no name, or its `Donor Type` is a company. A gift without a name or an email address, or from \
                    `Anonymous`, has no donor, and an invalid email address beside a name is ignored. For each donor, \
                    the address and consent of the latest gift apply. A time that names its time zone is converted to \
                    the organization's zone. A refund in its own row belongs to the payment that it names, or else to \
                    an earlier gift of that donor in the same file. If a purchase has an `Extra Donation`, only that \
                    donation is imported.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                query: [Self.event.description, Self.sheet.description, Self.encoding.description],
                streamedBody: Operation.BodyDescription(bytesLimit: GiftImport.maxBytes, mediaType: "text/csv") {
                    (.string(), .string("@gifts.csv"))
                },
                reply: .recorded(GiftImportSchemas.full),
                problems: [.eventClosed, .storageQuotaExceeded, .upgradeNotFinished],
                upload
            ),
            Route(
                .get(Endpoint.uploadImport.path),
                "Lists an organization's imports, newest first.",
                for: .users(foreign: 404),
                reply: .page(GiftImportSchemas.full.stored)
            ) { call in
                try await imports.list(of: call.id("id"), call.page, for: call.user())
            },
        ]
    }

    @Sendable private func upload(_ call: Call<Void>) async throws -> IdempotentResult {
        guard call.request.mediaType != "multipart/form-data" else { throw Problem.mediaType(mustBe: "text/csv") }
        try Self.checkSize(call.request.headers[.contentLength].flatMap { Int($0) } ?? 0)
        var chunks = call.request.body.makeAsyncIterator()
        var received = 0
        var source = ImportSource(sheet: try call.parameter(Self.sheet))
        return try await imports.upload(
            to: call.parameter(Self.event),
            of: call.id("id"),
            by: call.user(),
            once: call.key,
            encoding: call.parameter(Self.encoding),
            reading: {
                try await source.next {
                    guard let chunk = try await chunks.next(isolation: #isolation) else { return nil }
                    received += chunk.readableBytes
                    try Self.checkSize(received)
                    return Array(chunk.readableBytesView)
                }
            },
            answer: GiftImportSchemas.created
        )
    }

    @inline(never) private static func checkSize(_ bytes: Int) throws {
        if bytes > GiftImport.maxBytes { throw Problem.streamTooLarge(limitBytes: GiftImport.maxBytes) }
    }

    private var ofOne: [Route] {
        [
            Route(
                .get(Self.path),
                "Returns an import's preview, status and progress.",
                for: .users(foreign: 404),
                reply: .value(GiftImportSchemas.full.stored)
            ) { call in
                try await imports.giftImport(call.id("import"), for: call.user())
            },
            Route(
                .get(Self.path + "/rows"),
                "Lists the rows of an import that is not confirmed, with what would become of each.",
                details: """
                    Each row has a standing. A `new` row matches nothing, and is booked. A `known` row was charged by \
                    this site, or was imported or decided before. It is not booked again, but can add a refund or \
                    update the donor's details. A `probably-known` row resembles a recorded gift, sale or deposit. A \
                    `replacing` row has an imported gift's transaction id, but another donor, day, amount or status.

                    A row is `known` by its transaction id, or else by its cause, donor, day, amount and reference. A \
                    standing order repeats its id, so only Stripe's and PayPal's ids identify a payment across causes \
                    and days. If such an id appears with another amount in another cause, the row is a further share \
                    of the same payment. Until the next reconciliation, this site's own charges are recognized only by \
                    a `pi_` id, in a row that is dated within a day of the charge.

                    A row is `probably-known` if a record has the same amount and is within five days, and both have \
                    the same email address or similar names, or one has no name. A deposit needs only the date. A row \
                    that quotes an invoice number can be 31 days from the sale's payment, or 14 days if the amount is \
                    still due. Anonymous online gifts are left out, and a row with Stripe's or PayPal's id is compared \
                    only with gifts. A line of a bank statement never matches an online gift, or a cheque that had \
                    bounced by then.
                    """,
                for: .users(foreign: 404),
                query: [Self.selection],
                reply: .page(GiftImportSchemas.line),
                problems: [.illegalTransition]
            ) { call in
                try await imports.lines(
                    of: call.id("import"),
                    call.parameter(Self.selection) ?? .all,
                    call.page,
                    for: call.user()
                )
            },
            Route(
                .patch(Self.path),
                "Corrects the columns, answers questions or unticks rows, and returns the new preview. Idempotent.",
                details: """
                    `answers` is for single rows. Lines count from 1, including the headings, and earlier answers \
                    stay. `acceptProposals` answers the rows that have a `proposal`, and `otherAnswers` the rest by \
                    kind of question, as in `{"probablyKnown": "skip"}`. The warnings `bank`, `funds` and `columns` \
                    need the members of those names. The warning `size` has no answer: divide the file.

                    For the question `probablyKnown`, `skip` says that the row is the money in its `match`, and for \
                    `giftAid`, that it is HMRC's payment of a claim. For `payment`, `pay` pays the invoice or promise \
                    in `due` and makes an excess a gift, while `overpay` keeps an invoice's excess to be returned. For \
                    `donor`, `assign` accepts the proposed donor. For `replacing`, `replace` voids the earlier gift \
                    and books a paid row anew, but corrects the amount of a cheque or cash in place. `book` rejects \
                    each of these. For `refund`, answer `deduct` or `skip`. `secondPayment` asks about a line that \
                    equals a known one, but has another balance or is on the one day that two statements share: answer \
                    `separate` or `skip`.

                    An entry of `donors` also applies to that payer's other lines, unless the entries disagree. Later \
                    statements reuse the donor if the payer's last three lines had no other donor, and the file has a \
                    column of names or the line's description contains the donor's last name. An unchanged row does \
                    not overwrite corrections that staff have made, and excluding a row in `lines` never changes an \
                    earlier gift.
                    """,
                for: .users(foreign: 404),
                body: GiftImportSchemas.correction,
                reply: .value(GiftImportSchemas.full.stored),
                problems: [.illegalTransition, .versionStale, .upgradeNotFinished]
            ) { call in
                try await imports.correct(call.id("import"), call.body, by: call.user())
            },
            Route(
                .delete(Self.path),
                "Deletes an import that is not confirmed.",
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [.illegalTransition]
            ) { call in
                try await imports.discard(call.id("import"), by: call.user())
            },
        ]
    }

    private var decisions: [Route] {
        [
            Route(
                .get(Self.path + "/decisions"),
                "Lists the decisions about a confirmed import's lines.",
                details: "Lines that became gifts are listed only for a bank statement.",
                for: .users(foreign: 404),
                reply: .page(LineDecisionSchemas.line)
            ) { call in
                try await imports.decisions(of: call.id("import"), call.page, for: call.user())
            },
            Route(
                .put(Self.path + "/decisions/{line}"),
                "Changes the decision about a line, and removes what the earlier one has booked. Idempotent.",
                details: """
                    It rebooks a decided line of incoming money at once, unless its decision is `refund` or \
                    `unchanged`. A statement's line whose decision is `open` is decided only on the page Bank, and \
                    setting a line to `open` lists it there again. The request fails with `import-changed-since` if \
                    something relies on the line's money. Decisions are not remembered after a file's 16,000th \
                    repeated row.
                    """,
                for: .users(foreign: 404),
                body: LineDecisionSchemas.change,
                reply: .nothing,
                problems: [Self.running, Self.changedSince]
            ) { call in
                let line = Int(clamping: try call.id("line", as: LineNumber.self).rawValue)
                try await imports.decide(line: line, of: call.id("import"), call.body, by: call.user())
            },
        ]
    }

    private var steps: [Route] {
        [
            Route(
                .post(Self.path + "/confirm"),
                "Starts booking an import. Idempotent.",
                details: """
                    It is refused while the preview has `questions` or `plan.warnings`. If the books have changed \
                    since the preview, the rows are first compared again, which can raise new warnings.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(GiftImportSchemas.full, statuses: [202]),
                problems: [
                    Self.hasQuestions, Self.running, .illegalTransition, .versionStale, .eventClosed, .balanceLimit,
                    .upgradeNotFinished,
                ]
            ) { call in
                try await imports.confirm(
                    call.id("import"),
                    by: call.user(),
                    once: call.key,
                    answer: GiftImportSchemas.begun
                )
            },
            Route(
                .post(Self.path + "/undo"),
                "Starts reversing a finished import: its gifts, payments and changes, except those in `kept`. Idempotent.",
                details: """
                    It fails with `import-changed-since` if one of the import's refunds or replacements has since been \
                    changed or imported again, if a replacement is in a deposit or pays a promise, or if a write-off \
                    relies on an amount that the import has raised. A donor's details are restored only for that \
                    donor's last eight imports.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(GiftImportSchemas.full, statuses: [202]),
                problems: [Self.running, Self.changedSince, .illegalTransition]
            ) { call in
                try await imports.undo(
                    call.id("import"),
                    by: call.user(),
                    once: call.key,
                    answer: GiftImportSchemas.begun
                )
            },
        ]
    }
}

private struct LineNumber: Identifier {
    let rawValue: UInt64

    init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

extension Endpoint {
    package static let uploadImport = Endpoint.post("/v1/organizations/{id}/imports")
}
