import Domain
import DomainHarness
import HTTPTypes
import KVStore
import Logging
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APIConsole
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCore

/// Test mode, reconciliation, the payout queue and debts, through the API and the console.
@Suite struct MoneyConsoleTests {
    /// A cluster with an organizer's event, a donor, and an administrator who has signed in.
    private struct ConsoleScene: ServerScene {
        let server: TestServer
        let world: SandboxWorld
        let client: TestServer.Client
        let admin: Browser
        let organizer: TestUser
        let donor: TestUser
        let event: String

        static func run(_ mode: GatewayMode, _ script: @Sendable (ConsoleScene) async throws -> Void) async throws {
            let world = SandboxWorld()
            world.mode = mode
            let server = try await TestServer(sandbox: world)
            try await server.test { client async throws in
                let admin = try await Browser(client.client, username: "admin", password: "secret")
                let organizer = try await client.user("olga")
                let donor = try await client.user("dora")
                let body = #"{"name": "A <well>", "currency": "USD"}"#
                let event = try require(
                    try await client.send(.post, "/v1/events", as: organizer, body: body).json["id"].string
                )
                try await script(
                    ConsoleScene(
                        server: server,
                        world: world,
                        client: client,
                        admin: admin,
                        organizer: organizer,
                        donor: donor,
                        event: event
                    )
                )
            }
        }

        @discardableResult
        func post(_ path: String, as user: TestUser, _ body: String) async throws -> APIResponse {
            try await client.postOnce(path, body, as: user)
        }

        @discardableResult
        func give(_ amount: Int, _ source: String = #"{"type": "card", "token": "tok_ok"}"#) async throws -> APIResponse
        {
            let body =
                #"{"allocations": [{"eventId": "\#(event)", "amount": \#(amount)}], "currency": "USD", "source": \#(source)}"#
            return try await post("/v1/donations", as: donor, body)
        }

        /// Returns the address of the payout's page.
        func requestPayout(_ amount: Int) async throws -> String {
            let body = #"{"from": "gifts", "amount": \#(amount), "bankAccount": "DE89370400440532013000"}"#
            let answer = try await post("/v1/events/\(event)/payouts", as: organizer, body)
            return "/console/payouts/" + (try require(answer.json["id"].string, "\(answer.text)"))
        }

        func submit(_ address: String, _ fields: [String: String]) async throws -> Browser.Window {
            try await admin.send(admin.open(address).form(), fields)
        }

        func callBack(_ type: String, _ object: String, id: String = "evt_1") async throws {
            let created = server.backend.estimatedNow.milliseconds / 1_000
            let body = #"{"id": "\#(id)", "created": \#(created), "type": "\#(type)", "data": {"object": \#(object)}}"#
            // Dated ahead, because it may arrive minutes later on a busy machine.
            let signature = BodySignature.value(
                for: Array(body.utf8),
                secret: CardSettings.secret,
                at: WallClock.now() / 1_000 + 290
            )
            let name = try require(HTTPField.Name("Stripe-Signature"))
            let headers: HTTPFields = [name: signature, .contentType: "application/json", .authorization: ""]
            try await expectEqual(client.send(.post, "/v1/gateway/callbacks", headers, body: body).status, 200)
        }

        func check(_ name: String) async throws -> String? {
            let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array ?? []
            return checks.first { $0["name"].string == name }?["status"].string
        }

        func raised() async throws -> Int64 {
            try await server.platform.causes.totals(of: require(EventID(event))).raised.amount
        }
    }

    @Test(arguments: [GatewayMode.test, .live])
    func everyPageAndTheClusterSayWhetherMoneyIsReal(mode: GatewayMode) async throws {
        try await ConsoleScene.run(mode) { site in
            for address in ["/", "/causes/\(site.event)", "/console", "/nothing-here", "/password-reset"] {
                let text = try await site.admin.open(address).text
                expectEqual(text.contains("Test mode: no real money moves."), mode == .test, "\(address)")
            }
            expect(try await site.client.send(.get, "/v1/cluster").text.contains("\"testMode\":\(mode == .test)"))
            try await expectEqual(site.check("mode"), mode == .test ? "warning" : "ok")
            try await site.give(10_000)
            let payout = try await site.admin.open(site.requestPayout(5_000))
            expectEqual(payout.text.contains("$50.00 (test)"), mode == .test)
        }
    }

    @Test func aLiveKeyOnATestLedgerRefusesPaymentsAndDoctorFails() async throws {
        try await ConsoleScene.run(.live) { site in
            try await LedgerIdentity(site.server.platform.services, gateway: nil).requireMatchingMode()
            let answer = try await site.give(1_000)
            expectEqual(answer.status, 503)
            expectEqual(answer.code, "gateway-unavailable")
            expectEmpty(site.world.charges())
            try await expectEqual(site.check("mode"), "failed")
            expect(try await site.client.send(.get, "/metrics").text.contains("gala_gateway_mode_mismatch 1"))
            expect(try await site.admin.open("/console/test-money").text.contains("start a new cluster"))
        }
    }

    @Test func aRunOfDeclinedCardsEndsIn429() async throws {
        try await ConsoleScene.run(.live) { site in
            var statuses: [Int] = []
            for _ in 0..<12 {
                statuses.append(try await site.give(500, #"{"type": "card", "token": "tok_declined"}"#).status)
            }
            expectEqual(statuses, Array(repeating: 402, count: 10) + [429, 429])
            let refused = try await site.give(500)
            expectEqual(refused.code, "rate-limited")
            expect((1...600).contains(Int(refused.headers[.retryAfter] ?? "") ?? 0))
            expectEqual(site.world.with { $0.allIntents(at: 0) }.count, 10)
        }
    }

    @Test func thePagesSayWhyACardIsNotAskedFor() async throws {
        try await ConsoleScene.run(.live) { site in
            for _ in 0..<10 { try await site.give(500, #"{"type": "card", "token": "tok_declined"}"#) }
            let browser = Browser(site.client.client)
            let credentials = ["username": site.donor.username, "password": site.donor.password]
            _ = try await browser.send(browser.open("/sign-in").form(), credentials)
            let form = try await browser.open("/me/wallet").form("/me/wallet")
            let page = try await browser.send(form, ["amount": "20", "currency": "USD", "card": "tok_ok"])
            expectEqual(page.status, 429, "\(page.text)")
            expectContains(page.text, "Too many cards were declined")
            expectEmpty(site.world.charges())
        }
    }

    @Test func aReceiptByMailSaysThatItIsATest() async throws {
        let site = try await MailScene()
        try await site.test { client in
            let donor = try await client.user("dora")
            let made = try await client.send(.post, "/v1/events", as: donor, body: #"{"name": "A", "currency": "USD"}"#)
            let allocation = #"{"eventId": "\#(made.json["id"].string ?? "")", "amount": 500}"#
            let requests = [
                ("/v1/wallet/top-ups", #"{"amount": 500, "currency": "USD", "source": "tok_ok"}"#),
                (
                    "/v1/donations",
                    #"{"allocations": [\#(allocation)], "currency": "USD", "source": {"type": "wallet"}}"#
                ),
            ]
            for (path, body) in requests {
                let headers: HTTPFields = [.authorization: donor.authorization, .idempotencyKey: "k"]
                try await expectEqual(client.send(.post, path, headers, body: body).status, 201)
            }
            try await site.advance(seconds: 2)
            let mails = try await site.mails(to: "dora@example.org")
            let marked = mails.filter { $0.text.contains("TEST: This site is in test mode.") }
            expectEqual(mails.count, 2)
            expectEqual(marked.map(\.kind), ["donation-receipt"])
        }
    }

    @Test func declinesOnTheHostedPageCountOnceEachAndCloseIt() async throws {
        try await ConsoleScene.run(.live) { site in
            let checkout = #"{"type": "checkout", "returnUrl": "https://example.org/back"}"#
            try await expectEqual(site.give(500, checkout).status, 202)
            let payments = site.server.platform.payments
            let donor = try require(UserID(site.donor.id))
            let payment = try require(
                try await payments.history(of: donor, PageRequest()).items.first
            ).record
            let ledger = try await payments.ledger.id()
            let intent =
                #"{"id": "pi_none", "metadata": {"gala_payment": "\#(payment.id)", "gala_ledger": "\#(ledger)"}}"#
            for number in [1, 2, 3, 4, 5, 6, 7, 8, 9, 9, 1] {
                try await site.callBack("payment_intent.payment_failed", intent, id: "evt_\(number)")
            }
            try await expectEqual(site.give(500).status, 201)
            try await site.callBack("payment_intent.payment_failed", intent, id: "evt_10")
            try await expectEqual(site.give(500, checkout).status, 429)
            site.server.advance(seconds: 30)
            try await expectEqual(payments.payment(payment.id, for: payment.payer).status, .declined)
        }
    }

    @Test func declinesOnACardChangesPageCountAndCloseIt() async throws {
        try await ConsoleScene.run(.live) { site in
            let source = #""source": {"type": "checkout", "returnUrl": "https://example.org/back"}"#
            let gift = #""allocations": [{"eventId": "\#(site.event)", "amount": 500}], "currency": "USD""#
            let made = try await site.post(
                "/v1/recurring-gifts",
                as: site.donor,
                #"{\#(gift), "interval": "weekly", \#(source)}"#
            )
            let first = try require(site.world.sessions().last)
            expect(site.world.pay(session: first.id))
            let payment = try require(first.parameters.metadata["payment"].flatMap { PaymentID($0) })
            try await site.server.platform.payments.heard(ofSession: first.id, payment: payment)
            let path = try require(made.headers[.location]) + "/card"
            try await expectEqual(site.post(path, as: site.donor, "{\(source)}").status, 202)
            let metadata = try require(site.world.sessions().last).parameters.metadata
            let reference = try require(metadata["reference"])
            let ledger = try require(metadata["ledger"])
            let setup =
                #"{"id": "seti_1", "metadata": {"gala_reference": "\#(reference)", "gala_ledger": "\#(ledger)"}}"#
            for number in [1, 2, 3, 4, 5, 6, 7, 8, 9, 9, 1] {
                try await site.callBack("setup_intent.setup_failed", setup, id: "evt_\(number)")
            }
            expectEqual(site.world.sessions().last?.status, .open)
            try await site.callBack("setup_intent.setup_failed", setup, id: "evt_10")
            expectEqual(site.world.sessions().last?.status, .expired)
            try await expectEqual(site.post(path, as: site.donor, "{\(source)}").status, 429)
        }
    }

    @Test func callbacksBookADashboardRefundAndAPayoutSooner() async throws {
        try await ConsoleScene.run(.test) { site in
            try await site.give(10_000)
            let monitor = LedgerMonitor(
                site.server.platform,
                logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            )
            var state = LedgerMonitor.State()
            await monitor.round(&state)
            let intent = try require(site.world.charges().first).id
            site.world.refundInDashboard(intent, amount: 4_000)
            try await site.callBack("charge.refunded", #"{"id": "ch_1", "payment_intent": "\#(intent)"}"#)
            try await expectEqual(site.raised(), 6_000)

            let usd = try require(Currency("USD"))
            let payout = try require(site.world.payOut(usd))
            await monitor.round(&state)
            try await expectEqual(site.client.send(.get, "/v1/ledger/reconciliation").json["transactions"].int, 1)
            try await site.callBack("payout.paid", #"{"id": "\#(payout)"}"#)
            await monitor.round(&state)
            try await expectEqual(site.client.send(.get, "/v1/ledger/reconciliation").json["transactions"].int, 3)
            expect(try await site.client.send(.get, "/v1/ledger/transfers").text.contains(#""label":"settlement""#))
        }
    }

    @Test func anUnmatchedChargeShowsEverywhereUntilItIsAccepted() async throws {
        try await ConsoleScene.run(.test) { site in
            try await site.give(10_000)
            let ledger = try await site.server.platform.payments.ledger.id()
            let usd = try require(Currency("USD"))
            let intent = site.world.chargeForeign(Money(700, usd), payment: PaymentID(987_654), ledger: ledger)
            let page = try await site.submit("/console/reconciliation", [:])
            expectContains(page.text, intent)
            expectContains(page.text, "$7.00")
            try await expectEqual(site.check("reconciliation"), "failed")
            expect(
                try await site.client.send(.get, "/metrics").text.contains(
                    #"gala_reconciliation_differences{kind="unmatched"} 1"#
                )
            )
            expect(
                try await site.submit("/console/reconciliation", ["accept": intent]).text.contains("There are none.")
            )
            try await expectEqual(
                site.client.send(.post, "/v1/ledger/reconciliation").json["differences"].array?.count,
                0
            )
            try await expectEqual(site.check("reconciliation"), "ok")

            site.world.expireKey()
            try await expectEqual(site.client.send(.post, "/v1/ledger/reconciliation").code, "gateway-unavailable")
            try await expectEqual(site.submit("/console/reconciliation", [:]).status, 503)
            try await expectEqual(site.check("reconciliation"), "failed")
        }
    }

    @Test(arguments: [false, true]) func anAdminAssignsOrRefundsUnmatchedCharges(usesPage: Bool) async throws {
        try await ConsoleScene.run(.test) { site in
            try await site.give(10_000)
            let ledger = try await site.server.platform.payments.ledger.id()
            let usd = try require(Currency("USD"))
            let kept = site.world.chargeForeign(Money(700, usd), payment: PaymentID(987_654), ledger: ledger)
            let returned = site.world.chargeForeign(Money(900, usd), payment: PaymentID(987_655), ledger: ledger)
            expect(try await site.submit("/console/reconciliation", [:]).html.contains("?charge=\(kept)"))
            if usesPage {
                let page = "/console/reconciliation?charge="
                let fields = ["step": "assign", "eventId": site.event]
                let option = "<option value=\"\(site.event)\""
                expect(try await site.admin.open(page + kept).html.contains(option))
                expect(try await !site.admin.open(page + kept + "&q=nothing").html.contains(option))
                let refused = try await site.submit(page + kept, fields)
                expectContains(refused.text, "the payer of this charge is not known")
                _ = try await site.admin.send(refused.form(), fields.merging(["email": "ada@example.org"]) { $1 })
                expect(try await site.submit(page + returned, ["step": "refund"]).text.contains("There are none."))
            } else {
                let path = "/v1/ledger/reconciliation/"
                let body = #"{"id": "\#(kept)", "eventId": "\#(site.event)", "email": "ada@example.org"}"#
                try await expectEqual(site.client.send(.post, path + "assign", body: body).status, 200)
                for (id, code) in [(kept, "charge-decided"), ("pi_none", "not-found"), (returned, nil)] {
                    try await expectEqual(
                        site.client.send(.post, path + "refund", body: #"{"id": "\#(id)"}"#).code,
                        code
                    )
                }
            }
            try await expectEqual(site.raised(), 10_700)
            expectEqual(site.world.charges().map(\.refunded), [0, 0, 900])
            try await expectEqual(site.check("reconciliation"), "ok")
        }
    }

    @Test func payoutsWarnOfEarlierTestMoneyUntilItIsWrittenOff() async throws {
        try await ConsoleScene.run(.live) { site in
            // Without `payments`, a top-up stores no mode, as below level 3.
            let key = RequestKey(
                caller: try require(UserID(site.donor.id)),
                route: "POST /x",
                key: "k",
                fingerprint: []
            )
            _ = try await TopUps(site.server.platform.services, gateway: SandboxGateway())
                .take(Money(100_000_000, require(Currency("USD"))), from: "tok_ok", once: key) { _ in
                    RecordedResponse(status: 201, content: [])
                }
            try await site.give(100_000_000, #"{"type": "wallet"}"#)
            try await site.server.platform.payments.ledger.adoptEarlierData()
            try await expectEqual(site.client.send(.get, "/v1/ledger/mode").json["testMoney"]["count"].int, 1)
            try await expectEqual(site.client.send(.get, "/v1/ledger/built-in-top-ups").json["items"].array?.count, 1)
            let payout = try await site.requestPayout(100_000_000)
            expect(try await site.admin.open(payout).text.contains("built-in gateway"))
            try await expectEqual(site.check("test-money"), "warning")

            let done = try await site.submit("/console/test-money", ["decision": "write-off"])
            expectContains(done.text, "The sum was written off.")
            expectContains(done.text, "$1,000,000.00")
            expect(try await !site.admin.open(payout).text.contains("built-in gateway"))
            try await expectEqual(site.client.send(.post, "/v1/ledger/test-money/write-off").status, 200)
            try await expectEqual(site.client.send(.post, "/v1/ledger/test-money/accept").code, "illegal-transition")
        }
    }

    @Test func anAdminApprovesAndPaysAndThenWritesOffTheChargeback() async throws {
        try await ConsoleScene.run(.test) { site in
            try await site.give(10_000)
            let rejected = try await site.requestPayout(1_000)
            let paid = try await site.requestPayout(9_000)
            let queue = try await site.admin.open("/console/payouts")
            expectContains(queue.text, "for A <well> Requested by olga")
            try await expectEqual(site.submit(rejected, ["step": "reject"]).status, 422)
            expect(try await site.submit(rejected, ["step": "reject", "reason": "Twice"]).text.contains("Rejected"))
            expect(try await site.submit(paid, ["step": "approve"]).text.contains("To be transferred"))
            expect(try await site.admin.open("/console/approved-payouts").html.contains(paid))
            expect(try await site.submit(paid, ["step": "pay", "bankReference": "SEPA-1"]).text.contains("SEPA-1"))
            expect(try await site.admin.open("/console/payouts").text.contains("There are none."))

            site.world.dispute(try require(site.world.charges().first).id)
            _ = try await site.client.send(.post, "/v1/ledger/reconciliation")
            let debt = "/console/debts/events/\(site.event)/USD"
            expect(try await site.admin.open("/console/debts").html.contains(debt))
            try await expectEqual(site.submit(debt, ["amount": "91", "reason": "Too much"]).status, 409)
            let form = try await site.admin.open(debt).form()
            for _ in 0..<2 {
                _ = try await site.admin.send(form, ["kind": "repayment", "amount": "40", "reason": "Paid"])
            }
            expect(try await site.admin.open(debt).text.contains("owes $50.00"))
            let settled = try await site.submit(debt, ["reason": "Insolvent"])
            expectContains(settled.text, "Nobody owes anything.")
            expectContains(settled.text, "Written off")
        }
    }

    @Test func aFlaggedPayoutNeedsTheOverride() async throws {
        try await ConsoleScene.run(.test) { site in
            try await site.post(
                "/v1/wallet/top-ups",
                as: site.donor,
                #"{"amount": 5000, "currency": "USD", "source": "tok_ok"}"#
            )
            try await site.give(5_000, #"{"type": "wallet"}"#)
            site.world.dispute(try require(site.world.charges().first).id)
            _ = try await site.client.send(.post, "/v1/ledger/reconciliation")
            site.server.advance(seconds: 1)
            try await site.runJobs()
            let payout = try await site.requestPayout(5_000)
            let refused = try await site.submit(payout, ["step": "approve"])
            expectEqual(refused.status, 409, "\(refused.text)")
            expectContains(refused.text, "Override the warning")
            expect(
                try await site.submit(payout, ["step": "approve", "override": "on"]).text.contains("To be transferred")
            )
        }
    }
}
