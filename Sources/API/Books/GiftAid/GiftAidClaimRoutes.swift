package import APIRequestHandling
package import APISiteServices
import APISpreadsheets

package struct GiftAidClaimRoutes: PlatformRouteGroup {
    package static let title = "Gift Aid claims"
    package static let about = """
        A claim has up to 1,000 gifts with an unclaimed amount, and adjustments for claimed gifts that no longer \
        qualify, of up to 100 causes in all. Amounts are in pence. For managers and owners, who submit it to HMRC \
        themselves.
        """
    package static let problems = [nothingToClaim, laterClaim, withdrawn]

    private static let nothingToClaim = ProblemKind("nothing-to-claim", 409, "No gift can be claimed.")
    private static let laterClaim = ProblemKind("later-claim", 409, "Another claim has been made or withdrawn since.")
    private static let withdrawn = ProblemKind("claim-withdrawn", 409, "The claim is withdrawn.")
    private static let aboutFrom = "The first day of the gifts; four years ago by default."
    private static let aboutTo = "The last day; today by default."
    // The flag adds only the gifts of imports that left this question open. An answer in the import always applies.
    private static let aboutImported = "True if nobody has claimed the imported gifts elsewhere."
    private static let aboutOtherNames = "True if each name in the preview's `otherNames` is that of the declarant."
    private static let from = QueryParameter("from", .date, aboutFrom)
    private static let to = QueryParameter("to", .date, aboutTo)
    private static let imported = QueryParameter("includeImported", .flag, aboutImported)
    private static let otherNames = QueryParameter("includeOtherNames", .flag, aboutOtherNames)
    fileprivate static let path = "/v1/organizations/{id}/gift-aid"

    private let platform: Platform

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
    }

    package var routes: [Route] { reads + changes + exclusions }

    private var reads: [Route] {
        [
            Route(
                .get(Self.path + "/next-claim"),
                "Returns what a claim would contain now.",
                details: """
                    After donors are merged, a declaration also covers the gifts of the merged records that have a \
                    similar name. If an online donor had not confirmed their address, their declaration covers only \
                    their own gifts. `held` also lists merged gifts from a couple, or from another person with the \
                    same last name. A claimed gift that is later refunded, charged back, voided, excluded or no longer \
                    covered is in `adjustments`, whose tax is rounded up. If a dispute is won later, the amount is \
                    claimed again.
                    """,
                for: .users(foreign: 403),
                query: [Self.from, Self.to, Self.imported, Self.otherNames],
                reply: .value(GiftAidSchemas.schedule)
            ) { call in
                let selection = try GiftAid.Selection(
                    from: call.parameter(Self.from),
                    to: call.parameter(Self.to),
                    includesImported: call.parameter(Self.imported) ?? false,
                    includesOtherNames: call.parameter(Self.otherNames) ?? false
                )
                return try await platform.giftAid(call).preview(selection)
            },
            Route(
                .get(Self.path + "/claims"),
                "Lists the claims, newest first.",
                for: .users(foreign: 403),
                reply: .page(GiftAidSchemas.claim)
            ) { call in
                try await platform.giftAid(call).claims(call.page)
            },
            Route(
                .get(Self.path + "/claims/{claim}"),
                "Returns a claim with its lines.",
                for: .users(foreign: 403),
                reply: .value(GiftAidSchemas.schedule)
            ) { call in
                try await platform.giftAid(call).schedule(call.id("claim"))
            },
            Route(
                .exportGiftAid,
                "Exports a claim in the columns of HMRC's schedule. The activity log records it.",
                for: .users(foreign: 403),
                reply: .donorExport,
                problems: [Self.withdrawn]
            ) { call in
                DonorExport(try await platform.giftAid(call).export(call.id("claim")))
            },
        ]
    }

    private var changes: [Route] {
        [
            Route(
                .claimGiftAid,
                "Makes the next claim.",
                for: .users(foreign: 403),
                key: .optional,
                body: Self.selection,
                reply: .recorded(GiftAidSchemas.claim),
                problems: [Self.nothingToClaim, Self.laterClaim]
            ) { call in
                try await platform.giftAid(call).claim(call.body, once: call.key, answer: GiftAidSchemas.claimed)
            },
            Route(
                .post(Self.path + "/claims/{claim}/withdraw"),
                "Takes back the latest claim, unless its payment is recorded. Idempotent.",
                details: "Use it only if HMRC has not accepted the claim: the next claim has its lines again.",
                for: .users(foreign: 403),
                reply: .value(GiftAidSchemas.claim),
                problems: [Self.laterClaim, .illegalTransition]
            ) { call in
                try await platform.giftAid(call).withdraw(call.id("claim"))
            },
            Route(
                .put(Self.path + "/claims/{claim}/payment"),
                "Records or corrects HMRC's payment of a claim, for the books.",
                for: .users(foreign: 403),
                body: Self.payment,
                reply: .value(GiftAidSchemas.claim),
                problems: [Self.withdrawn]
            ) { call in
                try await platform.giftAid(call).setPaid(call.id("claim"), on: call.body.day, amount: call.body.amount)
            },
        ]
    }

    private var exclusions: [Route] {
        [
            Route(
                .get(Self.path + "/exclusions"),
                "Lists the gifts that are excluded from claims.",
                for: .users(foreign: 403),
                reply: .page(GiftAidSchemas.exclusion)
            ) { call in
                try await platform.giftAid(call).excludedGifts(call.page)
            },
            Route(
                .put(Self.path + "/exclusions/{gift}"),
                "Excludes a gift. If it was claimed, the next claim repays it.",
                for: .users(foreign: 403),
                reply: .nothing
            ) { call in
                try await platform.giftAid(call).setExcluded(true, gift: call.id("gift", as: TransferID.self).rawValue)
            },
            Route(
                .delete(Self.path + "/exclusions/{gift}"),
                "Lets an excluded gift be claimed again.",
                for: .users(foreign: 403),
                reply: .nothing
            ) { call in
                try await platform.giftAid(call).setExcluded(false, gift: call.id("gift", as: TransferID.self).rawValue)
            },
        ]
    }

    @Sendable private static func payment(_ body: inout Body) -> (day: CalendarDate?, amount: Int64?) {
        let day = body.alternative(
            "date",
            .date,
            "The day on which it reached the bank. Without it, the claim is unpaid."
        )
        let pence = IntegerRule(range: -OfflineGift.maxAmount...OfflineGift.maxAmount, unit: "pence")
        let amount = body.alternative(
            "amount",
            pence,
            "`tax` less `overclaimedTax` by default. Negative for a repayment."
        )
        body.check(amount == nil || day != nil, at: "date", code: "missing", "is required with `amount`")
        return (day, amount)
    }

    @Sendable private static func selection(_ body: inout Body) -> GiftAid.Selection {
        GiftAid.Selection(
            from: body.alternative("from", .date, aboutFrom),
            to: body.alternative("to", .date, aboutTo),
            includesImported: body.optional("includeImported", .flag, or: false, aboutImported),
            includesOtherNames: body.optional("includeOtherNames", .flag, or: false, aboutOtherNames)
        )
    }
}

extension Endpoint {
    package static let claimGiftAid = Endpoint.post(GiftAidClaimRoutes.path + "/claims")
    package static let exportGiftAid = Endpoint.get(GiftAidClaimRoutes.path + "/claims/{claim}/schedule.csv")
}
