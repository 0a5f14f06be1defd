import APIRequestHandling
package import APISiteServices

package enum GiftImportSchemas {
    @Sendable static func correction(_ body: inout Body) -> GiftImports.Correction {
        var correction = GiftImports.Correction()
        correction.columns = body.optional(
            "columns",
            .object { @Sendable in columns(ImportColumn.basic, &$0) },
            "Replaces all of these columns. Each is a position in `headers`, from 0."
        )
        correction.dateOrder = body.optional("dateOrder", .choice(ImportDate.Order.self))
        correction.decimalMark = body.optional("decimalMark", .choice(ImportLayout.DecimalMark.self))
        correction.extraColumns = body.optional(
            "extraColumns",
            .object { @Sendable in columns(ImportColumn.extra, &$0) },
            "Like `columns`."
        )
        correction.values =
            body.optional("values", .list(of: .object(valueChoice), 0...200), "Ticks or unticks values.") ?? []
        correction.lines =
            body.optional(
                "lines",
                .list(of: .object(lineChoice), 0...200),
                "Unticks rows, or ticks them again."
            ) ?? []
        addAnswers(&body, to: &correction)
        return correction
    }

    private static func addAnswers(_ body: inout Body, to correction: inout GiftImports.Correction) {
        correction.answers =
            body.optional("answers", .list(of: .object(answer), 0...200), "Answers the questions of rows.") ?? []
        correction.otherAnswers =
            body.optional("otherAnswers", .object(otherAnswers), "Answers all rows that still lack an answer.") ?? [:]
        correction.funds =
            body.optional("funds", .list(of: .object(fundChoice), 0...100), "Assigns funds to events.") ?? []
        correction.encoding = body.optional("encoding", .choice(LegacyEncoding.self))
        correction.certifiedElsewhere = body.optional(
            "certifiedElsewhere",
            .flag,
            "Whether the gifts got tax receipts, or were claimed for Gift Aid, elsewhere."
        )
        correction.isBank = body.optional(
            "bank",
            .flag,
            "Whether it is a statement of the organization's bank account."
        )
        correction.acceptsProposals =
            body.optional("acceptProposals", .flag, "Answers each open row with its `proposal`.") ?? false
        correction.donors =
            body.optional("donors", .list(of: .object(donor), 0...200), "Names the donors of a statement's payers.")
            ?? []
    }

    @Sendable private static func donor(_ body: inout Body) -> (line: Int, donor: DonorChoice) {
        let line = body.required("line", IntegerRule.integer(1...Int64(GiftImport.maxBytes)))
        // An entry that names no donor is refused later, when the choice is resolved.
        return (Int(line), LineDecisionSchemas.donorChoice(&body) ?? DonorChoice(id: nil))
    }

    @Sendable private static func answer(_ body: inout Body) -> (line: Int, answer: ImportAnswer) {
        let line = body.required("line", IntegerRule.integer(1...Int64(GiftImport.maxBytes)))
        return (Int(line), body.required("answer", .choice(ImportAnswer.self)))
    }

    @Sendable private static func otherAnswers(_ body: inout Body) -> [ImportDoubt: ImportAnswer] {
        var answers: [ImportDoubt: ImportAnswer] = [:]
        for doubt in ImportDoubt.ofRows { answers[doubt] = body.optional(doubt.name, .choice(ImportAnswer.self)) }
        return answers
    }

    @Sendable private static func fundChoice(_ body: inout Body) -> (id: String, event: EventID) {
        (body.required("id", .text(1...20)), body.required("eventId", .id(EventID.self)))
    }

    @Sendable private static func valueChoice(_ body: inout Body) -> (id: String, isIncluded: Bool) {
        (body.required("id", .text(1...20)), body.required("include", .flag))
    }

    @Sendable private static func lineChoice(_ body: inout Body) -> (line: Int, isIncluded: Bool) {
        let line = body.required("line", IntegerRule.integer(1...Int64(GiftImport.maxBytes)))
        return (Int(line), body.required("include", .flag))
    }

    private static func columns(_ all: [ImportColumn], _ body: inout Body) -> [ImportColumn: Int] {
        let rule = IntegerRule.integer(0...Int64(ImportLayout.maxColumns - 1))
        var columns: [ImportColumn: Int] = [:]
        for column in all {
            columns[column] = body.optional(column.name, rule).map { Int($0) }
        }
        return columns
    }

    static let full = ResponseSchema<GiftImport>(
        "GiftImport",
        basics + layout + preview + rules + planning + LineDecisionSchemas.ofImport
    )

    private static let basics: [ResponseSchema<GiftImport>.Member] = [
        .id("id") { $0.id },
        .id("organizationId") { $0.organization },
        .id("eventId") { $0.event },
        .choice("status", GiftImport.Status.allCases.dropFirst().map(\.name)) { $0.status.name },
        .member("progress", progress) { $0 },
        .time("createdAt") { $0.createdAt },
        .id("duplicateOf", .orAbsent, "An import that has booked the same file. This one books nothing.") {
            $0.duplicateOf
        },
    ]

    private static let layout: [ResponseSchema<GiftImport>.Member] = [
        .member("headers", .list(of: .text)) { $0.layout?.headers ?? [] },
        .member(
            "columns",
            positions("ImportColumns", ImportColumn.basic),
            "The position in `headers` of each column that is used."
        ) {
            $0.layout?.columns ?? [:]
        },
        .member("dateOrder", .choice(ImportDate.Order.allCases.map(\.name)), .orAbsent) { $0.layout?.dateOrder?.name },
        .member("decimalMark", .choice(ImportLayout.DecimalMark.allCases.map(\.name)), .orAbsent) {
            $0.layout?.decimalMark?.name
        },
    ]

    private static let preview: [ResponseSchema<GiftImport>.Member] = [
        .integer(
            "rows",
            "The rows that read as gifts, even if they are already booked. Rows that depend on one of the `questions` "
                + "are not counted."
        ) { Int64($0.preview.rows) },
        .member("sum", .money) { Money($0.preview.sum, $0.currency) },
        .member("questions", .list(of: question)) { $0.preview.questions },
        .integer("errorCount", "The rows with errors, including those with a status such as `failed`.") {
            Int64($0.preview.errorCount + $0.preview.refusalCount)
        },
        .member("errors", .list(of: error), "The first \(ImportPreview.maxErrors).") { $0.preview.errorsAndRefusals },
        .member("samples", .list(of: sample), "The first gifts, until the import is confirmed.") { $0.preview.samples },
    ]

    private static let rules: [ResponseSchema<GiftImport>.Member] = [
        .member("extraColumns", positions("ImportExtraColumns", ImportColumn.extra), "Like `columns`.") {
            $0.layout?.columns ?? [:]
        },
        .member("unusedColumns", .list(of: .integer), "The positions of columns that are not imported or filtered.") {
            $0.layout?.unusedColumns.map { Int64($0) } ?? []
        },
        .member(
            "values",
            .list(of: value),
            "The values that decide which rows are gifts, until the import is confirmed."
        ) { $0.preview.values },
        .member("excludedLines", .list(of: .integer)) {
            $0.layout?.rules?.excludedLines.sorted().map { Int64($0) } ?? []
        },
        .integer("leftOut", "The rows that are neither gifts nor errors.") {
            Int64($0.preview.leftOut - $0.preview.refusalCount)
        },
        .member("deducted", .money, "The partial refunds that have been deducted from `sum`.") {
            Money($0.preview.deducted, $0.currency)
        },
    ]

    private static let planning: [ResponseSchema<GiftImport>.Member] = [
        .member("encoding", .choice(LegacyEncoding.allCases.map(\.name)), .orAbsent, "Absent until it is chosen.") {
            $0.layout?.encoding?.name
        },
        .member("certifiedElsewhere", .flag, .orAbsent) { $0.layout?.rules?.certifiedElsewhere },
        .member("plan", plan, .orAbsent, "The comparison with the books, at the time of the preview.") { upload in
            upload.preview.forecast.map { (upload, $0) }
        },
    ]

    private static let plan = ResponseSchema<(upload: GiftImport, forecast: ImportForecast)>(
        "ImportPlan",
        [
            .integer("new") { Int64($0.forecast.new) },
            .integer("known") { Int64($0.forecast.known) },
            .integer("probablyKnown") { Int64($0.forecast.probablyKnown) },
            .integer("replacing") { Int64($0.forecast.replacing) },
            .integer("ownCharges", "The known rows that this site has charged.") { Int64($0.forecast.ownCharges) },
            .integer("refunding", "The known rows that add a refund.") { Int64($0.forecast.refunding) },
            .integer("payments", "The new rows that may pay an invoice or a promise.") { Int64($0.forecast.payments) },
            .integer("bookable", "The gifts that confirming would add, without replacements.") {
                Int64($0.forecast.bookable)
            },
            .member("sum", .money) { Money($0.forecast.bookableSum, $0.upload.currency) },
            .member("earliestDate", .date, .orNull, "Of the rows that are not known.") { $0.forecast.days?.lowerBound },
            .member("funds", .list(of: fund)) { plan in plan.forecast.funds.map { ($0, plan.upload.cause(of: $0)) } },
            .member("warnings", .list(of: warning), "What needs an answer before confirming.") { plan in
                plan.forecast.openDoubts.map { ($0, plan.forecast) }
            },
        ]
    )

    private static let fund = ResponseSchema<(fund: ImportForecast.Fund, event: EventID?)>(
        "ImportFund",
        [
            .text("id") { $0.fund.id },
            .text("value") { $0.fund.label },
            .integer("count") { Int64($0.fund.count) },
            .integer("sum") { $0.fund.sum },
            .id("eventId", .orNull, "Null for the import's own event.") { $0.event },
            .id("suggestedEventId", .orNull, "The event that has its name.") { $0.fund.suggestion },
        ]
    )

    private static let warning = ResponseSchema<(doubt: ImportDoubt, forecast: ImportForecast)>(
        "ImportWarning",
        [
            .choice("topic", ImportDoubt.allCases.map(\.name)) { $0.doubt.name },
            .integer("count") { Int64($0.forecast.open[$0.doubt, default: 0]) },
            .text("text") { $0.forecast.text(of: $0.doubt) },
        ]
    )

    private static let match = ResponseSchema<ReceivedGift>(
        "ImportMatch",
        [
            .text("id") { "\($0.id)" },
            .id("eventId") { $0.event },
            .text("name", .orNull) { $0.donor?.name },
            .integer("amount") { $0.money.amount },
            .member("date", .date) { $0.date },
            .text("reference", .orNull) { $0.reference },
        ]
    )

    private static let value = ResponseSchema<ImportValue>(
        "ImportValue",
        [
            .text("id") { $0.id },
            .integer("column", .orNull, "Null for a doubt about whole rows.") { $0.column.map { Int64($0) } },
            .text("value") { $0.label },
            .integer("count") { Int64($0.count) },
            .integer("sum") { $0.sum },
            .member("include", .flag, .orNull, "Null for an unknown value without an answer.") { $0.isIncluded },
            .flag("needsAnswer") { $0.needsAnswer },
            .flag("refund", "Whether including its rows deducts them from their gifts.") { $0.isRefund },
        ]
    )

    static let line = ResponseSchema<ImportLine>("ImportRow", row + LineDecisionSchemas.ofRow)

    private static let row: [ResponseSchema<ImportLine>.Member] = [
        .integer("line") { Int64($0.line) },
        .choice("outcome", ImportLine.Outcome.allCases.map(\.rawValue)) { $0.outcome.rawValue },
        .text("reason", .orNull) { $0.reason },
        .text("name", .orNull) { $0.donor?.name },
        .text("email", .orNull) { $0.donor?.email },
        .text("address", .orNull) { $0.donor?.address },
        .integer("amount", .orNull, "Before refunds; negative if the money went out.") { $0.amount },
        .integer("refunded") { $0.refunded },
        .member("date", .date, .orNull) { $0.date },
        .member("standing", .choice(ImportStanding.allCases.map(\.rawValue)), .orAbsent) { $0.standing?.rawValue },
        .member("question", .choice(ImportDoubt.ofRows.map(\.name)), .orAbsent) { $0.doubt?.name },
        .member("answer", .choice(ImportAnswer.allCases.map(\.name)), .orAbsent) { $0.answer?.name },
        .member("gift", match, .orAbsent, "The gift that the row resembles or would void.") { $0.gift },
    ]

    private static let progress = ResponseSchema<GiftImport>(
        "ImportProgress",
        [
            .integer("booked") { Int64($0.booked) },
            .member("sum", .money) { Money($0.bookedSum, $0.currency) },
            .integer("skipped", "The rows that were already imported, decided or recorded.") { Int64($0.skipped) },
            .integer("updated", "The earlier gifts that it has corrected, refunded or voided.") { Int64($0.updated) },
            .integer("repeated", "A warning: the booked gifts whose id an earlier import has for another day.") {
                Int64($0.repeated)
            },
            .integer("payments", "The rows that have paid an invoice or a promise.") { Int64($0.payments) },
            .integer("unpaid", "The rows that were not booked, because less was due or the payment was refused.") {
                Int64($0.unpaid)
            },
        ]
    )

    private static func positions(_ name: String, _ all: [ImportColumn]) -> ResponseSchema<[ImportColumn: Int]> {
        ResponseSchema(name, all.map { column in .integer(column.name, .orAbsent) { $0[column].map { Int64($0) } } })
    }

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
            .text("text") { $0.text },
            .integer("line") { Int64($0.line) },
            .member("choices", .list(of: choice)) { $0.choices },
        ]
    )

    private static let choice = ResponseSchema<ImportPreview.Choice>(
        "ImportChoice",
        [
            .text("answer") { $0.answer },
            .text("meaning") { $0.meaning },
        ]
    )

    private static let error = ResponseSchema<ImportPreview.LineError>(
        "ImportError",
        [
            .integer("line") { Int64($0.line) },
            .text("column", .orAbsent) { $0.column?.name },
            .text("detail") { $0.detail },
        ]
    )

    private static let sample = ResponseSchema<ImportPreview.Sample>(
        "ImportSample",
        [
            .integer("line") { Int64($0.line) },
            .text("name", .orNull) { $0.name },
            .text("email", .orNull) { $0.email },
            .integer("amount") { $0.amount },
            .member("date", .date) { $0.date },
        ]
    )

    package static func created(_ upload: GiftImport) -> RecordedResponse {
        full.recorded(upload, location: "/v1/imports/\(upload.id)")
    }

    /// The 202 response to confirming or undoing an import, whose work continues in the background.
    package static func begun(_ upload: GiftImport) -> RecordedResponse {
        full.recorded(upload, status: 202, location: "/v1/imports/\(upload.id)")
    }
}
