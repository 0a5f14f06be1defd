import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainDispatch

/// Unless a test says otherwise, a bill is 1,500 plus 122 tax, with a commission of 225.
@Suite struct BillingRouteTests {
    private static let prices = DispatchScene.prices + #", "taxBasisPoints": 810"#
    private static let wallet = #"{"source": {"type": "wallet"}, "tip": 200}"#
    private static let cash = #"{"source": {"type": "cash"}, "tip": 100}"#

    private static func unpaid(_ api: DispatchScene, _ members: String = "") async throws -> String {
        try await api.finishedOrder(api.service(prices), members)
    }

    private static func topUp(_ api: DispatchScene, _ user: TestUser) async throws {
        let body = #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#
        try await requireComparison(api.post("/v1/wallet/top-ups", as: user, body).status, ==, 201)
    }

    private static func balance(_ api: DispatchScene) async throws -> Int? {
        try await api.me(api.alan)["balances"].array?.first?["amount"].int
    }

    @Test func aWalletPaymentIsBookedInvoicedAndRefunded() async throws {
        try await DispatchScene.run { api in
            let terms = #""percentOff": 10, "maxDiscount": 500, "budget": 900"#
            try await expectEqual(api.promoCode("Spring", terms).status, 201)
            try await expectEqual(
                api.promoCode("Spring", terms).code,
                "promo-code-taken"
            )
            let order = try await Self.unpaid(api, #", "promoCode": "spring""#)
            try await expectEqual(api.post(order + "/payment", as: api.rita, Self.wallet).code, "insufficient-funds")
            try await expectEqual(api.post(order + "/payment", as: api.alan, Self.wallet).status, 403)
            try await Self.topUp(api, api.rita)
            let paid = try await api.post(order + "/payment", as: api.rita, Self.wallet, key: "pay")
            expectEqual(paid.status, 200)
            expectEqual(paid.json["status"].string, "closed")
            expectEqual(paid.json["bill"]["total"].int, 1_659)
            try await expectEqual(api.post(order + "/payment", as: api.rita, Self.wallet, key: "pay").bytes, paid.bytes)
            try await expectEqual(api.post(order + "/payment", as: api.rita, Self.wallet).code, "already-paid")
            try await expectEqual(Self.balance(api), 1_475)
            try await expectEqual(
                api.list("kind", "/v1/wallet/entries", as: api.rita),
                ["order-tax", "order", "top-up"]
            )
            try await expectEqual(
                api.list("orderId", "/v1/wallet/entries?kind=order", as: api.rita),
                [paid.json["id"].string]
            )
            try await expectEqual(api.list("id", "/v1/wallet/entries?kind=ticket-sale", as: api.rita), [])
            let transaction = try require(try await api.list("id", "/v1/wallet/entries", as: api.rita).first)
            try await expectEqual(
                api.get("/v1/transactions/\(transaction)", as: api.rita).json["kind"].string,
                "order-tax"
            )
            let promo = try await api.client.send(.get, "/v1/dispatch/promo-codes").json["items"].array?.first
            expectEqual(promo?["used"].int, 150)
            expectEqual(promo?["remaining"].int, 750)

            let path = "/v1/invoices/" + (try require(paid.json["invoiceId"].string))
            let invoice = try await api.get(path, as: api.rita).json
            expectEqual(invoice["number"].string?.hasSuffix("-000001"), true)
            expectEqual(invoice["paidBy"].string, "wallet")
            expectEqual(invoice["seller"]["name"].string, "Helping Hands")
            expectNil(invoice["bill"]["commission"].int)
            try await expectEqual(api.get(path, as: api.alan).json["bill"]["earnings"].int, 1_475)

            try await expectEqual(api.post(order + "/refunds", as: api.rita, "{}").status, 403)
            let refund = try await api.post(order + "/refunds", as: api.mia, #"{"amount": 659}"#)
            expectEqual(refund.status, 201)
            expectEqual(refund.json["creditNote"]["bill"]["total"].int, 659)
            try await expectEqual(api.get(require(refund.headers[.location]), as: api.mia).json["to"].string, "wallet")
            try await expectEqual(api.post(order + "/refunds", as: api.mia).json["amount"].int, 1_000)
            try await expectEqual(Self.balance(api), 0)
            try await expectEqual(
                api.list("kind", api.organization + "/invoices", as: api.mia),
                [
                    "credit-note", "credit-note", "invoice",
                ]
            )
            try await expectEqual(api.list("id", api.organization + "/invoices?year=1999", as: api.mia), [])
            expect(try await !api.get(order + "/refunds", as: api.rita).text.contains("commission"))
        }
    }

    @Test func aPromoCodeIsLimitedToOneOrganizationAndCanBeEnded() async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            for member in ["", #", "organizationId": "7""#] {
                let body = #"{"code": "A", "currency": "USD", "amountOff": 1, "budget": 9\#(member)}"#
                let refused = try await api.client.send(.post, "/v1/dispatch/promo-codes", body: body)
                expectEqual(refused.json["errors"][0]["pointer"].string, "/organizationId")
            }
            for (code, organization, status) in [("A", api.rita.id, 422), ("B", api.sellerID, 201)] {
                let body = #"{"code": "\#(code)", "currency": "USD", "amountOff": 1, "budget": 9, "#
                _ = try await api.client.send(
                    .post,
                    "/v1/dispatch/promo-codes",
                    body: body + #""organizationId": "\#(organization)"}"#
                )
                try await expectEqual(api.ask(service, #", "promoCode": "\#(code)""#).status, status)
            }
            let ended = try await api.client.send(.post, "/v1/dispatch/promo-codes/end", body: #"{"code": "b"}"#)
            expect(ended.json["endsAt"].string != nil)
            expectEqual(ended.json["reserved"].int, 1)
            try await expectEqual(api.ask(service, #", "promoCode": "B""#).code, "unknown-promo-code")
        }
    }

    @Test(arguments: ["stranger", "approved", "charity"])
    func aStoredCodeWithoutAnOrganizationIsOnlyForSellersThatAnAdminChose(seller: String) async throws {
        try await DispatchScene.run { api in
            let service = try await api.service()
            try await api.promoCode("OLD", #""amountOff": 1, "budget": 9"#)
            _ = try await api.server.platform.services.database.transact { txn in
                var promo = try require(try await txn.dispatchPromo("OLD"))
                promo.organization = nil
                txn.put(promo, at: BillingKeys.promo("OLD"))
            }
            if seller == "approved" { try await api.moderate(api.organization + "/approve") }
            if seller == "charity" { try await api.giveSiteToSeller() }
            try await expectEqual(api.ask(service, #", "promoCode": "OLD""#).status, seller == "stranger" ? 422 : 201)
        }
    }

    @Test func aCancelledOrderHidesItsPlaceFromTheAssociate() async throws {
        try await DispatchScene.run { api in
            let (request, order) = try await api.order(api.service(), #", "address": "Elm Street 1""#)
            try await expectEqual(api.get(order, as: api.alan).json["address"].string, "Elm Street 1")
            try await api.post(request + "/cancel", as: api.rita)
            let seen = try await api.get(order, as: api.alan).json
            expectEqual(seen["status"].string, "cancelled")
            expectNil(seen["address"].string)
            expectNil(seen["place"].object)
            try await expectEqual(api.get(order, as: api.rita).json["address"].string, "Elm Street 1")
        }
    }

    @Test func aCheckoutClosesTheOrderWhenItIsPaid() async throws {
        let sandbox = SandboxWorld()
        try await DispatchScene.run(sandbox: sandbox) { api in
            let order = try await Self.unpaid(api)
            let declined = try await api.post(
                order + "/payment",
                as: api.rita,
                #"{"source": \#(CheckoutScene.card("tok_declined"))}"#
            )
            expectEqual(declined.status, 402)
            expectEqual(declined.code, "payment-declined")
            let begun = try await api.post(
                order + "/payment",
                as: api.rita,
                #"{"source": \#(CheckoutScene.checkout), "tip": 78}"#
            )
            expectEqual(begun.status, 202)
            expectEqual(begun.json["status"].string, "processing")
            expectEqual(begun.headers[.location], order)
            let now = Int64(api.server.backend.estimatedNow.milliseconds)
            let url = try require(begun.json["nextAction"]["url"].string)
            expect(sandbox.pay(session: url, method: "paypal", at: now))
            try await api.runJobs(after: .seconds(10))
            let closed = try await api.get(order, as: api.rita).json
            expectEqual(closed["status"].string, "closed")
            expectEqual(closed["payment"]["type"].string, "card")
            expectEqual(sandbox.charges(at: now).map(\.amount), [1_700])
            let paper = try await api.get("/v1/invoices/\(closed["invoiceId"].string ?? "")/paper", as: api.rita)
            try paper.pdfText.expect(has: "Paid with PayPal.", lacks: "by card")
        }
    }

    @Test func aManagerDecidesOnDisputedCashAndTheAssociateRepays() async throws {
        try await DispatchScene.run { api in
            let order = try await Self.unpaid(api)
            let yes = #"{"received": true}"#
            let no = #"{"received": false}"#
            try await expectEqual(api.post(order + "/payment", as: api.rita, Self.cash).status, 202)
            expect(try await api.notices(of: api.alan).contains("order-cash"))
            try await expectEqual(api.post(order + "/cash", as: api.rita, yes).status, 403)
            try await expectEqual(
                api.post(order + "/cash", as: api.alan, no).json["payment"]["status"].string,
                "disputed"
            )
            try await expectEqual(api.post(order + "/cash", as: api.mia, yes).status, 403)
            try await expectEqual(
                api.post(order + "/cash", as: api.mia, no).json["payment"]["status"].string,
                "declined"
            )
            try await api.post(order + "/payment", as: api.rita, Self.cash)
            let closed = try await api.post(order + "/cash", as: api.alan, yes).json
            expectEqual(closed["status"].string, "closed")
            expectEqual(closed["bill"]["tip"].int, 100)
            try await expectEqual(Self.balance(api), -347)

            let erased = try await api.client.send(.delete, "/v1/users/\(api.alan.id)")
            expectEqual(erased.code, "debt-remains")
            let path = "/v1/associates/me/repayments"
            let all = #"{"amount": 347, "currency": "USD"}"#
            try await expectEqual(api.post(path, as: api.alan, all).code, "insufficient-funds")
            try await expectEqual(api.post(path, as: api.rita, all).status, 404)
            try await Self.topUp(api, api.alan)
            try await expectEqual(api.post(path, as: api.alan, all).json["balance"].int, 0)
            try await expectEqual(api.post(path, as: api.alan, all).code, "no-debt")
        }
    }

    @Test func earningsArePaidOutThroughTheAdminsQueue() async throws {
        try await DispatchScene.run { api in
            try await Self.topUp(api, api.rita)
            let order = try await Self.unpaid(api)
            try await api.post(order + "/payment", as: api.rita, Self.wallet)
            func request(_ amount: Int) async throws -> APIResponse {
                let body = #"{"amount": \#(amount), "currency": "USD", "bankAccount": "DE02 1203"}"#
                return try await api.post("/v1/associates/me/payouts", as: api.alan, body)
            }
            try await expectEqual(request(1_476).code, "insufficient-funds")
            let first = try require(try await request(1_475).headers[.location])
            try await expectEqual(api.get(first, as: api.mia).status, 404)
            try await expectEqual(
                api.client.send(.get, "/v1/payouts").json["items"].array?.first?["from"].string,
                "earnings"
            )
            try await expectEqual(
                api.post(order + "/refunds", as: api.mia, #"{"amount": 100}"#).code,
                "insufficient-funds"
            )
            try await api.post(Self.unpaid(api) + "/cash", as: api.alan, #"{"received": true}"#)
            try await expectEqual(api.client.send(.post, first + "/approve", body: "{}").code, "payout-uncovered")
            try await expectEqual(api.post(first + "/cancel", as: api.alan).json["status"].string, "cancelled")
            let rest = try require(try await Self.balance(api))
            let second = try require(try await request(rest).headers[.location])
            try await expectEqual(api.client.send(.post, second + "/approve", body: "{}").status, 200)
            try await expectEqual(
                api.client.send(.post, second + "/pay", body: #"{"bankReference": "R1"}"#).status,
                200
            )
            try await expectEqual(api.list("status", "/v1/associates/me/payouts", as: api.alan), ["paid", "cancelled"])
            try await api.runJobs()
            expect(try await api.list("kind", "/v1/notifications", as: api.alan).contains("earnings-paid"))

            let export = try await api.get("/v1/users/me/export", as: api.alan).text
            expectContains(export, "DE02 1203")
            expectContains(export, "order-commission")
            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.alan.id)").status, <, 300)
            try await api.runJobs(after: .seconds(60))
            try await expectEqual(api.client.send(.get, first).json["bankAccount"].string, "[deleted]")
            expect(try await api.client.send(.get, second).text.contains("DE02 1203"))
        }
    }

    @Test func anInvoiceKeepsTheLetterheadOfItsIssue() async throws {
        try await DispatchScene.run { api in
            func save(_ profile: String) async throws {
                try await requireComparison(
                    api.client.send(.put, api.organization + "/profile", as: api.mia, body: profile).status,
                    ==,
                    200
                )
            }
            try await save(CharityScene.profile)
            let order = try await api.finishedOrder(api.service(Self.prices))
            let closed = try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            let path = "/v1/invoices/\(closed.json["invoiceId"].string ?? "")/paper"
            let original = try await api.get(path, as: api.rita)
            try original.pdfText.expect(has: "River Homes Trust", "Charity 112233", lacks: "Gala", "UTC", api.rita.id)
            try await api.runJobs()
            let inbox = try await api.get("/v1/notifications", as: api.rita).text
            inbox.expect(has: "New_York", lacks: "UTC")
            try await save(#"{"legalName": "Marina"}"#)
            try await expectEqual(api.get(path, as: api.rita).bytes, original.bytes)
        }
    }

    @Test func anInvoicePrintsUsersTextAsTextAndOutlivesItsBuyer() async throws {
        try await DispatchScene.run { api in
            // U+0600 forms one character with the `<` that follows it.
            let body =
                #"{"name": "\u0600<b>Song & \"dance\"", "currency": "USD", "zones": \#(DispatchScene.zones)\#(Self.prices)}"#
            let service = try require(
                try await api.post(api.organization + "/services", as: api.mia, body).json["id"].string
            )
            let order = try await api.finishedOrder(service)
            let closed = try await api.post(order + "/cash", as: api.alan, #"{"received": true}"#)
            let path = "/v1/invoices/" + (try require(closed.json["invoiceId"].string))
            func get(_ accept: String) async throws -> APIResponse {
                try await api.client.send(.get, path, [.authorization: api.mia.authorization, .accept: accept])
            }
            let page = try await get("text/html,application/xml;q=0.9,*/*;q=0.8")
            expectEqual(page.headers[.contentType], "text/html; charset=utf-8")
            let text = String(decoding: page.bytes.filter { $0 < 0x80 }, as: UTF8.self)
            expectContains(text, "&lt;b&gt;Song &amp; &quot;dance&quot;")
            expectNotContains(text, "<b>")
            expectContains(text, "Tax, 8.1%")
            expectContains(text, "16.22USD")
            expectContains(text, "Paid in cash.")
            expect(try await get("application/pdf").bytes.starts(with: Array("%PDF-".utf8)))
            let before = try await get("text/html;q=0.5, application/json")
            expectEqual(before.json["kind"].string, "invoice")
            try await expectEqual(api.get("/v1/users/me/export", as: api.rita).json["invoices"].array?.count, 1)
            try await expectComparison(api.client.send(.delete, "/v1/users/\(api.rita.id)").status, <, 300)
            try await api.runJobs(after: .seconds(60))
            try await expectEqual(get("*/*").bytes, before.bytes)
        }
    }
}
