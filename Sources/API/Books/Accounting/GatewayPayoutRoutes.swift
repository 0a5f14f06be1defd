import APIRequestHandling
import APISiteServices
import Hummingbird

/// Every organization sees each manual payout, but without its amount.
package struct GatewayPayoutRoutes: PlatformRouteGroup {
    static let title = "Gateway payouts"
    static let about = """
        The gateway's transfers to the platform's bank, for an organization's managers and owners. An automatic payout \
        is listed if the organization has lines in it. A manual one has no lines: pass its id to the books as `payout`. \
        Amounts are in minor units of the payout's currency.
        """
    static let problems: [ProblemKind] = []

    private static let path = "/v1/organizations/{id}/gateway-payouts"

    private let platform: Platform

    init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
    }

    var routes: [Route] {
        [
            Route(
                .get(Self.path),
                "Lists the payouts, newest first.",
                for: .users(foreign: 403),
                reply: .page(Self.payout)
            ) { call in
                try await platform.books(call).gatewayPayouts(call.page)
            },
            Route(
                .get(Self.path + "/{payout}"),
                "Returns a payout, by the gateway's id.",
                details: """
                    An automatic payout appears a few minutes after the gateway has listed its transactions. `whole` \
                    is present unless another organization has money in the payout. If it includes money of no \
                    organization, such as top-ups, only an approved organization gets `whole`. A gift from a wallet is \
                    in no payout, because the gateway paid that money out when the wallet was filled.
                    """,
                for: .users(foreign: 403),
                texts: ["payout": .string()],
                reply: .value(Self.payout)
            ) { call in
                try await platform.books(call).gatewayPayout(call.context.parameters.get("payout") ?? "")
            },
            Route(
                .get(Self.path + "/{payout}/lines"),
                "Lists the organization's lines of a payout, oldest first.",
                for: .users(foreign: 403),
                texts: ["payout": .string()],
                reply: .page(Self.line)
            ) { call in
                try await platform.books(call).lines(
                    inGatewayPayout: call.context.parameters.get("payout") ?? "",
                    call.page
                )
            },
        ]
    }

    private static let payout = ResponseSchema<VisibleGatewayPayout>("GatewayPayout", identity + sums)

    private static let identity: [ResponseSchema<VisibleGatewayPayout>.Member] = [
        .text("id", "The gateway's id.") { $0.id },
        .time("createdAt") { $0.created },
        .date("arrivalDate", .orNull) { $0.arrival },
        .flag("automatic") { $0.isAutomatic },
        .flag("returned", "Whether it has failed or was cancelled.") { $0.isReturned },
    ]

    private static let sums: [ResponseSchema<VisibleGatewayPayout>.Member] = [
        .currency("currency") { $0.currency },
        .integer("count", "The organization's lines.") { $0.share.count },
        .integer("gross") { $0.share.gross },
        .integer("fee") { $0.share.fee },
        .integer("net") { $0.share.net },
        .member("whole", whole, .orAbsent, "Absent for a manual payout, or if it would reveal the money of others.") {
            $0.whole
        },
    ]

    private static let whole = ResponseSchema<VisibleGatewayPayout.Whole>(
        "WholeGatewayPayout",
        about: "`amount` = `net` − `accountFees` + `unassigned` + `unexplained`.",
        [
            .integer("amount", "As on the bank statement.") { $0.amount },
            .integer("accountFees", "Fees that belong to no payment.") { $0.accountFees },
            .integer("unassigned", "Other transactions that belong to no event, such as top-ups.") { $0.unassigned },
            .integer("orders", .orAbsent, "For the site's charity, the part of `unassigned` that is for orders.") {
                $0.orders == 0 ? nil : $0.orders
            },
            .integer("unexplained", "What the gateway's own list lacks.") { $0.unexplained },
        ]
    )

    private static let line = ResponseSchema<GatewayPayoutLine>(
        "GatewayPayoutLine",
        [
            .choice("kind", ["gift", "tickets", "refund", "chargeback"]) { BookLine.Kind($0).name },
            .time("createdAt") { $0.created },
            .id("eventId") { $0.event },
            .member("subjectId", .id, "The gift's transaction, or the reservation.") { $0.subject },
            .text("gatewayId", .orNull, "Null for an anonymous gift.") { $0.intent },
            .integer("gross") { $0.gross },
            .integer("fee", "What the gateway has kept, whoever bears it.") { $0.fee },
            .integer("net") { $0.net },
        ]
    )
}
