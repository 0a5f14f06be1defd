import APIGiving
package import APIRequestHandling
package import APISiteServices

package enum ReceiptSchemas {
    package static let name = TextRule.text(1...ContactDetails.nameCharacters)
    package static let address = TextRule.text(1...ContactDetails.addressCharacters, lines: true)

    static let summary = ResponseSchema<Receipt>("ReceiptSummary", status + content)

    static let receipt =
        ResponseSchema<Receipt>("Receipt", status + content + [.member("gifts", .list(of: line)) { $0.lines }])

    /// Only the document's number. This response is stored with the idempotency key, so it must not name the donor.
    static let reference = ResponseSchema<Receipt>("ReceiptReference", [.text("number") { $0.printedNumber }])

    private static let status: [ResponseSchema<Receipt>.Member] = [
        .text("number") { $0.printedNumber },
        .choice("kind", Receipt.Kind.allCases.map(\.name)) { $0.kind.name },
        .choice("status", ["valid", "cancelled", "replaced"]) { $0.status },
        .time("issuedAt", .orAbsent) { $0.issuedAt },
        .time("cancelledAt", .orAbsent) { $0.cancelledAt },
        .member("replaces", .list(of: .text)) { $0.replaces.map(\.description) },
        .text("replacedBy", .orAbsent) { $0.replacedBy?.description },
        .flag("delivered", "Whether it was mailed or posted. An online payment's own email does not count.") {
            $0.isDelivered
        },
    ]

    private static let content: [ResponseSchema<Receipt>.Member] = [
        .text("name", .orNull) { $0.recipient.name },
        .text("address", .orNull) { $0.recipient.address },
        .integer("year", .orAbsent, "The tax year of a statement.") { $0.period.map { Int64($0.year) } },
        .text("country", .orNull) { $0.settings?.country?.name },
        .flag("taxReceipt") { $0.taxForm != nil },
        .member("totals", .list(of: .money), "By currency, less refunds and chargebacks.") { $0.lines.totals },
    ]

    private static let line = ResponseSchema<ReceiptLine>(
        "ReceiptGift",
        [
            .id("id") { TransferID($0.gift) },
            .id("eventId") { $0.event },
            .text("cause") { $0.cause },
            .member("date", .date) { $0.date },
            .member("amount", .money) { $0.money },
            .integer("returned", "Refunds and chargebacks.") { $0.returned },
            .integer("valueReceived", "The value of tickets, or of what a donor received.") { $0.valueReceived },
            .integer("eligible", "The part that is a gift.") { $0.eligible },
            .member("payments", .list(of: installment), "Empty unless tickets were paid in parts.") { $0.installments },
        ]
    )

    private static let installment = ResponseSchema<ReceiptLine.Installment>(
        "ReceiptPayment",
        [
            .member("date", .date) { $0.date },
            .integer("amount") { $0.amount },
            .text("method") { $0.method },
        ]
    )

    static let settings = ResponseSchema<ReceiptSettings>(
        "ReceiptSettings",
        [
            .text("country", .orNull) { $0.country?.name },
            .flag("hasSignature") { $0.signature != nil },
            .text("exemptionKind", .orNull) { $0.exemptionKind?.name },
        ]
            + ReceiptSettings.Field.allCases.map { field in .text(field.name, .orNull) { $0.values[field] } }
    )

    @Sendable static func newSettings(_ body: inout Body) -> ReceiptSettings {
        var settings = ReceiptSettings(country: body.optional("country", .choice(CountryProfile.self)))
        for field in ReceiptSettings.Field.allCases {
            settings.values[field] =
                field == .exemptionDate
                ? body.optional(field.name, .date, field.hint)?.description
                : body.optional(field.name, field.rule, field.hint)
        }
        let about = "In Germany: `assessment` lasts five years. Any other notice, such as under § 60a AO, lasts three."
        settings.exemptionKind = body.optional("exemptionKind", .choice(ReceiptSettings.ExemptionKind.self), about)
        return settings
    }

    @Sendable static func correction(_ body: inout Body) -> Receipts.Correction {
        let recipient = ReceiptRecipient(
            name: body.required("name", name, "The donor's full name."),
            address: body.optional("address", address, "The donor's postal address."),
            isCompany: body.optional("company", .rareFlag, or: false)
        )
        let about = "True if an imported gift has no tax receipt from elsewhere, and is to get one."
        return .init(recipient, certifiesImport: body.optional("certifyImported", .rareFlag, or: false, about))
    }

    package static func answer(_ receipt: Receipt) -> RecordedResponse { reference.recorded(receipt, status: 200) }
}

extension CountryProfile: NamedCase {}

extension ReceiptSettings.ExemptionKind: NamedCase {}

extension ReceiptSettings.Field {
    package var rule: TextRule { .text(1...maxCharacters, lines: isLong) }
}
