import Domain
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainHarness

/// Card payments under every gateway behavior.
@Suite struct CardPaymentTests {
    private let platform = CardFixture()

    @Test func aGiftFromACardReachesItsCausesAndTheirOrganizers() async throws {
        let a = try await platform.money.cause()
        let b = try await platform.money.cause()
        let given = try await platform.give([(a, 300), (b, 200)], key: "g")
        expectEqual(given.status, 201)
        expect(!given.isReplay)
        try await expectEqual(platform.raised(by: a), 300)
        try await expectEqual(platform.raised(by: b), 200)
        let history = try await platform.money.causes.history(of: a, for: TestDomain.organizer, PageRequest())
        let posting = try require(history.page.items.first)
        expectEqual(posting.donor(for: history.viewer), TestDomain.donor)
        expectEqual(posting.message(for: .organizer), "Good luck")
        expect(try await platform.give([(a, 300), (b, 200)], key: "g").isReplay)
        try await expectEqual(platform.breaches(), [])
    }

    /// Each sandbox card's immediate status, and its final status after some seconds without polling.
    @Test(arguments: [
        ("tok_ok", 201, Donation.Status.succeeded), ("tok_late", 202, .succeeded),
        ("tok_late_declined", 202, .declined),
        ("tok_timeout", 202, .succeeded), ("tok_twice", 202, .succeeded), ("tok_early", 201, .succeeded),
        ("tok_reordered", 201, .succeeded), ("tok_refund_late", 201, .succeeded), ("pm_card_visa", 201, .succeeded),
    ])
    func everyCardReachesAFinalStatusWithoutPolling(source: String, first: Int, end: Donation.Status) async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 500)], from: source, key: "g")
        expectEqual(given.status, first)
        try await platform.runJobsEachSecond(for: 12)
        let listed = try await platform.donations.history(of: TestDomain.donor, PageRequest()).items
        expectEqual(listed.map(\.record.status), [end])
        try await expectEqual(platform.raised(by: cause), end == .succeeded ? 500 : 0)
        let again = try await platform.give([(cause, 500)], from: source, key: "g")
        expect(again.isReplay)
        expectEqual(again.conclusion, given.conclusion)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aDeclinedCardGivesNothingAndLeavesNothingHeld() async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give([(cause, 500)], from: "tok_declined", key: "g")
        expectEqual(given.refusal, "payment-declined")
        expect(try await platform.give([(cause, 500)], from: "tok_declined", key: "g").isReplay)
        try await expectEqual(
            platform.give([(cause, 500)], from: "tok_unheard_of", key: "h").refusal,
            "payment-declined"
        )
        let report = try await Verification(platform.services.database).run()
        expect(report.holds)
        expectEqual(report.counts.holds, 0)
        expectEqual(report.counts.payments, 2)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func topUpsUseTheSamePaymentFlow() async throws {
        try await expectEqual(platform.take(500, key: "a").status, 201)
        let late = try await platform.take(300, from: "tok_timeout", key: "b")
        expectEqual(late.status, 202)
        try await expectEqual(platform.take(300, from: "tok_declined", key: "c").refusal, "payment-declined")
        try await platform.runJobsEachSecond(for: 10)
        try await expectEqual(platform.money.available(), 800)
        try await expectEqual(
            platform.topUps.look(at: TransferID(late.ids[0]), of: TestDomain.donor).status,
            .succeeded
        )
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [true, false])
    func bankAuthenticationReturnsAnActionURL(agrees: Bool) async throws {
        let cause = try await platform.money.cause()
        // The redirect needs a return URL.
        let blind = try await platform.give([(cause, 500)], from: "tok_action", key: "a")
        expectEqual(blind.refusal, "payment-declined")
        let given = try await platform.give(
            [(cause, 500)],
            from: "tok_action",
            returnURL: "https://a.example",
            key: "b"
        )
        expectEqual(given.status, 202)
        let id = DonationID(given.ids[0])
        let seen = try await platform.donations.donation(id, for: TestDomain.donor, isPrivileged: false).record
        let intent = try require(seen.nextAction?.split(separator: "/").last).description
        let now = Int64(platform.model.estimatedNow.milliseconds)
        _ = platform.world.with { $0.perform(.act(intent: intent, isWilling: agrees), at: now) }
        try await expectEqual(platform.status(of: id.rawValue), agrees ? .succeeded : .declined)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func anExpiredAuthenticationChargesNothing() async throws {
        let cause = try await platform.money.cause()
        let given = try await platform.give(
            [(cause, 500)],
            from: "tok_action",
            returnURL: "https://a.example",
            key: "b"
        )
        try await platform.runJobsEachSecond(for: 20)
        try await expectEqual(platform.status(of: given.ids[0]), .processing)
        platform.model.advance(by: .seconds(1_800))
        try await platform.runJobsEachSecond(for: 40)
        try await expectEqual(platform.status(of: given.ids[0]), .declined)
        try await expectEqual(platform.breaches(), [])
    }

    /// Loses requests or responses at each step of a charge.
    @Test(arguments: 0..<4, [SandboxClient.Behavior.requestLost, .responseLost])
    func lostMessagesChargeOnce(step: Int, behavior: SandboxClient.Behavior) async throws {
        let cause = try await platform.money.cause()
        let healthy = Array(repeating: SandboxClient.Behavior.healthy, count: step)
        platform.behaviors.set(healthy + [behavior, behavior])
        let given = try await platform.give([(cause, 1_000)], key: "g")
        expectEqual(given.status, step < 2 ? 202 : 201)
        try await platform.runJobsEachSecond(for: 20)
        try await expectEqual(platform.raised(by: cause), 1_000)
        let now = Int64(platform.model.estimatedNow.milliseconds)
        expectEqual(platform.world.with { $0.balance(at: now) }.map(\.amount), [990])
        try await expectEqual(platform.breaches(), [])
    }

    /// A node that crashes during a charge leaves a job for another node.
    @Test(arguments: 1...12)
    func anotherNodeFinishesAChargeAfterACrashAtAnyStep(calls: Int) async throws {
        let cause = try await platform.money.cause()
        let backend = CrashingBackend(platform.model, SeededScheduler(seed: 1, tasks: 1), 0, calls: calls)
        let doomed = CardFixture(platform.money, world: platform.world, backend: backend)
        _ = try? await doomed.give([(cause, 1_000)], key: "g")
        try await platform.runJobsEachSecond(for: 40)
        let begun = try await platform.donations.history(of: TestDomain.donor, PageRequest()).items
        expectAll(begun) { $0.record.status == .succeeded }
        try await expectEqual(platform.raised(by: cause), Int64(begun.count) * 1_000)
        try await expectEqual(platform.breaches(), [])
        // A retry returns the same donation.
        try await expectEqual(platform.give([(cause, 1_000)], key: "g").status, 201)
        try await expectEqual(platform.raised(by: cause), 1_000)
    }

    @Test func invalidCardDonationsAreRefused() async throws {
        let cause = try await platform.money.cause()
        await expectThrows(DomainError.self) {
            try await platform.give([(cause, Money.greatestAmount), (EventID(5), 1)], key: "a")
        }
        await expectThrows(DomainError.self) { try await platform.give([(EventID(5), 1)], key: "a") }
        let bare = Donations(platform.services)
        let gift = Gift(
            donor: TestDomain.donor,
            allocations: [.init(event: cause, amount: 5)],
            currency: TestDomain.usd
        )
        await expectThrows(DomainError.self) {
            try await bare.give(gift, from: "tok_ok", once: TestDomain.key("a")) { _ in
                RecordedResponse(status: 201, content: [])
            }
        }
        try await expectEqual(Verification(platform.services.database).run().counts.payments, 0)
    }
}
