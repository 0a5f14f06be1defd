package import APIRequestHandling
import APISiteServices
import HTTPTypes

/// Donation refunds and event balances. Admins may use these routes like organizers. A refund's recipient is the donor.
package struct RefundRoutes: PlatformRouteGroup {
    static let title = "Refunds"
    static let about = """
        Organizers can refund donations in full or in part. The money returns to its source. A card refund is \
        `processing` until the payment gateway decides. If the card cannot take it, the money is owed to the donor \
        by bank transfer, and waits in their wallet. Refunds made in the gateway's dashboard are listed too.
        """
    static let problems = [disputed]

    package static let disputed = ProblemKind("disputed", 409, "The payment was charged back by the payer's bank.")
    private static let refusals: [ProblemKind] = [.refundTooLarge, .notPaid, disputed, .insufficientFunds]

    private let refunds: Refunds
    private let payouts: Payouts

    init(_ services: APIServices, _ platform: Platform) {
        refunds = platform.refunds
        payouts = platform.payouts
    }

    var routes: [Route] { ofDonations + ofEvents }

    private var ofDonations: [Route] {
        [
            Route(
                .post("/v1/donations/{donation}/refunds"),
                "Refunds a donation in full or in part. For organizers of the refunding events.",
                for: .users(foreign: 404),
                key: .required,
                bodyBytesLimit: 64 << 10,
                body: DonationRefund.read,
                reply: .recorded(PaymentSchemas.refund, statuses: [201, 202]),
                problems: Self.refusals
            ) { call in
                try await refunds.refund(
                    call.id("donation", as: DonationID.self),
                    call.body.parts,
                    reason: call.body.reason,
                    by: call.user(),
                    isPrivileged: call.context.hasAdminRole,
                    once: call.requiredKey,
                    answer: PaymentSchemas.answer
                )
            },
            Route(
                .refundTransaction,
                "Refunds one event's share of a donation in full or in part. For its organizers.",
                for: .users(foreign: 404),
                key: .required,
                body: TransactionRefund.read,
                reply: .recorded(PaymentSchemas.refund, statuses: [201, 202]),
                problems: Self.refusals
            ) { call in
                try await refunds.refund(
                    call.id("transaction", as: TransferID.self),
                    amount: call.body.amount,
                    reason: call.body.reason,
                    by: call.user(),
                    isPrivileged: call.context.hasAdminRole,
                    once: call.requiredKey,
                    answer: PaymentSchemas.answer
                )
            },
            Route(
                .get("/v1/refunds/{refund}"),
                "Returns a refund. For its recipient and organizers of the refunding events.",
                details: """
                    The money of an overtaken refund waits in the account `suspense`, and pays for the dashboard \
                    refund or the chargeback once that is booked. Any remainder is refunded to the card or, after a \
                    lost dispute, owed to the payer.

                    A dashboard refund of money that Gala had already refunded to the payer's wallet takes it back \
                    from the wallet. If a dashboard refund fails, its amount is owed to the payer, and the next \
                    dashboard refund of that payment first takes this amount back. If it has failed for lack of funds, \
                    Gala sends the money to the card again instead, except for a top-up.
                    """,
                for: .users(foreign: 404),
                guests: .object(.refund),
                reply: .value(PaymentSchemas.refund)
            ) { call in
                try await refunds.refund(call.id("refund"), for: call.user(), isPrivileged: call.context.isAdmin)
            },
        ]
    }

    private var ofEvents: [Route] {
        [
            Route(
                .get("/v1/events/{event}/refunds"),
                "Lists an event's refunds, newest first. For its organizers.",
                for: .users(foreign: 403),
                reply: .page(PaymentSchemas.refund)
            ) { call in
                let event: EventID = try call.id("event")
                let user: UserID = try call.user()
                return try await refunds.refunds(
                    of: event,
                    for: user,
                    isPrivileged: call.context.isAdmin,
                    call.page
                )
            },
            Route(
                .get("/v1/events/{event}/balance"),
                "Returns an event's balance with a breakdown. For its organizers.",
                for: .users(foreign: 403),
                reply: .value(BalanceReport.schema)
            ) { call in
                let id: EventID = try call.id("event")
                let user: UserID = try call.user()
                let balance = try await refunds.balance(of: id, for: user, isPrivileged: call.context.isAdmin)
                return BalanceReport(balance: balance, outlook: try await payouts.outlook(of: id))
            },
        ]
    }

    private struct DonationRefund: Sendable {
        let parts: [Gift.Allocation]?
        let reason: String?

        private static let part = ObjectRule { body in
            Gift.Allocation(event: body.required("eventId", .id()), amount: body.required("amount", .amount))
        }

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                parts: body.optional(
                    "allocations",
                    .list(of: part, 1...Gift.allocationsLimit, unit: "events"),
                    "The amount that each event refunds. Defaults to the entire remainder. A refund from more than 50 "
                        + "events may be refused as too large: send it in parts."
                ),
                reason: body.optional("reason", .text(1...500, lines: true))
            )
        }
    }

    private struct TransactionRefund: Sendable {
        let amount: Int64?
        let reason: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                amount: body.optional("amount", .amount, "Minor units. Defaults to the entire remainder."),
                reason: body.optional("reason", .text(1...500, lines: true))
            )
        }
    }
}

extension Endpoint {
    package static let refundTransaction = Endpoint.post("/v1/transactions/{transaction}/refunds")
}
