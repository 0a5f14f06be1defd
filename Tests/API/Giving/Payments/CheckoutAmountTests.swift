import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainCore
@testable import DomainPayments

@Suite struct CheckoutAmountTests {
    @Test(arguments: [(499, "USD"), (500, "EUR")] as [(Int64, String)])
    func aSessionPaidWithOtherMoneySettlesNothing(amount: Int64, currency: String) async throws {
        try await CheckoutScene.run { scene in
            let made = try await scene.give(500)
            let payments = scene.server.platform.payments
            let payer = try require(UserID(scene.payer.id))
            var payment = try require(try await payments.history(of: payer, PageRequest()).items.first).record
            let money = Money(amount, try require(Currency(currency)))
            let request = CheckoutRequest(
                .payment(payment.id, money, item: "Other"),
                successURL: "https://example.org/"
            )
            let other = try await payments.createSession(request, for: payer, timeout: .seconds(5)).get()
            payment.checkout?.session = other.id
            _ = try await payments.services.database.transact { [payment] txn in
                txn.put(payment.encoded, at: PaymentKeys.payment(payment.id, of: payer).bytes)
            }
            expect(scene.world.pay(session: other.id))
            try await payments.heard(ofSession: other.id, payment: payment.id)
            try await expectEqual(scene.follow(made)["status"].string, "processing")
            await expectEqual(payments.incidents.open().map(\.name), ["amount-mismatch"])
        }
    }
}
