package import APIRequestHandling
package import APISiteServices

extension TaxDetails {
    package static let schema = ResponseSchema<TaxDetails>(
        "TaxDetails",
        [
            .text("firstName") { $0.firstName },
            .text("lastName") { $0.lastName },
            .text("street") { $0.street },
            .text("town") { $0.town },
            .text("postalCode") { $0.postalCode },
            .text("region", .orAbsent) { $0.region },
            .text("country", .orAbsent) { $0.country },
            .text("company", .orAbsent) { $0.company },
        ]
    )

    /// Reads a payment's `taxReceipt` and `giftAid`.
    ///
    /// - Parameter about: The description of `taxReceipt` in the API's reference.
    package static func read(ofPayment body: inout Body, _ about: String) -> TaxDetails? {
        var details = body.alternative("taxReceipt", .object(payer), about)
        GiftAidChoice.read(&body, into: &details)
        return details
    }

    @Sendable private static func payer(_ body: inout Body) -> TaxDetails {
        var details = read(&body)
        details.company = body.alternative(
            "company",
            TextRule.text(1...partLimit),
            "Set if the person pays for a company. The receipt names it, and the address is its own."
        )
        return details
    }

    @Sendable package static func read(_ body: inout Body) -> TaxDetails {
        let part = TextRule.text(1...partLimit)
        return TaxDetails(
            firstName: body.required("firstName", part, "With any middle initial."),
            lastName: body.required("lastName", part),
            street: body.required("street", part, "With the house name or number."),
            town: body.required("town", part),
            postalCode: body.required("postalCode", part),
            region: body.optional("region", part),
            country: body.optional("country", part)
        )
    }
}
