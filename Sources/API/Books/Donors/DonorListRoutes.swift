import APIRequestHandling
import APISiteServices
import APISpreadsheets

struct DonorListRoutes: SimpleRouteGroup {
    static let title = "Donors"
    static let about = """
        An organization's gifts and donors across all its events, for its managers and owners. A user's personal \
        organization has the user's id. Anonymous gifts are listed without a donor, are never found by words, \
        and are not part of any donor's row. A page of a search may be short or empty and still have a \
        `nextCursor`.
        """
    static let problems: [ProblemKind] = []

    private static let path = "/v1/organizations/{id}"
    private static let search = QueryParameter(
        "q",
        .bytes(0...800),
        "Parts of a name, beginnings of words in an address or a gift's texts, or one of a gift's numbers."
    )
    private static let event = QueryParameter("eventId", .id(EventID.self), "Only gifts to this event.")
    private static let donor = QueryParameter("donorId", .id(UserID.self), "This donor's gifts, except void ones.")
    private static let source = QueryParameter("source", .choice(ReceivedGift.Source.self), "Only these gifts.")
    private static let from = QueryParameter("from", .date, "The first day, in the organization's time zone.")
    private static let to = QueryParameter("to", .date, "The last day.")
    private static let filters: [any DescribedParameter] = [search, event, donor, source, from, to]

    let platform: Platform
    private var lists: DonorLists { platform.donorLists }

    var routes: [Route] { gifts + donors }

    private var gifts: [Route] {
        [
            Route(
                .get(Self.path + "/gifts"),
                "Lists an organization's online and offline gifts, latest first.",
                for: .users(foreign: 404),
                query: Self.filters,
                reply: .page(Self.gift)
            ) { call in
                try await lists.gifts(of: call.id("id"), Self.filter(call), call.page, for: call.user())
            }.allowingKeys(.readGifts),
            Route(
                .get(Self.path + "/gifts.csv"),
                "Exports the gifts, from one snapshot. The activity log records it.",
                for: .users(foreign: 404),
                query: Self.filters,
                reply: .donorExport
            ) { call in
                DonorExport(
                    gifts: try await lists.exportGifts(of: call.id("id"), Self.filter(call), for: call.user())
                )
            }.allowingKeys(.readGifts),
        ]
    }

    private var donors: [Route] {
        [
            Route(
                .get(Self.path + "/donors"),
                "Lists an organization's donors by their latest online gift, and then those without one, newest first.",
                details: """
                    If a search has more results than 50 and than `limit`, they are listed by descending id. If all \
                    words are common, the donors with exactly that name come first, on a page of their own.
                    """,
                for: .users(foreign: 404),
                query: [Self.search],
                reply: .page(Self.summary)
            ) { call in
                try await lists.donors(of: call.id("id"), matching: Self.words(call), call.page, for: call.user())
            }.allowingKeys(.readGifts),
            Route(
                .get(Self.path + "/donors.csv"),
                "Exports the donors, from one snapshot. The activity log records it.",
                for: .users(foreign: 404),
                query: [Self.search],
                reply: .donorExport
            ) { call in
                DonorExport(
                    donors: try await lists.exportDonors(
                        of: call.id("id"),
                        matching: Self.words(call),
                        for: call.user()
                    )
                )
            }.allowingKeys(.readGifts),
            Route(
                .get(Self.path + "/donors/{donor}"),
                "Returns one donor, by the id of any of their records.",
                for: .users(foreign: 404),
                reply: .value(Self.summary)
            ) { call in
                try await lists.donor(call.id("donor", as: UserID.self).rawValue, of: call.id("id"), for: call.user())
            }.allowingKeys(.readGifts),
        ]
    }

    private static func words(_ call: Call<Void>) throws -> TextSearch { TextSearch(try call.parameter(search) ?? "") }

    private static func filter(_ call: Call<Void>) throws -> ReceivedGiftFilter {
        var filter = ReceivedGiftFilter()
        filter.search = try call.parameter(search) ?? ""
        filter.event = try call.parameter(event)
        filter.donor = try call.parameter(donor)?.rawValue
        filter.source = try call.parameter(source)
        filter.from = try call.parameter(from)
        filter.to = try call.parameter(to)
        return filter
    }

    // MARK: Schemas

    private static let recurring = ResponseSchema.choice(RecurringGift.Status.allCases.map(\.name))

    static let listedDonor = ResponseSchema<ListedDonor>(
        "ListedDonor",
        [
            .member("id", .id, "Of the user or the contact. Each further name of a guest has its own.") { $0.id },
            .choice("kind", ListedDonor.Kind.allCases.map(\.rawValue)) { $0.kind.rawValue },
            .text("name", .orNull, "Null for a deleted account or an operator's.") { $0.name },
            .text("email", .orNull) { $0.email },
            .text("address", .orAbsent, "The postal address.") { $0.address },
            .flag("allowContact", "Whether they agreed to messages, and have not unsubscribed.") { $0.allowsContact },
        ]
    )

    private static let gift = ResponseSchema<ReceivedGift>(
        "ReceivedGift",
        giftIdentity + giftMoney + giftDetails + giftNumbers
    )

    private static let giftIdentity: [ResponseSchema<ReceivedGift>.Member] = [
        .member("id", .id, "The id of the transaction, by which it is refunded, or of the offline gift.") { $0.id },
        .choice("source", ReceivedGift.Source.allCases.map(\.name)) { $0.source.name },
        .id("eventId") { $0.event },
        .text("eventName") { $0.cause },
        .member("date", .date, "In the organization's time zone.") { $0.date },
        .time("createdAt") { $0.createdAt },
        .choice("method", ReceivedGift.methods) { $0.method },
        .text("gatewayMethod", .orAbsent, "With `card`: the method that has paid in its place, such as `paypal`.") {
            $0.gatewayMethod?.name
        },
    ]

    private static let giftMoney: [ResponseSchema<ReceivedGift>.Member] = [
        .integer("amount") { $0.money.amount },
        .currency("currency") { $0.money.currency },
        .integer("refunded") { $0.refunded },
        .integer("chargedBack") { $0.chargedBack },
        .flag("void") { $0.isVoid },
        .integer("net", "What the organization has kept, before fees.") { $0.net.amount },
        .integer("coveredFee", "The part of `amount` that the donor added for the card fee.") { $0.coveredFee },
        .integer("fee", .orNull, "The gateway's fee, whoever bears it; null until it is known.") { $0.fee },
        .member("returns", .list(of: giftReturn), "Refunds and chargebacks, oldest first.") { $0.returns },
    ]

    private static let giftReturn = ResponseSchema<GiftReturn>(
        "GiftReturn",
        [
            .choice("kind", GiftReturn.Kind.allCases.map(\.rawValue)) { $0.kind.rawValue },
            .member("date", .date) { $0.date },
            .integer("amount") { $0.amount },
        ]
    )

    private static let giftNumbers: [ResponseSchema<ReceivedGift>.Member] = [
        .text("receiptNumber", .orAbsent, "An anonymous donation has no number but `id`.") { $0.receiptNumber },
        .text("gatewayId", .orAbsent, "The gateway's id of the payment, such as `pi_…`.") { $0.gatewayID },
        .id("donationId", .orAbsent) { $0.donation },
        .id("paymentId", .orAbsent) { $0.payment },
    ]

    private static let giftDetails: [ResponseSchema<ReceivedGift>.Member] = [
        .flag("anonymous") { $0.isAnonymous },
        .member("donor", listedDonor, .orAbsent, "`allowContact` is false for an online gift made without consent.") {
            $0.donor
        },
        .member("recurring", recurring, .orAbsent, "The status of its recurring gift.") { $0.recurring?.name },
        .text("message", .orAbsent, "Or the note of an offline gift.") { $0.message },
        .text("tribute", .orAbsent) { $0.tribute },
        .text("reference", .orAbsent) { $0.reference },
    ]

    private static let summary = ResponseSchema<DonorSummary>(
        "DonorSummary",
        [
            .member("donor", listedDonor) { $0.donor },
            .integer("gifts") { Int64($0.giftCount) },
            .member("given", .list(of: .money), "By currency, less refunds and chargebacks.") { $0.given.all },
            .date("lastGift", .orNull) { $0.lastGift },
            .member("recurring", recurring, .orAbsent, "The most active of their recurring gifts.") {
                $0.recurring?.name
            },
        ]
    )
}
