import Domain
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport
@testable import DomainPayments

extension RouteAccess.Part {
    private static let bookRoutes = [
        "GET books", "GET books.csv", "GET books.journal", "GET closed-months", "POST closed-months",
        "GET account-codes",
        "PUT account-codes", "GET undeposited-gifts", "GET deposits", "POST deposits", "GET deposits/:deposit",
        "POST deposits/:deposit/correct", "POST deposits/:deposit/cancel", "GET gateway-payouts",
        "GET gateway-payouts/:payout",
        "GET gateway-payouts/:payout/lines", "GET books/first-day", "PUT books/first-day",
    ].map { $0.replacing(" ", with: " /v1/organizations/:id/") }

    /// Needs the offline gift of ``donors``.
    static let books = Self(
        table: bookRoutes.reduce(into: ["GET /v1/ledger/journal": .admins]) { $0[$1] = .users(foreign: 403) },
        bodies: [
            "POST /v1/organizations/:id/closed-months": #"{"month": "2020-01"}"#,
            "POST /v1/organizations/:id/deposits/:deposit/correct": #"{"date": "2020-01-01", "giftIds": ["5"]}"#,
            "POST /v1/organizations/:id/deposits": #"{"date": "2020-01-01", "giftIds": ["5"]}"#,
        ],
        loggedReads: ["GET /v1/organizations/:id/books.csv", "GET /v1/organizations/:id/books.journal"]
    ) { user, client, ids in
        let path = "/v1/organizations/\(ids["organizations"] ?? "")/deposits"
        let body = #"{"date": "2020-01-01", "giftIds": ["\#(ids["offline-gifts"] ?? "")"]}"#
        ids["deposits"] = try await client.send(.post, path, as: user, body: body).json["id"].string

        var payout = GatewayPayout("po_1", Money(1, try require(Currency("USD"))), created: Instant(milliseconds: 1))
        payout.state = .manual
        ids["gateway-payouts"] = payout.id
        _ = try await require(client.platform).services.database.transact { try await $0.save(payout, replacing: nil) }
    }
}
