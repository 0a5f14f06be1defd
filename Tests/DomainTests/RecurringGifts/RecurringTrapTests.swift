import Domain
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainHarness
@testable import DomainPayments
@testable import DomainRecurringGifts

/// Pitfalls that charge a date twice, or report an unknown outcome as a failure.
@Suite struct RecurringTrapTests {
    private let platform = RecurringFixture()
    private var model: ModelBackend { platform.model }

    /// Dates missed during months of downtime are not caught up.
    @Test(arguments: [nil, "tok_ok"])
    func afterAnOutageOnlyTheLatestDateIsCharged(card: String?) async throws {
        let event = try await platform.money.cause()
        try await platform.money.take(1_000, key: "t")
        let made = try await platform.make([(event, 10)], .weekly, from: card)
        let first = try require(try await platform.gift(made).next)
        try await platform.runJobs(after: .days(100))
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded])
        let next = try require(try await platform.gift(made).next)
        expectEqual(next.duration(since: first), .seconds(91 * RecurringFixture.day + 7 * RecurringFixture.day))
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// A node's time estimate may lag commit timestamps by seconds.
    @Test(arguments: [nil, "tok_ok"])
    func noDonationPrecedesItsDueDate(card: String?) async throws {
        let money = TestDomain()
        let slow = DegradedBackend(money.model, behindBy: .seconds(3))
        let platform = RecurringFixture(CardFixture(money, backend: slow))
        let event = try await money.cause()
        try await money.take(1_000, key: "t")
        try await platform.make([(event, 10)], .weekly, from: card)
        try await platform.runJobs(after: .days(8), steps: 8)
        let gifts = try await MoneyNode.everything {
            try await platform.cards.donations.history(of: TestDomain.donor, $0)
        }
        expectEqual(gifts.count, 2)
        for gift in gifts {
            let date = try require(gift.record.date)
            expectComparison((gift.record.made ?? gift.version.instant), >=, date)
        }
    }

    /// Loses requests or responses at each step of a charge.
    @Test(arguments: 0..<5, [SandboxClient.Behavior.requestLost, .responseLost])
    func lostMessagesChargeADateOnce(step: Int, behavior: SandboxClient.Behavior) async throws {
        let event = try await platform.money.cause()
        let made = try await platform.make([(event, 1_000)], from: "tok_ok")
        let next = try require(try await platform.gift(made).next)
        platform.cards.behaviors.set(Array(repeating: .healthy, count: step) + [behavior, behavior])
        model.advance(by: next.duration(since: platform.now()))
        try await platform.runJobs()
        try await expectComparison(platform.outcomes().last, !=, .declined)
        try await platform.runJobs(after: .seconds(60), steps: 20)
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded])
        try await expectEqual(platform.cards.raised(by: event), 2_000)
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// The gateway is away for weeks after a confirmation. One payment waits for it, and not one for each date.
    @Test func noPaymentStartsWhileAnotherIsUndecided() async throws {
        let event = try await platform.money.cause()
        let made = try await platform.make([(event, 1_000)], .weekly, from: "tok_ok")
        platform.cards.behaviors.set(
            RecurringFixture.lookups + [.healthy, .responseLost] + Array(repeating: .requestLost, count: 100_000)
        )
        try await platform.runJobs(after: .days(30), steps: 60)
        try await expectEqual(platform.outcomes(), [.succeeded, .processing])
        try await expectEqual(platform.gift(made).status, .active)
        platform.cards.behaviors.set([])
        try await platform.runJobs(after: .seconds(7_200), steps: 20)
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded, .succeeded])
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// A node that crashes while it starts a donation leaves a job for another node.
    @Test(arguments: 1...16, [nil, "tok_ok"])
    func aCrashAtAnyStepChargesADateOnce(calls: Int, card: String?) async throws {
        let event = try await platform.money.cause()
        try await platform.money.take(10_000, key: "t")
        let made = try await platform.make([(event, 1_000)], from: card)
        let next = try require(try await platform.gift(made).next)
        model.advance(by: next.duration(since: platform.now()) + .seconds(1))
        let backend = CrashingBackend(model, SeededScheduler(seed: 1, tasks: 1), 0, calls: calls)
        let doomed = RecurringFixture(
            CardFixture(platform.money, world: platform.cards.world, backend: backend),
            sleep: { _ in if backend.isDead { throw CancellationError() } }
        )
        try? await PartitionWorker([Home(of: TestDomain.donor)], doomed.workers, isTakingOver: false).drain()
        try await platform.runJobs(after: .seconds(400), steps: 80)
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded])
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// The donor changes the gift just as it is due. The later transaction finds another revision.
    @Test(arguments: [nil, "tok_ok"])
    func aReplacedTimerHasNoEffect(card: String?) async throws {
        let event = try await platform.money.cause()
        try await platform.money.take(10_000, key: "t")
        let made = try await platform.make([(event, 1_000)], from: card)
        let gift = try await platform.gift(made)
        let next = try require(gift.next)
        let chosen = next.advanced(by: .days(3))
        try await platform.change(made, .init(next: chosen))
        // Simulates a worker that still holds the old job.
        _ = try await platform.cards.services.database.transact { txn in
            if card == nil {
                try txn.schedule(Renewal<WalletPayer>(gift), at: Home(of: TestDomain.donor), due: next)
            } else {
                try txn.schedule(Renewal<CardPayer>(gift), at: Home(of: TestDomain.donor), due: next)
            }
        }
        model.advance(by: next.duration(since: platform.now()) + .seconds(60))
        try await platform.runJobs()
        try await expectEqual(platform.outcomes().count, 1)
        try await platform.runJobsEachDay(for: 3)
        try await expectEqual(platform.outcomes().count, 2)
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// The donor pauses the gift during a payment, whose result must not resume it.
    @Test func aPausedGiftStaysPausedAfterItsLastPayment() async throws {
        let event = try await platform.money.cause()
        let made = try await platform.make([(event, 1_000)], from: "tok_chargeCustomerFail")
        let next = try require(try await platform.gift(made).next)
        platform.cards.behaviors.set(RecurringFixture.lookups + [.healthy, .requestLost, .requestLost])
        model.advance(by: next.duration(since: platform.now()))
        try await platform.runJobs()
        try await expectEqual(platform.outcomes(), [.succeeded, .processing])
        try await platform.change(made, .init(isActive: false))
        try await platform.runJobsEachDay(for: 12)
        try await expectEqual(platform.outcomes(), [.succeeded, .declined])
        try await expectEqual(platform.gift(made).status, .paused)
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// After a restore, the original cluster may have charged every date that was due before the copy's effects were
    /// released.
    @Test func aCopyWhoseGatewayCannotListSkipsAndReportsDueDates() async throws {
        let first = RecurringFixture(cluster: "one")
        let event = try await first.money.cause()
        let made = try await first.make([(event, 1_000)], .weekly, from: "tok_ok")
        try await first.runJobs()
        let copy = RecurringFixture(first.cards, cluster: "two")
        try await copy.runJobsEachDay(for: 16)
        try await expectEqual(copy.outcomes().count, 1)
        let effects = Effects(first.cards.services, cluster: "two")
        _ = try await effects.set(.run, nil, ifVersion: effects.setting().version, by: nil)
        copy.cards.behaviors.set([.refusing(GatewayError(.unsupported, "No such route."))])
        try await copy.runJobs(after: .seconds(60), steps: 10)
        try await expectEqual(copy.outcomes().count, 1)
        await expectEqual(copy.cards.payments.incidents.open().map(\.name), ["renewal-skipped"])
        expect(try await copy.gift(made).next != nil)
        try await copy.runJobsEachDay(for: 7)
        try await expectEqual(copy.outcomes().count, 2)
        try await expectEqual(copy.cards.breaches(), [])
    }

    @Test func verificationFindsMissingTimersAndDuplicateCharges() async throws {
        let event = try await platform.money.cause()
        try await platform.money.take(1_000, key: "t")
        let made = try await platform.make([(event, 10)], .weekly)
        try await platform.runJobsEachDay(for: 8)
        let gift = try await platform.gift(made)
        let timer = JobIdentity(of: Renewal<WalletPayer>(gift)).key(due: gift.nextTry, at: Home(of: TestDomain.donor))
        let kept = try require(model.contents.first { $0.key == timer.bytes }?.entry.content)
        model.damage(timer.bytes, nil)
        expect(try await platform.money.breaches().contains { $0.hasPrefix("timer: recurring-gifts") })
        model.damage(timer.bytes, kept)
        try await expectEqual(platform.money.breaches(), [])
        let listed = try await platform.cards.donations.history(of: TestDomain.donor, PageRequest()).items
        var last = listed[0].record
        last.date = listed[1].record.date
        model.damage(DonationKeys.donation(last.id, of: last.donor).bytes, .bytes(last.encoded))
        expect(try await platform.money.breaches().contains { $0.contains("charged twice") })
    }

    @Test(arguments: [nil, "tok_ok"])
    func aNodeWhoseClockIsAheadChargesNoGiftEarly(card: String?) async throws {
        let money = TestDomain()
        let ahead = DegradedBackend(money.model, behindBy: .seconds(-3))
        let platform = RecurringFixture(CardFixture(money, backend: ahead))
        let event = try await money.cause()
        try await money.take(1_000, key: "t")
        let made = try await platform.make([(event, 10)], .weekly, from: card)
        let next = try require(try await platform.gift(made).next)
        money.model.advance(by: next.duration(since: money.model.estimatedNow.instant) - .seconds(2))
        try requireComparison(platform.cards.services.now, >, next)
        try await platform.runJobs()
        try await expectEqual(platform.outcomes().count, 1)
        money.model.advance(by: .seconds(3))
        try await platform.runJobs()
        try await expectEqual(platform.outcomes().count, 2)
    }

    @Test(arguments: [nil, "tok_ok"])
    func aReplayedRenewalChargesNoGiftEarly(card: String?) async throws {
        let money = TestDomain()
        let platform = RecurringFixture(CardFixture(money))
        try await money.take(1_000, key: "t")
        _ = try await platform.make([(money.cause(), 10)], .weekly, from: card)
        try await platform.runJobs()
        let jobs = Jobs(platform.cards.services, JobHandlers(platform.gifts.handlers))
        let kind = try require(jobs.kind(named: card == nil ? "recurring-gift" : "recurring-gift-by-card"))
        try await jobs.replay(require(await jobs.list(.waiting, kind: kind, PageRequest()).items.first).id)
        money.model.advance(by: .seconds(60))
        try await platform.runJobs()
        try await expectEqual(platform.outcomes().count, 1)
        money.model.advance(by: .seconds(7 * 86_400))
        try await platform.runJobs()
        try await expectEqual(platform.outcomes().count, 2)
    }
}

/// Tries to charge a saved card.
struct SandboxCharge {
    private let card: KeptCard

    init(_ card: KeptCard) { self.card = card }

    func isRefused(by book: inout SandboxBook, at moment: Int64) -> Bool {
        let command = SandboxCommand.create(
            amount: 5,
            currency: "USD",
            source: card.method,
            metadata: [:],
            customer: card.customer
        )
        if case .refused = book.perform(command, at: moment) { return true }
        return false
    }
}
