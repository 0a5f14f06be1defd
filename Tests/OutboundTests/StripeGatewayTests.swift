import Domain
import FoundationEssentials
import Hummingbird
import HummingbirdTesting
import NIOCore
import PaymentSandbox
import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

/// From a payment to the sandbox's HTTP API, and back.
@Suite(.timeLimit(.minutes(2))) final class StripeGatewayTests {
    private let directory =
        "\(FileManager.default.temporaryDirectory.path)/gala-gateway-\(UInt64.random(in: 0 ... .max))"
    private static let usd = Currency("USD") ?? { preconditionFailure("the dollar is a currency") }()
    /// For requests that get a response. The sandbox's routes run on Swift's threads, which other tests may block for
    /// many seconds.
    private static let timeout = Duration.seconds(100)

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func test(_ script: @escaping @Sendable (StripeGateway, GatewayJournal) async throws -> Void) async throws {
        let journal = try GatewayJournal(directory: directory)
        let callbacks = GatewayCallbacks(journal, to: [], secret: "whsec_x", site: "http://127.0.0.1:1")
        let router = Router()
        GatewayRoutes(journal: journal, callbacks: callbacks, apiKey: "sk_test_a+b/=", site: "http://127.0.0.1:1")
            .add(to: router)
        let application = Application(router: router, configuration: .init(address: .hostname("127.0.0.1", port: 0)))
        try await application.test(.live) { client in
            let gateway = StripeGateway(url: "http://127.0.0.1:\(client.port ?? 0)", apiKey: "sk_test_a+b/=")
            try await script(gateway, journal)
            await gateway.shutDown()
        }
        await journal.shutDown()
    }

    private static func charge(_ source: String, payment: UInt64 = 7) -> CardCharge {
        CardCharge(payment: PaymentID(payment), money: Money(1_000, usd), source: source)
    }

    @Test func aChargeIsCreatedAndConfirmedAndReportsItsFee() async throws {
        try await test { gateway, journal in
            let timeout = Self.timeout
            guard
                case .done(let made) = await GatewayResult(
                    gateway.createIntent(Self.charge("tok_ok"), attempt: 1, timeout: timeout)
                )
            else {
                Issue.record("no charge")
                return
            }
            expectEqual(made.status, .requiresConfirmation)
            expectEqual(made.payment, PaymentID(7))
            expectEqual(made.money?.amount, 1_000)
            for attempt in 2...3 as ClosedRange<UInt64> {
                let response = await GatewayResult(
                    gateway.confirmIntent(
                        made.id,
                        returnURL: nil,
                        isUnattended: false,
                        attempt: attempt,
                        timeout: timeout
                    )
                )
                if attempt == 2 {
                    guard case .done(let paid) = response else {
                        Issue.record("not paid: \(response)")
                        return
                    }
                    expectEqual(paid.status, .succeeded)
                    expectEqual(paid.fee, 10)
                } else if case .refused = response {
                } else {
                    Issue.record("confirmed twice: \(response)")
                }
            }
            guard case .refused = await GatewayResult(gateway.cancelIntent(made.id, attempt: 4, timeout: timeout))
            else {
                Issue.record("a paid charge was cancelled")
                return
            }
            let order = CardRefund(refund: RefundID(9), intent: made.id, money: Money(400, Self.usd))
            var expected = GatewayRefund(refund: RefundID(9), status: .succeeded)
            expected.intent = made.id
            expected.money = order.money
            for isRepeated in [false, false, true] {
                let response = await GatewayResult(
                    gateway.createRefund(order, isRepeated: isRepeated, timeout: timeout)
                )
                expected.id = try await journal.read { book, now in book.refunds(of: made.id, at: now).last?.id }
                expectEqual(response, .done(expected))
            }
            let balance = try await journal.read { book, now in book.balance(at: now).map(\.amount) }
            expectEqual(balance, [590])
        }
        // The state survives a restart.
        try await test { gateway, journal in
            let balance = try await journal.read { book, now in book.balance(at: now).map(\.amount) }
            expectEqual(balance, [590])
        }
    }

    @Test func anUnreadableJournalIsNotLeftLocked() throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try Data("{\n".utf8).write(to: URL(filePath: directory + "/journal"))
        for _ in 0..<2 {
            let failure = expectThrows(StartFailure.self) { try GatewayJournal(directory: directory) }
            expectEqual(failure?.description.contains("is damaged"), true)
        }
    }

    @Test func rejectionsAndTimeoutsAreDistinguished() async throws {
        try await test { gateway, journal in
            let timeout = Self.timeout
            guard
                case .refused = await GatewayResult(
                    gateway.createIntent(Self.charge("tok_none"), attempt: 1, timeout: timeout)
                ),
                case .done(let declined) = await GatewayResult(
                    gateway.createIntent(
                        Self.charge("tok_declined"),
                        attempt: 2,
                        timeout: timeout
                    )
                ),
                case .done(let silent) = await GatewayResult(
                    gateway.createIntent(
                        Self.charge("tok_timeout"),
                        attempt: 3,
                        timeout: timeout
                    )
                )
            else {
                Issue.record("unexpected response from the sandbox")
                return
            }
            let response = await GatewayResult(
                gateway.confirmIntent(declined.id, returnURL: nil, isUnattended: false, attempt: 4, timeout: timeout)
            )
            guard case .done(let intent) = response else {
                Issue.record("a declined card comes to \(response)")
                return
            }
            expectEqual(intent.status, .requiresPaymentMethod)
            expectEqual(intent.reason, "Your card was declined.")
            // The call may time out before the sandbox handles it. It is then retried as the same request.
            repeat {
                let nothing = await GatewayResult(
                    gateway.confirmIntent(
                        silent.id,
                        returnURL: nil,
                        isUnattended: false,
                        attempt: 5,
                        timeout: .milliseconds(300)
                    )
                )
                guard case .unknown = nothing else {
                    Issue.record("silence comes to \(nothing)")
                    return
                }
            } while try await journal.read { book, now in book.intent(silent.id, at: now)?.status } != .succeeded
            guard case .done(let paid) = await GatewayResult(gateway.fetchIntent(silent.id, timeout: timeout)) else {
                Issue.record("it cannot be read")
                return
            }
            expectEqual(paid.status, .succeeded)
            guard case .refused = await GatewayResult(gateway.fetchIntent("pi_unknown", timeout: timeout)),
                case .refused = await GatewayResult(gateway.fetchIntent("../balance", timeout: timeout))
            else {
                Issue.record("something was found")
                return
            }
            let stranger = StripeGateway(url: "http://127.0.0.1:9", apiKey: "sk_x")
            guard case .unknown = await GatewayResult(stranger.fetchIntent("pi_1", timeout: .seconds(1))) else {
                Issue.record("expected an unknown outcome")
                return
            }
            await stranger.shutDown()
        }
    }

    /// A card is saved with the first payment, charged off-session, and detached.
    @Test func aCardIsSavedChargedAgainAndDetached() async throws {
        try await test { gateway, journal in
            let timeout = Self.timeout
            var first = Self.charge("tok_ok")
            first.keepsCard = true
            guard case .done(let made) = await GatewayResult(gateway.createIntent(first, attempt: 1, timeout: timeout)),
                let card = made.keptCard,
                case .done = await GatewayResult(
                    gateway.confirmIntent(made.id, returnURL: nil, isUnattended: false, attempt: 2, timeout: timeout)
                )
            else {
                Issue.record("the card was not kept")
                return
            }
            expectPrefix(card.customer, "cus_")
            expectPrefix(card.method, "pm_")
            var again = Self.charge(card.method, payment: 8)
            again.keptCard = card
            guard case .done(let next) = await GatewayResult(gateway.createIntent(again, attempt: 3, timeout: timeout)),
                case .done(let paid) = await GatewayResult(
                    gateway.confirmIntent(
                        next.id,
                        returnURL: nil,
                        isUnattended: true,
                        attempt: 4,
                        timeout: timeout
                    )
                )
            else {
                Issue.record("the card was not charged")
                return
            }
            expectEqual(paid.status, .succeeded)
            expectEqual(paid.keptCard, card)
            await expectEqual(GatewayResult(gateway.detachCard(card, timeout: timeout)), .done(card))
            guard case .refused = await GatewayResult(gateway.detachCard(card, timeout: timeout)),
                case .refused = await GatewayResult(gateway.createIntent(again, attempt: 5, timeout: timeout))
            else {
                Issue.record("the card is still there")
                return
            }
            let balance = try await journal.read { book, now in book.balance(at: now).map(\.amount) }
            expectEqual(balance, [1_980])
        }
    }

    @Test(arguments: [
        ("USD", 1_250, 1_250), ("JPY", 1_250, 1_250), ("ISK", 5, 500), ("UGX", 7, 700), ("MGA", 1_200, 12),
        ("KWD", 1_250, 1_250),
    ])
    func amountsAreWrittenAsStripeDoes(code: String, ours: Int64, theirs: Int64) throws {
        let money = Money(ours, try require(Currency(code)))
        expectNil(StripeAmount.fault(in: money))
        expectEqual(StripeAmount.number(of: money), theirs)
        expectEqual(StripeAmount.money(theirs, code.lowercased()), money)
        // Chargebacks are negative.
        expectEqual(StripeAmount.money(-theirs, code.lowercased()), Money(-ours, money.currency))
    }

    @Test(arguments: [("KWD", 1_251), ("MGA", 1_250)])
    func amountsThatCardsCannotPayAreValidationErrors(code: String, amount: Int64) throws {
        expectEqual(StripeAmount.fault(in: Money(amount, try require(Currency(code))))?.code, "unsupported-amount")
    }

    /// A partial refund can be an amount that Stripe cannot represent. Rounding it would disagree with the ledger.
    @Test func aRefundIsNeverRounded() async throws {
        let ariary = try require(Currency("MGA"))
        try await test { gateway, _ in
            let timeout = Self.timeout
            let charge = CardCharge(payment: PaymentID(7), money: Money(10_000, ariary), source: "tok_ok")
            guard
                case .done(let made) = await GatewayResult(gateway.createIntent(charge, attempt: 1, timeout: timeout)),
                case .done = await GatewayResult(
                    gateway.confirmIntent(made.id, returnURL: nil, isUnattended: false, attempt: 2, timeout: timeout)
                )
            else {
                Issue.record("not paid")
                return
            }
            let order = CardRefund(refund: RefundID(9), intent: made.id, money: Money(1_250, ariary))
            guard case .refused = await GatewayResult(gateway.createRefund(order, isRepeated: false, timeout: timeout))
            else {
                Issue.record("refunded")
                return
            }
        }
    }

    @Test func currenciesCanBeLimited() async throws {
        let gateway = StripeGateway(url: "http://127.0.0.1:9", apiKey: "a", currencies: [Self.usd])
        expectNil(gateway.fault(in: Money(5, Self.usd)))
        expectEqual(gateway.fault(in: Money(5, try require(Currency("EUR"))))?.code, "unsupported-currency")
        await gateway.shutDown()
    }
}
