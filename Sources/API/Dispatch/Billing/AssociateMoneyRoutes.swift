import APIGiving
import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import KVStore

/// Payouts of associates' earnings, and repayments of their debts.
struct AssociateMoneyRoutes: SimpleRouteGroup {
    static let title = "Associates' money"
    static let about = """
        An order that is paid by wallet or card adds its earnings to the associate's balance. After a cash order the \
        associate owes its commission and tax, so a balance can be negative.
        """
    static let problems: [ProblemKind] = []

    let platform: Platform
    private var money: AssociateMoney { platform.associateMoney }
    private var payouts: Payouts { platform.payouts }

    var routes: [Route] { [listEntries, requestPayout, listPayouts, repay] }

    private var listEntries: Route {
        Route(
            .get("/v1/associates/me/entries"),
            "Lists the changes of the caller's balance as an associate, newest first.",
            details: """
                An open payout or a pending card refund lowers the balance at once, and is listed when it is paid.

                Closing an order posts `order` (the total less tax, from the wallet or `gateway-clearing`; none for \
                cash), `order-tax` (to `tax`; for cash, from the associate), `order-discount` (from `promo`) and \
                `order-commission` (to `commission`). A repayment from the wallet is `associate-repayment`. A reversal \
                has the kind `refund`, `dispute` or `dispute-won`.
                """,
            for: .users,
            reply: .page(BillSchemas.entry)
        ) { call in
            try await money.entries(of: call.actor(), call.page)
        }
    }

    private var requestPayout: Route {
        Route(
            .requestEarnings,
            "Requests a payout of the caller's earnings, and holds the amount.",
            details: """
                It is read, cancelled, approved and paid under `/v1/payouts`, like the payout of an event.

                A debt of the wallet lowers what can be paid out. A chargeback cancels the requested payouts that it \
                leaves uncovered, and so does a refund to a card or wallet if the seller owns the site. After a cash \
                order or any other refund, an uncovered payout stays open and cannot be approved.
                """,
            for: .users(foreign: 404),
            key: .required,
            body: PayoutBody.read,
            reply: .recorded(PayoutRoutes.payout),
            problems: [.notFound, .insufficientFunds]
        ) { call in
            let body = call.body
            let isTestMode = await payouts.isTestMode
            return try await money.requestPayout(
                body.money,
                bankAccount: body.bankAccount,
                by: call.actor(),
                once: call.requiredKey
            ) {
                PayoutRoutes.answer($0, isTestMode: isTestMode)
            }
        }
    }

    private var listPayouts: Route {
        Route(
            .get(Endpoint.requestEarnings.path),
            "Lists the payouts of the caller's earnings, newest first.",
            for: .users,
            reply: .page(PayoutRoutes.payout)
        ) { call in
            try await payouts.reviews(of: money.payouts(of: call.actor(), call.page), withWarnings: false)
        }
    }

    private var repay: Route {
        Route(
            .repayAssociateDebt,
            "Repays the caller's debt as an associate from their wallet.",
            for: .users(foreign: 404),
            key: .required,
            body: Self.readMoney,
            reply: .recorded(BillSchemas.repayment),
            problems: [.notFound, .insufficientFunds, DebtRoutes.noDebt]
        ) { call in
            try await money.repay(call.body, by: call.actor(), once: call.requiredKey, answer: BillSchemas.repaid)
        }
    }

    @Sendable private static func readMoney(_ body: inout Body) -> Money {
        Money(body.required("amount", .amount, "Minor units."), body.required("currency", .currency))
    }

    private struct PayoutBody: Sendable {
        let money: Money
        let bankAccount: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                money: readMoney(&body),
                bankAccount: body.required("bankAccount", .text(1...100), "The destination account.")
            )
        }
    }
}
