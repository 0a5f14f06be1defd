import APIRequestHandling
import APISiteServices

extension GiftAidChoice.Scope: NamedCase {}

extension GiftAidChoice {
    static let schema = ResponseSchema<GiftAidChoice>(
        "GiftAidChoice",
        [
            .id("eventId") { $0.event },
            .choice("covers", Scope.allCases.map(\.name)) { $0.scope.name },
        ]
    )

    /// Reads a payment's `giftAid` into its tax details.
    static func read(_ body: inout Body, into details: inout TaxDetails?) {
        let about = "A UK Gift Aid declaration, which the donor must have been shown. It needs `taxReceipt`."
        guard let choice = body.alternative("giftAid", .object(members), about) else { return }
        body.check(details != nil, at: "giftAid", code: "required", "needs the donor's details in taxReceipt")
        details?.giftAid = choice
    }

    /// For a guest who has not confirmed their address, `all` is accepted, but the declaration covers only this gift.
    @Sendable private static func members(_ body: inout Body) -> Self {
        Self(
            event: body.required("eventId", .id(EventID.self), "The declaration is for its organization."),
            scope: body.required("covers", .choice(Scope.self), "`all` adds the past four years and the future.")
        )
    }
}
