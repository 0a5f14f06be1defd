import DomainCore
package import DomainPayments
import FoundationEssentials

extension StripeGateway {
    /// `GET /v1/balance`
    package func account(timeout: Duration) async -> GatewayResponse<GatewayAccount> {
        await call(StripeRequest(method: .get, path: "/v1/balance"), for: StripeBalance.self, timeout)
            .map(\.account).mapError(\.error)
    }

    /// `GET /v1/balance_transactions`
    package func balanceTransactions(after cursor: String?, timeout: Duration) async -> GatewayResponse<BalancePage> {
        let cursor = BalanceCursor(cursor)
        let now = Instant(milliseconds: UInt64(max(0, Date().timeIntervalSince1970 * 1_000)))
        var request = Self.transactionList
        switch cursor.query {
        case .newest: break
        case .olderThan(let id): request.add("starting_after", id)
        case .newerThan(let id): request.add("ending_before", id)
        }
        return await call(request, for: StripeList<StripeBalanceTransaction>.self, timeout)
            .map { cursor.page($0.data.map(\.transaction), hasMore: $0.hasMore == true, now: now) }
            .mapError(\.error)
    }

    /// `GET /v1/payouts/{id}`
    package func fetchPayout(_ id: String, timeout: Duration) async -> GatewayResponse<GatewayPayoutStatus> {
        await fetch(StripePayout.self, "payouts", id, expanding: [], timeout).map(\.status)
    }

    /// `GET /v1/balance_transactions?payout=`
    package func transactions(
        inPayout id: String?,
        after cursor: String?,
        timeout: Duration
    ) async -> GatewayResponse<BalancePage> {
        var request = Self.transactionList
        request.add("payout", id)
        if let cursor { request.add("starting_after", cursor) }
        return await call(request, for: StripeList<StripeBalanceTransaction>.self, timeout)
            .map { BalancePage(newestFirst: $0.data.map(\.transaction), hasMore: $0.hasMore == true) }
            .mapError(\.error)
    }

    private static var transactionList: StripeRequest {
        var request = StripeRequest(
            method: .get,
            path: "/v1/balance_transactions",
            fields: Self.expand(["data.source", "data.source.payment_intent"])
        )
        request.add("limit", "100")
        return request
    }
}
