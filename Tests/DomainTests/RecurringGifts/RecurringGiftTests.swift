import Domain
import DomainHarness
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainEvents
@testable import DomainPayments
@testable import DomainRecurringGifts

@Suite struct RecurringGiftTests {
    private let platform = RecurringFixture()

    private func cause() async throws -> EventID { try await platform.money.cause() }

    // MARK: Creation

    @Test func aWalletIsChargedImmediatelyAndThenMonthly() async throws {
        let a = try await cause()
        let b = try await cause()
        try await platform.money.take(1_000, key: "t")
        let made = try await platform.make([(a, 60), (b, 40)])
        expectEqual(made.status, 201)
        expect(try await platform.make([(a, 60), (b, 40)]).isReplay)
        try await expectEqual(platform.cards.raised(by: a), 60)
        let next = try require(try await platform.gift(made).next)
        expectPrefix(next.description, "2025-07-15T15:06:4")
        // Nothing is charged before the date, and everything within seconds after it.
        model.advance(by: next.duration(since: platform.now()) - .seconds(5))
        try await platform.runJobs()
        try await expectEqual(platform.outcomes().count, 1)
        try await platform.runJobs(after: .seconds(10))
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded])
        try await expectEqual(platform.cards.raised(by: b), 80)
        try await platform.runJobsEachDay(for: 62)
        try await expectEqual(platform.outcomes().count, 4)
        try await expectEqual(platform.money.available(), 600)
        try await expectEqual(platform.cards.breaches(), [])
    }

    private var model: ModelBackend { platform.model }

    @Test func aSavedCardIsChargedOffSession() async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 1_000)], from: "tok_ok")
        expectEqual(made.status, 201)
        try await platform.runJobsEachDay(for: 62)
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded, .succeeded])
        try await expectEqual(platform.cards.raised(by: event), 3_000)
        let payments = try await platform.cards.payments.history(of: TestDomain.donor, PageRequest()).items
        expectEqual(payments.map(\.record.isUnattended), [true, true, false])
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test func aCardGiftToManyCausesIsSettledAndOnlyThenListed() async throws {
        let database = platform.services.database
        try await Backfills(database, capabilities: Capabilities.all).complete()
        var causes: [EventID] = []
        for _ in 0..<92 { causes.append(try await cause()) }
        let always = Instant(milliseconds: 0)...Instant.latest
        let made = try await platform.make(causes.map { ($0, 10) }, from: "tok_late")
        expectEqual(made.status, 202)
        try await expectEqual(database.snapshot().recurringGiftIDs(to: causes[0], madeIn: always), [])

        try await platform.runJobs(after: .seconds(30), steps: 10)
        let gift = try await platform.gift(made)
        expectEqual(gift.status, .active)
        try await expectEqual(database.snapshot().recurringGiftIDs(to: causes[0], madeIn: always), [gift.id])
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// Every card that succeeds once can be charged again.
    @Test(arguments: [
        "tok_late", "tok_timeout", "tok_twice", "tok_early", "tok_reordered", "tok_refund_late", "pm_card_visa",
    ])
    func eachDateIsChargedOnceUnderEveryGatewayBehavior(card: String) async throws {
        let event = try await cause()
        try await platform.make([(event, 500)], .weekly, from: card)
        try await platform.runJobs(after: .seconds(30), steps: 10)
        try await platform.runJobsEachDay(for: 14)
        try await platform.runJobs(after: .seconds(30), steps: 10)
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded, .succeeded])
        try await expectEqual(platform.cards.raised(by: event), 1_500)
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test func aRefusedFirstPaymentCreatesNothing() async throws {
        let event = try await cause()
        try await expectEqual(platform.make([(event, 500)], from: "tok_declined", key: "a").refusal, "payment-declined")
        try await expectEqual(platform.make([(event, 500)], key: "b").refusal, "insufficient-funds")
        try await platform.money.bring(event, to: .closed)
        try await expectEqual(platform.make([(event, 500)], from: "tok_ok", key: "c").refusal, "event-closed")
        expect(try await platform.gifts.list(of: TestDomain.donor, PageRequest()).items.isEmpty)
        try await platform.runJobsEachDay(for: 32)
        try await expectEqual(platform.outcomes(), [.declined])
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test(arguments: [("tok_late", RecurringGift.Status.active), ("tok_late_declined", .declined)])
    func anUndecidedFirstPaymentSetsTheStatusLater(card: String, end: RecurringGift.Status) async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 500)], from: card)
        expectEqual(made.status, 202)
        try await expectEqual(platform.gift(made).status, .processing)
        await expectThrows(DomainError.self) { try await platform.change(made, .init(isActive: false)) }
        try await expectEqual(platform.money.breaches(), [])
        try await platform.runJobs(after: .seconds(10), steps: 5)
        try await expectEqual(platform.gift(made).status, end)
        try await expectEqual(
            platform.gifts.list(of: TestDomain.donor, PageRequest()).items.count,
            end == .active ? 1 : 0
        )
        try await platform.runJobsEachDay(for: 31)
        try await platform.runJobs(after: .seconds(10), steps: 5)
        try await expectEqual(platform.outcomes().count, end == .active ? 2 : 1)
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test func onlyTheFirstPaymentNeedsBankAuthentication() async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 500)], from: "tok_action", returnURL: "https://a.example")
        expectEqual(made.status, 202)
        let id = DonationID(made.ids[1])
        let seen = try await platform.cards.donations.donation(id, for: TestDomain.donor, isPrivileged: false).record
        let intent = try require(seen.nextAction?.split(separator: "/").last).description
        let now = Int64(model.estimatedNow.milliseconds)
        _ = platform.cards.world.with { $0.perform(.act(intent: intent, isWilling: true), at: now) }
        try await expectEqual(platform.gift(made).status, .active)
        try await platform.runJobsEachDay(for: 31)
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded])
    }

    // MARK: Failures

    @Test func aDeclinedCardIsRetriedAndThenPaused() async throws {
        try await platform.createDonor()
        let event = try await cause()
        let made = try await platform.make([(event, 500)], from: "tok_chargeCustomerFail")
        let date = try require(try await platform.gift(made).next)
        model.advance(by: date.duration(since: platform.now()))
        var tries: [Int] = []
        for hour in 0...(9 * 24) {
            let before = try await platform.outcomes().count
            try await platform.runJobs()
            if try await platform.outcomes().count > before { tries.append(hour) }
            model.advance(by: .seconds(3_600))
        }
        // The clock advances slightly with each call, which moves each retry into the next hour.
        expectEqual(tries.count, 4, "\(tries)")
        expectAll(zip(tries, [0, 24, 72, 168]), "\(tries)") { (0...3).contains($0 - $1) }
        let gift = try await platform.gift(made)
        expectEqual(gift.status, .paused)
        expectEqual(gift.pauseReason, .notPaid)
        expectNil(gift.next)
        let failed = ["recurring-gift-failed", "recurring-gift-failed", "recurring-gift-failed"]
        try await expectEqual(platform.notices(), failed + ["recurring-gift-paused"])
        try await expectEqual(platform.cards.raised(by: event), 500)
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test func aRefilledWalletPaysTheMissedDate() async throws {
        let event = try await cause()
        try await platform.money.take(150, key: "t")
        let made = try await platform.make([(event, 100)])
        try await platform.runJobsEachDay(for: 31)
        try await expectEqual(platform.outcomes().count, 1)
        try await expectComparison(platform.gift(made).failures, >, 0)
        try await platform.money.take(1_000, key: "u")
        try await platform.runJobsEachDay(for: 3)
        try await expectEqual(platform.outcomes().count, 2)
        let gift = try await platform.gift(made)
        expectEqual(gift.failures, 0)
        expectEqual(gift.next?.description.hasPrefix("2025-08-15"), true)
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// The third retry would fall on the next date, which is charged instead.
    @Test func aWeeklyGiftIsRetriedUntilItsNextDate() async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 500)], .weekly, from: "tok_chargeCustomerFail")
        try await platform.runJobsEachDay(for: 20)
        try await expectEqual(platform.outcomes().count, 5)
        try await expectEqual(platform.gift(made).status, .paused)
        try await expectEqual(platform.cards.breaches(), [])
    }

    // MARK: Events that end

    @Test(arguments: [Event.Status.closed, .cancelled], [nil, "tok_ok"])
    func aClosedEventTakesItsOwnShareAndTheLastOnePausesTheGift(end: Event.Status, card: String?) async throws {
        try await platform.createDonor()
        let a = try await cause()
        let b = try await cause()
        try await platform.money.take(1_000, key: "t")
        let made = try await platform.make([(a, 60), (b, 40)], from: card)
        try await platform.money.bring(b, to: end)
        try await platform.runJobs()
        try await expectEqual(platform.notices(), ["recurring-gift-reduced"])
        try await platform.runJobsEachDay(for: 62)
        try await expectEqual(platform.cards.raised(by: a), 180)
        try await expectEqual(platform.cards.raised(by: b), 40)
        try await platform.money.bring(a, to: end)
        try await platform.runJobs()
        let gift = try await platform.gift(made)
        expectEqual(gift.status, .paused)
        expectEqual(gift.pauseReason, .eventClosed)
        try await expectEqual(platform.notices(), ["recurring-gift-reduced", "recurring-gift-stopped"])
        await expectThrows(DomainError.self) { try await platform.change(made, .init(isActive: true)) }
        try await platform.runJobsEachDay(for: 40)
        try await expectEqual(platform.outcomes().count, 3)
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test func closingAnEventDuringTheFirstPaymentPausesTheGift() async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 500)], from: "tok_late")
        try await platform.money.bring(event, to: .closed)
        try await platform.runJobs(after: .seconds(10), steps: 5)
        let gift = try await platform.gift(made)
        expectEqual(gift.status, .paused)
        expectEqual(gift.pauseReason, .eventClosed)
        try await expectEqual(platform.cards.raised(by: event), 500)
        try await expectEqual(platform.cards.breaches(), [])
    }

    // MARK: Changes

    @Test func aDonorPausesResumesAndChoosesTheNextDate() async throws {
        let event = try await cause()
        try await platform.money.take(1_000, key: "t")
        let made = try await platform.make([(event, 10)])
        let before = try await platform.gifts.gift(RecurringGiftID(made.ids[0]), for: TestDomain.donor).version
        try await expectNil(platform.change(made, .init(isActive: false)).next)
        try await expectEqual(platform.change(made, .init(isActive: false)).pauseReason, .donor)
        await expectThrows(DomainError.stale) {
            let id = RecurringGiftID(made.ids[0])
            return try await platform.gifts.change(id, .init(isActive: true), seen: before, by: TestDomain.donor)
        }
        try await expectEqual(platform.cards.breaches(), [])
        try await platform.runJobsEachDay(for: 40)
        try await expectEqual(platform.outcomes().count, 1)
        // It resumes on its original schedule.
        let resumed = try await platform.change(made, .init(isActive: true))
        expectEqual(resumed.next?.description.hasPrefix("2025-08-15"), true)
        let chosen = try require(Instant(rfc3339: "2025-08-31T20:00:00+02:00"))
        try await expectEqual(platform.change(made, .init(next: chosen)).next, chosen)
        try await platform.runJobsEachDay(for: 30)
        try await expectEqual(platform.outcomes().count, 1)
        try await platform.runJobsEachDay(for: 10)
        try await expectEqual(platform.outcomes().count, 2)
        try await expectEqual(platform.gift(made).next?.description, "2025-09-30T18:00:00.000Z")
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test(arguments: [-1, 0, 367 * 86_400])
    func theNextDateMustBeWithinAYear(seconds: Int) async throws {
        let event = try await cause()
        try await platform.money.take(1_000, key: "t")
        let made = try await platform.make([(event, 10)])
        let next = platform.now().advanced(by: .seconds(seconds))
        await expectThrows(DomainError.self) { try await platform.change(made, .init(next: next)) }
        try await platform.change(made, .init(isActive: false))
        await expectThrows(DomainError.self) {
            try await platform.change(made, .init(next: platform.now().advanced(by: .seconds(60))))
        }
        try await expectEqual(platform.gift(made).status, .paused)
    }

    @Test func endingAGiftStopsChargesAndDetachesItsCard() async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 500)], from: "tok_ok")
        let id = RecurringGiftID(made.ids[0])
        let card = try require(try await platform.gift(made).card)
        await expectThrows(DomainError.notFound) { try await platform.gifts.end(id, by: UserID(8)) }
        for _ in 0..<2 { try await platform.gifts.end(id, by: TestDomain.donor) }
        await expectThrows(DomainError.notFound) { try await platform.gift(made) }
        try await platform.runJobsEachDay(for: 40)
        try await expectEqual(platform.outcomes().count, 1)
        let now = Int64(model.estimatedNow.milliseconds)
        let charge = SandboxCharge(card)
        expect(platform.cards.world.with { charge.isRefused(by: &$0, at: now) })
        try await expectEqual(platform.cards.breaches(), [])
    }

    /// The donor ends a gift during a charge, which must not be declined for a detached card.
    @Test func aPaymentInFlightKeepsItsCardUntilDecided() async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 500)], from: "tok_ok")
        let card = try require(try await platform.gift(made).card)
        try await platform.change(made, .init(next: platform.now().advanced(by: .seconds(60))))
        platform.cards.behaviors.set(RecurringFixture.lookups + [.requestLost])
        try await platform.runJobs(after: .seconds(61))
        try await expectEqual(platform.outcomes(), [.succeeded, .processing])
        try await platform.gifts.end(RecurringGiftID(made.ids[0]), by: TestDomain.donor)
        try await platform.runJobs(after: .seconds(60), steps: 12)
        try await expectEqual(platform.outcomes(), [.succeeded, .succeeded])
        let charge = SandboxCharge(card)
        let now = Int64(model.estimatedNow.milliseconds)
        expect(platform.cards.world.with { charge.isRefused(by: &$0, at: now) })
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test func aGiftEndedDuringItsFirstPaymentIsChargedOnce() async throws {
        let event = try await cause()
        let made = try await platform.make([(event, 500)], from: "tok_late")
        try await platform.gifts.end(RecurringGiftID(made.ids[0]), by: TestDomain.donor)
        try await platform.runJobs(after: .seconds(10), steps: 5)
        try await platform.runJobsEachDay(for: 40)
        try await expectEqual(platform.outcomes(), [.succeeded])
        expect(try await platform.make([(event, 500)], from: "tok_late").isReplay)
        try await expectEqual(platform.cards.breaches(), [])
    }
}
