import APIGiving
import APIRequestHandling
package import APISiteServices

package enum GiftAidSchemas {
    static let declaration = ResponseSchema<GiftAidDeclaration>(
        "GiftAidDeclaration",
        [
            .id("id") { $0.id },
            .id("organizationId") { $0.organization },
            .id("donorId") { $0.donor },
            .choice("status", GiftAidDeclaration.Status.allCases.map(\.rawValue)) { $0.status.rawValue },
            .choice("method", GiftAidDeclaration.Method.allCases.map(\.name)) { $0.method.name },
            .flag("verified", "If false, the donor's email was unconfirmed, and only their own payments are covered.") {
                $0.isVerified
            },
            .text("charity") { $0.charity },
            .text("wording") { $0.wording },
            .member("details", TaxDetails.schema) { $0.details },
            .member("declaredDetails", TaxDetails.schema) { $0.declaredDetails },
            .member("madeOn", .date) { $0.madeOn },
            .time("recordedAt") { $0.recordedAt },
            // Null if it covers only the gift that it was made with and, for a recurring gift, the later payments.
            .date("from", .orNull) { $0.from },
            .date("to", .orNull) { $0.to },
            .date("cancelledFrom", .orNull) { $0.cancelledFrom },
            .date("confirmedOn", .orNull) { $0.confirmedOn },
            .text("reference", .orNull) { $0.reference },
            .member("history", .list(of: amendment)) { $0.history },
        ]
    )

    private static let amendment = ResponseSchema<GiftAidAmendment>(
        "GiftAidAmendment",
        [
            .choice("kind", GiftAidAmendment.Kind.allCases.map(\.name)) { $0.kind.name },
            .time("at") { $0.at },
            .flag("byDonor") { $0.isByDonor },
            .date("from", .orAbsent) { $0.from },
            .member("details", TaxDetails.schema, .orAbsent) { $0.details },
        ]
    )

    static let claim = ResponseSchema<GiftAidClaim>(
        "GiftAidClaim",
        [
            .id("id") { $0.id },
            .time("createdAt") { $0.createdAt },
            .date("earliestDate", .orNull) { $0.earliestDate },
            .integer("amount") { $0.amount },
            .integer("tax") { $0.tax },
            .integer("overclaimedTax") { $0.overclaimedTax },
            .flag("more", "True if some lines did not fit, and wait for the next claim.") { $0.hasMore },
            .flag("withdrawn") { $0.isWithdrawn },
            .date("paidOn", .orAbsent) { $0.paidOn },
            .integer("paid", .orAbsent) { $0.paid },
        ]
    )

    static let schedule = ResponseSchema<GiftAidSchedule>(
        "GiftAidSchedule",
        [
            .member("claim", claim) { $0.claim },
            .member("gifts", .list(of: line)) { $0.gifts },
            .member("adjustments", .list(of: line)) { $0.adjustments },
            .member("held", .list(of: held), "In a preview, the gifts whose declaration needs a correction.") {
                $0.held
            },
            .member("otherNames", .list(of: otherName), "In a preview, the gifts that need `includeOtherNames`.") {
                $0.otherNames
            },
            .member("olderGifts", .list(of: line), "In a preview without `from`, the gifts of the fifth year.") {
                $0.olderGifts
            },
        ]
    )

    private static let otherName = ResponseSchema<GiftAidSchedule.OtherName>(
        "GiftAidOtherName",
        [
            .member("gift", line) { $0.line },
            .text("name", "The name of the merged donor who made the gift.") { $0.name },
        ]
    )

    private static let held = ResponseSchema<GiftAidSchedule.HeldGift>(
        "GiftAidHeldGift",
        [
            .member("gift", line) { $0.line },
            .choice("doubt", TaxDetails.Doubt.allCases.map { "\($0)" }) { "\($0.doubt)" },
        ]
    )

    private static let line = ResponseSchema<GiftAidLine>(
        "GiftAidLine",
        [
            .member("giftId", .id) { $0.gift },
            .id("declarationId") { $0.declaration },
            .member("date", .date) { $0.date },
            .text("firstName") { $0.firstName },
            .text("lastName") { $0.lastName },
            .text("house") { $0.house },
            .text("postcode") { $0.postcode },
            .integer("amount") { $0.amount },
            .member("reason", .choice(GiftAidLine.Reason.allCases.map(\.name)), .orAbsent) { $0.reason?.name },
        ]
    )

    static let exclusion = ResponseSchema<ReceivedGift>(
        "GiftAidExclusion",
        [
            .member("giftId", .id) { $0.id },
            .member("date", .date) { $0.date },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .text("donorName", .orNull) { $0.donor?.name },
        ]
    )

    @Sendable static func draft(_ body: inout Body) -> GiftAidDeclaration.Draft {
        var draft = GiftAidDeclaration.Draft(
            donor: body.required("donorId", .id(DonorID.self)),
            details: body.required("details", .object(TaxDetails.read), "The donor's name and home address."),
            madeOn: body.required("madeOn", .date, "The day on which the donor declared."),
            from: body.required("from", .date, "The first day of the gifts that it covers.")
        )
        draft.to = body.optional("to", .date, "The last such day, unless it covers all future gifts.")
        draft.isOral = body.optional("oral", .rareFlag, or: false, "True if it was not made in writing.")
        draft.confirmedOn = body.alternative("confirmedOn", .date, "If oral, when the written confirmation was sent.")
        draft.reference = body.optional(
            "reference",
            .text(GiftAidDeclaration.Draft.referenceCharacters),
            "Where the original is kept."
        )
        return draft
    }

    package static func declared(_ new: GiftAidDeclaration) -> RecordedResponse {
        declaration.recorded(new, location: Endpoint.recordDeclaration.with(new.organization).path + "/\(new.id)")
    }

    package static func claimed(_ new: GiftAidClaim) -> RecordedResponse {
        claim.recorded(new, location: Endpoint.claimGiftAid.with(new.organization).path + "/\(new.id)")
    }
}
