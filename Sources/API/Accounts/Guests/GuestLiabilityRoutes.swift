package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// The admins' queue of refunds that cards could not take.
package struct GuestLiabilityRoutes: PlatformRouteGroup {
    package static let title = "Refunds owed"
    package static let about = """
        A refund that a card cannot take is owed to its payer, with or without an account. An admin pays it by bank \
        transfer and records that here. Until then, a user with an account can spend it from their wallet.
        """
    package static let problems = [nothingOwed]

    package static let nothingOwed = ProblemKind("nothing-owed", 409, "Nothing is owed, or less than the amount.")

    private let liabilities: RefundLiabilities

    package init(_ services: APIServices, _ platform: Platform) {
        liabilities = RefundLiabilities(platform.services)
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/guest-liabilities"),
                "Lists the money that is owed to payers.",
                details: """
                    A page may be short or empty and still have a `nextCursor`.

                    A user with an account spends their other money first, and a top-up is never owed. A chargeback \
                    that the wallet bears can take owed money, because the payer then has it from their bank. The \
                    money is `disputed` until the bank decides: do not send it meanwhile, but record a transfer that \
                    was already sent. A guest's chargeback takes only what is owed for its own payment, and the \
                    remainder is written off, as is a transfer that was already sent.
                    """,
                for: .admins,
                reply: .page(Self.liability)
            ) { call in
                try await liabilities.all(call.page)
            },
            Route(
                .repayGuest,
                "Records that money owed to a payer was paid by bank transfer.",
                details: "If the user has spent the money since it was listed, their wallet gets a debt.",
                for: .admins,
                key: .required,
                body: Self.money,
                reply: .recorded(Self.repayment),
                problems: [Self.nothingOwed]
            ) { call in
                try await liabilities.repay(
                    call.id("id"),
                    call.body,
                    by: call.user(),
                    once: call.key,
                    answer: Self.answer
                )
            },
        ]
    }

    @Sendable private static func money(_ body: inout Body) -> Money {
        Money(body.required("amount", .amount, "Minor units."), body.required("currency", .currency))
    }

    @Sendable package static func answer(_ id: TransferID) -> RecordedResponse {
        repayment.recorded(id, location: "/v1/transactions/\(id)")
    }

    private static let liability = ResponseSchema<RefundLiability>(
        "GuestLiability",
        [
            .id("userId") { $0.payer },
            .text("email") { $0.email ?? "" },
            .integer("amount") { $0.money.amount },
            .integer(
                "disputed",
                .orAbsent,
                "A further amount that an open dispute has returned to the payer. It is owed again if that is won."
            ) { $0.disputed.amount > 0 ? $0.disputed.amount : nil },
            .currency("currency") { $0.money.currency },
            .text("note", .orAbsent, "If `email` is empty, as after an erasure: how to find the payer.") {
                $0.email == nil ? $0.payee : nil
            },
        ]
    )

    private static let repayment = ResponseSchema<TransferID>("GuestRepayment", [.id("id", "The transaction.") { $0 }])
}

extension RefundLiability {
    /// The payer's email address or, without one, how to find the payer at the gateway.
    package var payee: String {
        email
            ?? "Erased, or without an email address. Find the payer at the payment gateway: \(intents.joined(separator: ", "))"
    }
}

extension Endpoint {
    package static let repayGuest = Endpoint.post("/v1/guest-liabilities/{id}/repayments")
}
