import Domain
import HTTPTypes
import Hummingbird
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

@Suite(.timeLimit(.minutes(2))) struct StripeErrorTests {
    private static let timeout = SandboxServer.timeout
    private static let responses: [(Int, String, GatewayError.Kind)] = [
        (401, #""code": "api_key_expired""#, .keyRefused), (403, #""message": "No permission""#, .keyRefused),
        (400, #""code": "testmode_charges_only""#, .keyRefused), (429, #""code": "lock_timeout""#, .rateLimited),
        (400, #""code": "livemode_mismatch""#, .wrongMode), (400, #""code": "amount_too_small""#, .amountTooSmall),
        (404, #""code": "resource_missing""#, .notFound), (400, #""code": "parameter_unknown""#, .rejected),
        (400, #""type": "idempotency_error""#, .unknown), (409, #""code": "idempotency_key_in_use""#, .unknown),
        (500, #""type": "api_error""#, .unknown),
        (402, #""type": "card_error", "code": "expired_card""#, .card(CardDecline(code: "expired_card"))),
    ]

    @Test(arguments: responses) func errorsAreClassified(status: Int, members: String, kind: GatewayError.Kind) {
        expectEqual(
            StripeFailure(status: status, body: Array("{\"error\": {\(members)}}".utf8), wasResent: false).error.kind,
            kind
        )
    }

    @Test func anErrorThatProvesNothingIsUnknown() {
        expectEqual(
            StripeFailure(status: 404, body: Array("<h1>Not found</h1>".utf8), wasResent: false).error.kind,
            .unknown
        )
        for status in [401, 429] {
            expectEqual(StripeFailure(status: status, body: [], wasResent: true).error.kind, .unknown)
        }
    }

    @Test func adviceNotToRetryIsReported() async throws {
        let body =
            #"{"error": {"type": "card_error", "decline_code": "do_not_honor", "advice_code": "do_not_try_again"}}"#
        let kind = StripeFailure(status: 402, body: Array(body.utf8), wasResent: false).error.kind
        expectEqual(kind, .card(CardDecline(declineCode: "do_not_honor", advice: "do_not_try_again")))
        try await SandboxServer.run { server in
            try await expectEqual(server.charge(Money(900, "USD"), "tok_declined").decline?.forbidsRetry, false)
            let charge = CardCharge(payment: PaymentID(8), money: Money(900, "USD"), source: "tok_do_not_try_again")
            let made = try await server.gateway.createIntent(charge, attempt: 1, timeout: Self.timeout).get()
            let response = await server.gateway.confirmIntent(
                made.id,
                returnURL: nil,
                isUnattended: true,
                attempt: 2,
                timeout: Self.timeout
            )
            try expectEqual(response.get().decline?.forbidsRetry, true)
            let error = await expectThrows(GatewayError.self) {
                try await server.charge(Money(900, "USD"), "tok_wrong_mode")
            }
            expectEqual(error?.kind, .wrongMode)
        }
    }

    @Test func refundsOfMoneyThatThePayerAlreadyHasAreRecognized() async throws {
        try await SandboxServer.run { server in
            func refund(_ id: UInt64, _ intent: String) async -> GatewayResponse<GatewayRefund> {
                let order = CardRefund(refund: RefundID(id), intent: intent, money: Money(600, "USD"))
                return await server.gateway.createRefund(order, isRepeated: true, timeout: Self.timeout)
            }
            let refunded = try await server.charge(Money(1_000, "USD")).id
            try await server.post("/dashboard/refund", "intent=\(refunded)&amount=500")
            await expectEqual(refund(1, refunded).error?.isAlreadyRepaid, true)
            try await server.post("/dashboard/refund", "intent=\(refunded)")
            await expectEqual(refund(2, refunded).error?.code, "charge_already_refunded")

            // Moving the sandbox's clock ahead freezes it, which keeps the refund pending.
            _ = try await server.journal.read { book, now in book.balance(at: now + 3_600_000).count }
            let disputed = try await server.charge(Money(1_200, "USD"), "tok_refund_late").id
            try await expectEqual(refund(3, disputed).get().status, .pending)
            try await server.post("/dashboard/dispute", "intent=\(disputed)")
            expect(try await refund(3, disputed).get().isAlreadyRepaid)
            await expectEqual(refund(4, disputed).error?.code, "charge_disputed")
        }
    }

    @Test func noRequestIsSentDuringThePauseAfterARateLimit() async throws {
        let times = NIOLockedValueBox<[ContinuousClock.Instant]>([])
        let router = Router()
        router.get("/v1/balance") { _, _ in
            times.withLockedValue { $0.append(.now) }
            return StripeView.error("invalid_request_error", "rate_limit", "Too many requests").response(
                .tooManyRequests
            )
        }
        try await SandboxServer.serve(router) { gateway, _ in
            for _ in 0..<2 { await expectEqual(gateway.account(timeout: Self.timeout).error?.kind, .rateLimited) }
        }
        let arrivals = times.withLockedValue { $0 }
        try requireComparison(arrivals.count, ==, 2)
        expectComparison(arrivals[1] - arrivals[0], >=, RequestPacer<Void>.pause)
    }
}
