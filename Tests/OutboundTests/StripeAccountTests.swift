import Domain
import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOConcurrencyHelpers
import NIOCore
import PaymentSandbox
import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

/// The client against the sandbox's account: its permissions, standing, funds, methods and webhook endpoints.
@Suite(.timeLimit(.minutes(2))) struct StripeAccountTests {
    private static let timeout = SandboxServer.timeout

    @Test func theProbeFindsEachMissingPermissionAndLeavesNothingOpen() async throws {
        try await SandboxServer.run(managedPayments: .on) { server in
            try await expectEqual(server.gateway.probe(timeout: Self.timeout).get().problems, [])
            for permission in GatewayPermission.allCases {
                try await server.post("/dashboard/permissions", "denied=\(permission.rawValue)")
                let probe = try await server.gateway.probe(timeout: Self.timeout).get()
                expectEqual(probe.missing, [permission])
                expectEqual(probe.problems.count, 1)
            }
            let sessions = try await server.journal.read { book, now in book.allSessions(at: now) }
            expectEqual(Set(sessions.map(\.status)), [.expired])
            expectAll(sessions) { $0.parameters.metadata.isEmpty }
        }
    }

    @Test func theProbeReportsARestrictedKeyThatMayNotOpenACheckout() async throws {
        try await SandboxServer.run(key: "rk_live_a") { server in
            try await server.post("/dashboard/permissions", "denied=new-sessions")
            let probe = try await server.gateway.probe(timeout: Self.timeout).get()
            expectEqual(probe.missing, [])
            expectEqual(probe.problems.count, 1)
            expectEqual(probe.problems.first?.contains("may not open a checkout page: HTTP 403"), true)
        }
    }

    @Test(arguments: ["card", "paypal", "ideal"]) func aPaidSessionNamesItsMethod(method: String) async throws {
        try await SandboxServer.run(methods: [.card, .paypal, .ideal]) { server in
            let mode = CheckoutRequest.Mode.payment(PaymentID(7), Money(900, "EUR"), item: "Gift")
            let request = CheckoutRequest(mode, successURL: "https://gala.example/")
            let id = try await server.gateway.createSession(request, attempt: 1, timeout: Self.timeout).get().id
            try await server.post("/checkout/\(id)", "number=4242424242424242&method=\(method)")
            let intent = try await server.gateway.fetchSession(id, timeout: Self.timeout).get().intent
            expectEqual(intent?.status, .succeeded)
            expectEqual(intent?.method?.name, method == "card" ? nil : method)
        }
    }

    @Test func theProbeFindsAPausedAccountAndAnExpiredKey() async throws {
        try await SandboxServer.run { server in
            try await server.post("/dashboard/account", "state=paused")
            try await expectEqual(
                server.gateway.probe(timeout: Self.timeout).get().checkoutRefusal?.contains("charges"),
                true
            )
            let error = await expectThrows(GatewayError.self) { try await server.charge(Money(900, "USD")) }
            expectEqual(error?.kind, .accountRefused)
            try await server.post("/dashboard/key", "state=expired")
            await expectEqual(server.gateway.probe(timeout: Self.timeout).error?.kind, .keyRefused)
        }
    }

    @Test func aSessionOffersTheMethodsThatCanPayIt() async throws {
        try await SandboxServer.run(methods: [.card, .paypal, .ideal]) { server in
            func offered(_ code: String, keepsCard: Bool = false, isRefused: Bool = false) async throws -> [String]? {
                let mode = CheckoutRequest.Mode.payment(PaymentID(7), Money(900, code), item: "Gift")
                var request = CheckoutRequest(mode, successURL: "https://gala.example/")
                request.keepsCard = keepsCard
                request.statementName = "A well"
                let attempt = UInt64.random(in: 0 ... .max)
                let made = try await server.gateway.createSession(request, attempt: attempt, timeout: Self.timeout)
                    .get()
                let stored = try await server.journal.read { book, now in book.session(made.id, at: now)?.parameters }
                expectEqual(made.methodsRefusal != nil, isRefused)
                expectEqual(stored?.statementSuffix, "A WELL")
                return stored?.methods
            }
            try await expectEqual(offered("EUR"), ["card", "paypal", "ideal"])
            try await expectEqual(offered("USD"), ["card", "paypal"])
            try await expectEqual(offered("EUR", keepsCard: true), ["card"])
            try await server.post("/dashboard/methods", "inactive=ideal")
            try await expectEqual(offered("EUR", isRefused: true), ["card"])
        }
    }

    @Test(
        arguments: [
            ("Zoë’s <well>*", "ZOES WELL"), ("Childrens hospital", "CHILDRENS"), ("2027", nil), ("井戸", nil),
        ] as [(String, String?)]
    )
    func aStatementSuffixFollowsStripesRules(name: String, suffix: String?) {
        expectEqual(StatementSuffix.text(for: name), suffix)
    }

    @Test func anUnfundedRefundIsRepeatedOnceAndADisputeHasADeadline() async throws {
        try await SandboxServer.run { server in
            let intent = try await server.charge(Money(1_000, "USD")).id
            func refund() async throws -> GatewayRefund {
                var order = CardRefund(refund: RefundID(1), intent: intent, money: Money(100, "USD"))
                order.repeatsUnfunded = true
                return try await server.gateway.createRefund(order, isRepeated: true, timeout: Self.timeout).get()
            }
            try await server.post("/dashboard/funds", "state=empty")
            expect(try await refund().awaitsFunds)
            try await server.post("/dashboard/expire-refunds", "")
            try await server.post("/dashboard/top-up", "currency=usd&amount=500")
            for _ in 0..<2 { try await expectEqual(refund().status, .succeeded) }
            let all = try await server.gateway.refunds(ofIntent: intent, timeout: Self.timeout).get()
            expectEqual(all.map(\.isUnfunded), [true, false])
            try await server.post("/dashboard/dispute", "intent=\(intent)")
            expect(
                try await server.gateway.disputes(ofIntent: intent, timeout: Self.timeout).get().first?.respondBy != nil
            )
        }
    }

    /// The contract test checks that file against Stripe's types.
    @Test func webhookRequestsAreThoseOfTheContractTest() async throws {
        let lines = NIOLockedValueBox("")
        let router = Router()
        for method in [HTTPRequest.Method.get, .post, .delete] {
            router.on("/v1/**", method: method) { request, _ in
                let body = String(buffer: try await request.body.collect(upTo: 10_000))
                lines.withLockedValue { $0 += "\(method) \(request.uri)\(body.isEmpty ? "" : " ")\(body)\n" }
                return HTTPResponse.Status.notFound
            }
        }
        try await SandboxServer.serve(router) { gateway, _ in
            _ = await gateway.createWebhookEndpoint(url: "URL", timeout: Self.timeout)
            _ = await gateway.webhookEndpoints(timeout: Self.timeout)
            _ = await gateway.updateWebhookEndpoint("ID", url: "URL", timeout: Self.timeout)
            _ = await gateway.deleteWebhookEndpoint("ID", timeout: Self.timeout)
        }
        let tests = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        let file = try Data(contentsOf: tests.appending(path: "EndToEnd/Stripe/webhook-requests.txt"))
        expectEqual(lines.withLockedValue { $0 }, String(decoding: file, as: UTF8.self))
    }

    @Test func anEndpointRevealsItsSecretOnlyWhenItIsCreated() async throws {
        try await SandboxServer.run { server in
            let gateway = server.gateway
            let timeout = Self.timeout
            await expectEqual(
                gateway.createWebhookEndpoint(url: "nowhere", timeout: timeout).error?.code,
                "url_invalid"
            )
            let made = try await gateway.createWebhookEndpoint(url: "https://a.example/", timeout: timeout).get()
            expectEqual(made.secret?.hasPrefix("whsec_"), true)
            expectEqual(made.events, StripeWebhookEndpoint.events)
            _ = try await server.journal.perform(.updateEndpoint(made.id, url: nil, events: ["*"], isEnabled: false))
            let moved = try await gateway.updateWebhookEndpoint(made.id, url: "https://b.example/", timeout: timeout)
                .get()
            expect(moved.isEnabled)
            expectEqual(moved.events, made.events)
            expectNil(moved.secret)
            try await expectEqual(gateway.webhookEndpoints(timeout: timeout).get().map(\.url), ["https://b.example/"])
            try await gateway.deleteWebhookEndpoint(made.id, timeout: timeout).get()
            expect(try await gateway.webhookEndpoints(timeout: timeout).get().isEmpty)
        }
    }

    @Test(
        arguments: [
            ([503, 503, 503], nil, .unknown), ([500], "false", .unknown), ([400], nil, .rejected),
            ([429, 429, 429], "true", .rateLimited), ([409, 400], nil, .rejected), ([502, 401], nil, .unknown),
        ] as [([Int], String?, GatewayError.Kind)]
    )
    func requestsAreRepeatedAsByStripesLibraries(statuses: [Int], advice: String?, kind: GatewayError.Kind) async throws
    {
        let keys = NIOLockedValueBox<[String?]>([])
        let key = try require(HTTPField.Name("Idempotency-Key"))
        let shouldRetry = try require(HTTPField.Name("Stripe-Should-Retry"))
        let router = Router()
        router.post("/v1/payment_intents/pi_1/cancel") { request, _ in
            let count = keys.withLockedValue { keys in
                keys.append(request.headers[key])
                return keys.count
            }
            let status = statuses[min(count, statuses.count) - 1]
            var response = StripeView.error("api_error", "", "No.").response(.init(code: status))
            response.headers[shouldRetry] = advice
            return response
        }
        try await SandboxServer.serve(router) { gateway, _ in
            await expectEqual(gateway.cancelIntent("pi_1", attempt: 1, timeout: Self.timeout).error?.kind, kind)
        }
        expectEqual(keys.withLockedValue { $0 }, statuses.map { _ in "gala-pi_1-1" })
    }
}
