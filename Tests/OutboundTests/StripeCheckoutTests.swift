import Domain
import FoundationEssentials
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import NIOConcurrencyHelpers
import NIOCore
import PaymentSandbox
import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

/// The Stripe client's Checkout Sessions, paid on the sandbox's page.
@Suite(.timeLimit(.minutes(2))) struct StripeCheckoutTests {
    private static let timeout = SandboxServer.timeout
    private static let good = "number=4242+4242+4242+4242"
    private static let bad = "number=4000000000000002"

    private static func request(_ amount: Int64 = 2_500) -> CheckoutRequest {
        var request = CheckoutRequest(
            .payment(PaymentID(7), Money(amount, "USD"), item: "<b>A well</b>"),
            successURL: "https://gala.example/back"
        )
        request.ledger = "L1"
        request.description = "Donation 7"
        request.locale = "de-AT"
        request.submitType = .donate
        request.customerEmail = "ada@example.org"
        return request
    }

    @Test func aChargeCarriesItsMemoAndLeadsToItsPayerAndItsCustomersCharges() async throws {
        try await SandboxServer.run { server in
            let money = Money(2_500, "USD")
            var order = CardOrder(payer: UserID(3), money: money, source: "tok_ok", for: .init(.donation, id: 9))
            order.details = Array(repeating: 200, count: 1_000)
            var request = Self.request()
            request.memo = ChargeMemo(order, begun: Instant(milliseconds: 5))
            request.keepsCard = true
            let made = try await server.gateway.createSession(request, attempt: 1, timeout: Self.timeout).get()
            try await server.post("/checkout/\(made.id)", Self.good)
            let paid = try await server.gateway.fetchSession(made.id, timeout: Self.timeout).get()
            let first = try require(paid.intent)
            let card = try require(paid.keptCard)
            var charge = CardCharge(payment: PaymentID(8), money: money, source: card.method)
            charge.keptCard = card
            charge.memo = request.memo
            let second = try await server.gateway.createIntent(charge, attempt: 2, timeout: Self.timeout).get()
            let stranger = try await server.charge(money)

            let listed = try await server.gateway.intents(ofCustomer: card.customer, timeout: Self.timeout).get()
            expectEqual(listed.map(\.id), [second.id, first.id])
            expectAll(listed) { $0.memo == request.memo && $0.created != nil }
            for (intent, address) in [(first.id, "ada@example.org"), (stranger.id, nil)] {
                try await expectEqual(
                    server.gateway.payerAddress(ofIntent: intent, timeout: Self.timeout).get(),
                    address
                )
            }
        }
    }

    @Test func aRenewalDeletesItsCustomersAddressAndGoesOnIfThatIsRefused() async throws {
        let addresses = NIOLockedValueBox<[String?]>([])
        let router = Router()
        router.post("/v1/customers/cus_1") { request, _ -> Response in
            let address = try await StripeForm(body: request)["email"]
            addresses.withLockedValue { $0.append(address) }
            throw StripeError(status: .forbidden, code: "", message: "No.")
        }
        router.post("/v1/payment_intents") { _, _ in
            #"{"id": "pi_1", "amount": 2500, "currency": "usd", "status": "requires_confirmation"}"#
        }
        var charge = CardCharge(payment: PaymentID(8), money: Money(2_500, "USD"), source: "pm_1")
        charge.keptCard = KeptCard(method: "pm_1", customer: "cus_1")
        try await SandboxServer.serve(router) { [charge] gateway, _ in
            let response = await gateway.createIntent(charge, attempt: 1, timeout: Self.timeout)
            try expectEqual(response.get().id, "pi_1")
        }
        expectEqual(addresses.withLockedValue { $0 }, [""])
    }

    @Test func aDeclinedCardLeavesTheSessionOpenAndAGoodOnePaysOnce() async throws {
        try await SandboxServer.run { server in
            let made = try await server.gateway.createSession(Self.request(), attempt: 1, timeout: Self.timeout).get()
            expectEqual(made.status, .open)
            expectNil(made.intent)
            expectEqual(made.url, "http://sandbox.example/checkout/\(made.id)")
            expectEqual(made.payment, PaymentID(7))
            expectEqual(made.ledger, "L1")
            expectEqual(made.money, Money(2_500, "USD"))
            expectEqual(made.mode, .test)
            let page = try await server.text("/checkout/\(made.id)")
            expectContains(page, "25.00 USD")
            expectContains(page, ">Donate<")
            expectNotContains(page, "<b>")

            expectContains(
                String(buffer: try await server.post("/checkout/\(made.id)", "number=1234").body),
                "must be one of"
            )
            expectContains(String(buffer: try await server.post("/checkout/\(made.id)", Self.bad).body), "was declined")
            let declined = try await server.gateway.fetchSession(made.id, timeout: Self.timeout).get()
            expectEqual(declined.status, .open)
            expectEqual(declined.intent?.decline?.declineCode, "generic_decline")
            let intent = try require(declined.intent?.id)
            await expectEqual(
                server.gateway.cancelIntent(intent, attempt: 2, timeout: Self.timeout).error?.kind,
                .rejected
            )

            for _ in 0..<2 {
                let response = try await server.post("/checkout/\(made.id)", Self.good)
                expectEqual(response.status, .seeOther)
                expectEqual(response.headers[.location], "https://gala.example/back")
            }
            let paid = try await server.gateway.expireSession(made.id, attempt: 3, timeout: Self.timeout).get()
            expectEqual(paid.status, .complete)
            expectNil(paid.url)
            expectNil(paid.keptCard)
            expectEqual(paid.intent?.id, intent)
            expectEqual(paid.intent?.fee, 25)
            expectNil(paid.intent?.decline)
            expectEqual(paid.intent?.payment, PaymentID(7))
            expectEqual(paid.intent?.ledger, "L1")
            try await expectEqual(server.gateway.account(timeout: Self.timeout).get().balances, [Money(2_475, "USD")])
            let stored = try await server.journal.read { book, now in book.session(made.id, at: now)?.parameters }
            expectEqual(stored?.locale, "de")
            expectEqual(stored?.description, "Donation 7")
            expectEqual(stored?.customerEmail, "ada@example.org")
        }
    }

    @Test func anExpiredSessionCannotBePaid() async throws {
        try await SandboxServer.run { server in
            let made = try await server.gateway.createSession(Self.request(), attempt: 1, timeout: Self.timeout).get()
            for attempt in 2...3 as ClosedRange<UInt64> {
                try await expectEqual(
                    server.gateway.expireSession(made.id, attempt: attempt, timeout: Self.timeout).get()
                        .status,
                    .expired
                )
            }
            try await expectEqual(server.post("/checkout/\(made.id)", Self.good).status, .gone)
            let abandoned = try await server.gateway.createSession(Self.request(), attempt: 4, timeout: Self.timeout)
                .get()
            _ = try await server.journal.read { book, now in book.balance(at: now + 32 * 60_000).count }
            try await expectEqual(
                server.gateway.fetchSession(abandoned.id, timeout: Self.timeout).get().status,
                .expired
            )
            expect(try await server.transactions().all.isEmpty)
        }
    }

    @Test(arguments: [false, true]) func aSavedCardIsChargedOffSession(isSetup: Bool) async throws {
        try await SandboxServer.run { server in
            var request = Self.request()
            if isSetup {
                request.mode = .setup(reference: "gift-9", Money(0, "USD").currency)
            } else {
                request.keepsCard = true
            }
            let made = try await server.gateway.createSession(request, attempt: 1, timeout: Self.timeout).get()
            try await server.post("/checkout/\(made.id)", Self.bad)
            try await expectNil(server.gateway.fetchSession(made.id, timeout: Self.timeout).get().keptCard)
            try await server.post("/checkout/\(made.id)", Self.good)
            let done = try await server.gateway.fetchSession(made.id, timeout: Self.timeout).get()
            expectEqual(done.status, .complete)
            expectEqual(done.reference, isSetup ? "gift-9" : nil)
            let card = try require(done.keptCard)
            var charge = CardCharge(payment: PaymentID(8), money: Money(500, "USD"), source: card.method)
            charge.keptCard = card
            let next = try await server.gateway.createIntent(charge, attempt: 2, timeout: Self.timeout).get()
            let paid = await server.gateway.confirmIntent(
                next.id,
                returnURL: nil,
                isUnattended: true,
                attempt: 3,
                timeout: Self.timeout
            )
            try expectEqual(paid.get().status, .succeeded)
            try await expectEqual(server.transactions().all.count, isSetup ? 1 : 2)
        }
    }

    @Test func anAddressThatStripeRefusesDoesNotFailThePayment() async throws {
        try await SandboxServer.run { server in
            var request = Self.request()
            request.customerEmail = "\"a@b\"@example.org"
            let made = try await server.gateway.createSession(request, attempt: 1, timeout: Self.timeout).get()
            expectEqual(made.status, .open)
        }
    }

    @Test func amountLimitsAreKnownInAdvanceAndClassified() async throws {
        try await SandboxServer.run(key: "sk_live_a") { server in
            let gateway = server.gateway
            expectEqual(gateway.fault(in: Money(30, "USD"))?.detail, "must be at least 0.50 USD: cards cannot pay less")
            expectEqual(gateway.fault(in: Money(100_000_000, "USD"))?.code, "unsupported-amount")
            expectNil(gateway.fault(in: Money(30, "GBP")))
            expectNil(gateway.fault(in: Money(99_999_999, "USD")))
            await expectEqual(
                gateway.createSession(Self.request(30), attempt: 1, timeout: Self.timeout).error?.kind,
                .amountTooSmall
            )
            await expectEqual(
                gateway.createSession(Self.request(100_000_000), attempt: 2, timeout: Self.timeout).error?.kind,
                .amountTooLarge
            )
            let account = try await gateway.account(timeout: Self.timeout).get()
            expectEqual(account.mode, .live)
            expectEqual(gateway.mode, .live)
        }
    }

    @Test func sessionsAndDashboardActionsSurviveARestart() async throws {
        let directory = SandboxServer.temporaryDirectory()
        defer { try? FileManager.default.removeItem(atPath: directory) }
        try await SandboxServer.run(directory: directory) { server in
            let made = try await server.gateway.createSession(Self.request(), attempt: 1, timeout: Self.timeout).get()
            try await server.post("/checkout/\(made.id)", Self.good)
            try await server.post("/dashboard/payout", "currency=usd&amount=400")
            try await server.post("/dashboard/key", "state=expired")
        }
        try await SandboxServer.run(directory: directory) { server in
            await expectEqual(server.gateway.account(timeout: Self.timeout).error?.kind, .keyRefused)
            expect(try await server.text("/dashboard").contains("Renew the API key"))
            try await server.post("/dashboard/key", "state=valid")
            try await expectEqual(server.gateway.account(timeout: Self.timeout).get().balances, [Money(2_075, "USD")])
        }
    }
}
