package import APIRequestHandling
package import APISiteServices

package struct DepositRoutes: PlatformRouteGroup {
    package static let title = "Deposits"
    package static let about = """
        A deposit groups cheques and cash that were paid in together, for gifts or tickets. For managers and owners. \
        Its amount follows corrections of its payments, and stays as it was if one of them bounces.
        """
    package static let problems = [alreadyDeposited]

    private static let alreadyDeposited = ProblemKind("already-deposited", 409, "A gift is in another deposit.")
    private static let path = Endpoint.recordDeposit.path

    private let platform: Platform

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
    }

    package var routes: [Route] { reads + changes }

    private var reads: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/undeposited-gifts"),
                "Lists the gifts by cheque or cash that are in no deposit, latest first.",
                details: "It omits payments for tickets, and gifts from before the first day of the books.",
                for: .users(foreign: 403),
                reply: .page(Self.undeposited)
            ) { call in
                try await platform.books(call).undepositedGifts(call.page)
            },
            Route(
                .get(Self.path),
                "Lists the deposits, the last recorded first.",
                for: .users(foreign: 403),
                reply: .page(Self.deposit)
            ) { call in
                try await platform.books(call).deposits(call.page)
            },
            Route(
                .get(Self.path + "/{deposit}"),
                "Returns a deposit.",
                for: .users(foreign: 403),
                reply: .value(Self.deposit)
            ) { call in
                try await platform.books(call).deposit(call.id("deposit"))
            },
        ]
    }

    private var changes: [Route] {
        [
            Route(
                .recordDeposit,
                "Records a deposit of gifts in one currency.",
                for: .users(foreign: 403),
                key: .optional,
                body: Self.draft,
                reply: .recorded(Self.deposit),
                problems: [Self.alreadyDeposited]
            ) { call in
                try await platform.books(call)
                    .record(call.body, offlineGifts: platform.offlineGifts, once: call.key, answer: Self.created)
            },
            Route(
                .post(Self.path + "/{deposit}/correct"),
                "Replaces a deposit's day, reference and gifts. Idempotent.",
                for: .users(foreign: 403),
                body: Self.draft,
                reply: .value(Self.deposit),
                problems: [Self.alreadyDeposited, .illegalTransition]
            ) { call in
                try await platform.books(call).correct(
                    call.id("deposit"),
                    to: call.body,
                    offlineGifts: platform.offlineGifts
                )
            },
            Route(
                .post(Self.path + "/{deposit}/cancel"),
                "Cancels a deposit, so that its gifts can be deposited again. Idempotent.",
                for: .users(foreign: 403),
                reply: .value(Self.deposit)
            ) { call in
                try await platform.books(call).cancel(call.id("deposit"))
            },
        ]
    }

    @Sendable private static func draft(_ body: inout Body) -> Deposit.Draft {
        Deposit.Draft(
            date: body.required("date", .date, "The day on which it was paid in."),
            reference: body.optional("reference", .text(Deposit.referenceCharacters), "Such as the slip's number."),
            gifts: body.required(
                "giftIds",
                .list(of: .id(OfflineGiftID.self), Deposit.giftCounts, unit: "gifts"),
                "The ids of offline gifts and offline sales. Only an order's first payment has the order's id."
            )
        )
    }

    package static func created(_ new: Deposit) -> RecordedResponse {
        deposit.recorded(new, location: "/v1/organizations/\(new.organization)/deposits/\(new.id)")
    }

    private static let deposit = ResponseSchema<Deposit>(
        "Deposit",
        [
            .id("id") { $0.id },
            .member("date", .date) { $0.date },
            .text("reference", .orNull) { $0.reference },
            .integer("amount") { $0.total.amount },
            .currency("currency") { $0.total.currency },
            .flag("cancelled") { $0.isCancelled },
            .member("gifts", .list(of: item)) { $0.items.filter { $0.amount > 0 } },
        ]
    )

    private static let item = ResponseSchema<Deposit.Item>(
        "DepositedGift",
        [
            .id("id") { $0.gift },
            .integer("amount") { $0.amount },
            .date("returnedOn", .orAbsent) { $0.returnedOn },
        ]
    )

    private static let undeposited = ResponseSchema<ReceivedGift>(
        "UndepositedGift",
        [
            .member("id", .id) { $0.id },
            .member("date", .date) { $0.date },
            .choice("method", ["cash", "cheque"]) { $0.method },
            .integer("amount") { $0.offline?.payment.inHand ?? 0 },
            .currency("currency") { $0.money.currency },
            .text("donorName", .orNull) { $0.donor?.name },
            .text("reference", .orNull) { $0.reference },
        ]
    )
}

extension Endpoint {
    package static let recordDeposit = Endpoint.post("/v1/organizations/{id}/deposits")
}
