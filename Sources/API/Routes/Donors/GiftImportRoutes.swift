package import APIKit
package import Domain
internal import HTTPTypes
internal import Hummingbird
internal import KVStore
internal import NIOCore

struct GiftImportRoutes: RouteGroup {
    static let title = "Imports"
    static let about = """
        Earlier gifts are imported from a CSV file, as offline gifts. Upload the file, check the preview, answer its \
        `questions`, confirm, and poll until `status` is `done`. Rows with errors are left out. A row that an earlier \
        import has booked for the event is skipped. No mail is sent. A preview is deleted after a day.
        """
    static let problems = [hasQuestions, running]

    private static let hasQuestions = ProblemKind("import-has-questions", 409, "The import has open questions.")
    private static let running = ProblemKind("import-running", 409, "Another import is running.")
    private static let event = QueryParameter("eventId", .id(EventID.self), "The event that gets the gifts. Required.")
    private static let path = "/v1/imports/{import}"

    private let imports: GiftImports

    init?(_ services: APIServices) {
        guard let platform = services.platform else { return nil }
        imports = platform.giftImports
    }

    var routes: [Route] { ofOrganization + ofOne + steps }

    private var ofOrganization: [Route] {
        [
            Route(
                .uploadImport,
                "Uploads a file of gifts, and returns its preview.",
                details: """
                    The body is the file itself: up to 1,000,000 rows, separated by commas, semicolons or tabs, in \
                    UTF-8, UTF-16 or Windows-1252. Titles above the header and empty rows are ignored.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                query: [Self.event.description],
                streamedBody: Operation.BodyDescription(bytesLimit: GiftImport.maxBytes, mediaType: "text/csv") {
                    (.string(), .string("@gifts.csv"))
                },
                reply: .recorded(GiftImportSchemas.full),
                problems: [.eventClosed, .dailyLimitReached, .storageQuotaExceeded, .upgradeNotFinished],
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
        return try await imports.upload(
            to: call.parameter(Self.event),
            of: call.id("id"),
            by: call.user(),
            once: call.key,
            reading: {
                guard let chunk = try await chunks.next(isolation: #isolation) else { return nil }
                received += chunk.readableBytes
                try Self.checkSize(received)
                return Array(chunk.readableBytesView)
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
                .patch(Self.path),
                "Corrects the columns or answers questions, and returns the new preview. Idempotent.",
                for: .users(foreign: 404),
                body: GiftImportSchemas.correction,
                reply: .value(GiftImportSchemas.full.stored),
                problems: [.illegalTransition, .versionStale]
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

    private var steps: [Route] {
        [
            Route(
                .post(Self.path + "/confirm"),
                "Starts booking an import. Idempotent.",
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(GiftImportSchemas.full, statuses: [202]),
                problems: [Self.hasQuestions, Self.running, .illegalTransition, .eventClosed, .balanceLimit]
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
                "Starts deleting the gifts of a finished import, and the contacts that only they needed. Idempotent.",
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(GiftImportSchemas.full, statuses: [202]),
                problems: [Self.running, .illegalTransition]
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

package enum GiftImportSchemas {
    @Sendable static func correction(_ body: inout Body) -> GiftImports.Correction {
        var correction = GiftImports.Correction()
        correction.columns = body.optional(
            "columns",
            .object(columns),
            "Replaces all columns. Each is a position in `headers`, from 0."
        )
        correction.dateOrder = body.optional("dateOrder", .choice(ImportDate.Order.self))
        correction.decimalMark = body.optional("decimalMark", .choice(ImportLayout.DecimalMark.self))
        return correction
    }

    @Sendable private static func columns(_ body: inout Body) -> [ImportColumn: Int] {
        let rule = IntegerRule.integer(0...Int64(ImportLayout.maxColumns - 1))
        var columns: [ImportColumn: Int] = [:]
        for column in ImportColumn.allCases {
            columns[column] = body.optional(column.name, rule).map { Int($0) }
        }
        return columns
    }

    static let full = ResponseSchema<GiftImport>("GiftImport", basics + layout + preview)

    private static let basics: [ResponseSchema<GiftImport>.Member] = [
        .id("id") { $0.id }, .id("organizationId") { $0.organization }, .id("eventId") { $0.event },
        .choice("status", GiftImport.Status.allCases.dropFirst().map(\.name)) { $0.status.name },
        .member("progress", progress) { $0 }, .time("createdAt") { $0.createdAt },
        .id("duplicateOf", .orAbsent, "An import that has booked the same file. This one books nothing.") {
            $0.duplicateOf
        },
    ]

    private static let layout: [ResponseSchema<GiftImport>.Member] = [
        .member("headers", .list(of: .text)) { $0.layout?.headers ?? [] },
        .member("columns", positions, "The position in `headers` of each column that is used.") {
            $0.layout?.columns ?? [:]
        },
        .member("dateOrder", .choice(ImportDate.Order.allCases.map(\.name)), .orAbsent) { $0.layout?.dateOrder?.name },
        .member("decimalMark", .choice(ImportLayout.DecimalMark.allCases.map(\.name)), .orAbsent) {
            $0.layout?.decimalMark?.name
        },
    ]

    private static let preview: [ResponseSchema<GiftImport>.Member] = [
        .integer("rows", "The rows that are gifts, except those that depend on a question.") { Int64($0.preview.rows) },
        .member("sum", .money) { Money($0.preview.sum, $0.currency) },
        .member("questions", .list(of: question)) { $0.preview.questions },
        .integer("errorCount") { Int64($0.preview.errorCount) },
        .member("errors", .list(of: error), "The first \(ImportPreview.maxErrors).") { $0.preview.errors },
        .member("samples", .list(of: sample), "The first gifts, until the import is confirmed.") { $0.preview.samples },
    ]

    private static let progress = ResponseSchema<GiftImport>(
        "ImportProgress",
        [
            .integer("booked") { Int64($0.booked) }, .member("sum", .money) { Money($0.bookedSum, $0.currency) },
            .integer("skipped", "The rows that earlier imports had booked.") { Int64($0.skipped) },
        ]
    )

    private static let positions = ResponseSchema<[ImportColumn: Int]>(
        "ImportColumns",
        ImportColumn.allCases.map { column in .integer(column.name, .orAbsent) { $0[column].map { Int64($0) } } }
    )

    private static let question = ResponseSchema<ImportPreview.Question>(
        "ImportQuestion",
        [
            .choice(
                "member",
                ImportPreview.Question.Topic.allCases.map(\.name),
                "The member of the PATCH that answers it."
            ) {
                $0.topic.name
            },
            .text("text") { $0.text }, .integer("line") { Int64($0.line) },
            .member("choices", .list(of: choice)) { $0.choices },
        ]
    )

    private static let choice = ResponseSchema<ImportPreview.Choice>(
        "ImportChoice",
        [.text("answer") { $0.answer }, .text("meaning") { $0.meaning }]
    )

    private static let error = ResponseSchema<ImportPreview.LineError>(
        "ImportError",
        [
            .integer("line") { Int64($0.line) }, .text("column", .orAbsent) { $0.column?.name },
            .text("detail") { $0.detail },
        ]
    )

    private static let sample = ResponseSchema<ImportPreview.Sample>(
        "ImportSample",
        [
            .integer("line") { Int64($0.line) }, .text("name", .orNull) { $0.name },
            .text("email", .orNull) { $0.email },
            .integer("amount") { $0.amount }, .member("date", .date) { $0.date },
        ]
    )

    package static func created(_ upload: GiftImport) -> RecordedResponse {
        full.recorded(upload, location: "/v1/imports/\(upload.id)")
    }

    package static func begun(_ upload: GiftImport) -> RecordedResponse {
        full.recorded(upload, status: 202, location: "/v1/imports/\(upload.id)")
    }
}

extension Endpoint {
    package static let uploadImport = Endpoint.post("/v1/organizations/{id}/imports")
}
