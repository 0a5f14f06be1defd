package import APIRequestHandling
import APISiteServices
import HTTPTypes

/// `/v1/wallet`: balances, history and top-ups.
struct WalletRoutes: SimpleRouteGroup {
    static let title = "Wallets"
    static let about = """
        Each user has a wallet with a balance for each currency. Money comes in by top-ups and refunds, and pays for \
        donations, tickets and helpers.
        """
    static let problems: [ProblemKind] = []

    private static let kind = QueryParameter("kind", .choice(Transfer.NamedKind.self), "Only entries of this kind.")
    private static let currency = QueryParameter("currency", .currency, "Only entries in this currency.")

    let platform: Platform
    private var wallets: Wallets { platform.wallets }
    private var topUps: TopUps { platform.topUps }

    var routes: [Route] {
        [
            Route(
                .get("/v1/wallet"),
                "Returns the caller's balances.",
                for: .users,
                acceptsTimestamp: true,
                reply: .value(WalletSchemas.wallet)
            ) { call in
                try await wallets.balances(of: call.user(), at: call.at)
            },
            Route(
                .get("/v1/wallet/entries"),
                "Lists the caller's wallet entries, newest first.",
                details: "With a filter, a page may be short or empty and still have a `nextCursor`.",
                for: .users,
                acceptsTimestamp: true,
                query: [Self.kind, Self.currency],
                reply: .page(WalletSchemas.entry)
            ) { call in
                var filter = Wallets.Filter()
                let kind = try call.parameter(Self.kind)
                filter.kind = kind?.kind
                filter.label = kind?.label
                filter.currency = try call.parameter(Self.currency)
                return try await wallets.entries(of: call.user(), call.page, filter, at: call.at)
            },
            Route(
                .topUpWallet,
                "Tops up the caller's wallet from a card.",
                details: """
                    Returns 202 while the payment is pending. The payer must then open `nextAction.url`, if present.
                    """,
                for: .users,
                key: .required,
                body: WalletSchemas.TopUpRequest.read,
                reply: .recorded(WalletSchemas.topUp, statuses: [201, 202]),
                problems: [.paymentDeclined, .balanceLimit, .tooManyUnsettled] + ProblemKind.cardProblems
            ) { call in
                try await topUps.take(
                    call.body.money,
                    by: call.body.source,
                    once: call.requiredKey,
                    answer: WalletSchemas.answer
                )
            },
            Route(
                .get("/v1/wallet/top-ups/{topUp}"),
                "Returns a top-up and its status.",
                for: .users(foreign: 404),
                reply: .value(WalletSchemas.topUp)
            ) { call in
                try await topUps.look(at: call.id("topUp"), of: call.user())
            },
        ]
    }
}

extension Transfer.NamedKind: NamedCase {}

extension Endpoint {
    package static let topUpWallet = Endpoint.post("/v1/wallet/top-ups")
}
