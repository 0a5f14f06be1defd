import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainDonations
@testable import DomainEvents
@testable import DomainLedger
@testable import DomainPayments

/// Each commit of a gift stays in the donor's partition. `parts` is the number of partitions of each home.
@Suite struct GiftLocalityTests {
    private static let response = RecordedResponse(status: 201, content: [])
    private let platform = CardFixture()
    private let donor = TestDomain.donor
    private let keys = NIOLockedValueBox(0)

    private var model: ModelBackend { platform.model }
    private var database: Database { platform.services.database }

    private func key(of user: UserID) -> RequestKey {
        let number = keys.withLockedValue { last in
            last += 1
            return last
        }
        return TestDomain.key("gift-\(number)", user, route: "POST /v1/donations")
    }

    private func gift(to cause: EventID, from user: UserID? = nil, isAnonymous: Bool = false) -> Gift {
        Gift(
            donor: user ?? donor,
            allocations: [.init(event: cause, amount: 1_000)],
            currency: TestDomain.usd,
            isAnonymous: isAnonymous
        )
    }

    @discardableResult
    private func give(_ gift: Gift, through donations: Donations? = nil) async throws -> IdempotentResult {
        try await (donations ?? platform.donations).give(gift, once: key(of: gift.donor)) { _ in Self.response }
    }

    private func cause(parts: Int) async throws -> EventID {
        let cause = try await platform.money.cause()
        try requireComparison(Home(of: cause), !=, Home(of: donor))
        try await platform.money.take(50_000, key: "opening")
        model.splitHomes(into: parts)
        return cause
    }

    /// Opens a cause in the donor's partition, as a series of such gifts would.
    private func warmUp(_ gift: Gift, _ donations: Donations? = nil) async throws {
        let donations = donations ?? platform.donations
        for _ in 0..<BusyCauses.threshold { try await donations.openCauses(of: donations.place(gift)) }
    }

    private func busyCause(parts: Int = 8) async throws -> EventID {
        let cause = try await cause(parts: parts)
        try await warmUp(gift(to: cause))
        return cause
    }

    private func slices(of cause: EventID) async throws -> [Home] {
        try await database.snapshot().homes(of: cause).all.filter { $0.slice != nil }
    }

    // MARK: Commits

    @Test(arguments: [1, 2, 8, 16])
    func aWalletGiftIsOneEntry(parts: Int) async throws {
        let gift = gift(to: try await busyCause(parts: parts))
        let spans = try await model.commitSpans { for _ in 0..<5 { try await give(gift) } }
        expectEqual(spans, [1, 1, 1, 1, 1])
        expect(platform.donations.begin(gift, once: key(of: donor)) { _ in Self.response } != nil)
        try await expectEqual(platform.breaches(), [])
    }

    @Test(arguments: [1, 8], [TestDomain.donor, UserID.guest(12_345)])
    func eachStepOfACardGiftIsOneEntry(parts: Int, user: UserID) async throws {
        let cause = try await cause(parts: parts)
        var payments = platform.payments
        payments.recipientsBearFees = true
        let donations = Donations(platform.services, payments: payments)
        var gift = gift(to: cause, from: user)
        if user.isGuest { gift.guest = GuestMark(visit: 1) }
        try await warmUp(gift, donations)
        func pay() async throws {
            _ = try await donations.give(gift, from: "tok_ok", once: key(of: user)) { _ in Self.response }
        }
        // The first payment also records the gateway's mode.
        try await pay()
        // The hold, the gateway's intent, and the settlement.
        try await expectEqual(model.commitSpans(pay), [1, 1, 1])
        try await expectComparison(database.snapshot().feeReserves(of: cause)[.gifts, default: 0], >, 0)
        try await platform.runJobsEachSecond(for: 1)
        try await expectEqual(database.snapshot().feeReserves(of: cause)[.gifts], 0)
        try await expectEqual(platform.raised(by: cause), 2_000)
    }

    // MARK: Ids

    /// Obscures ids, which ``CountingIDs`` alone does not.
    private struct ObscuringIDs: IdentifierSource {
        let base: any IdentifierSource
        let draws = NIOLockedValueBox<UInt64>(0)

        func mint(_ count: Int) async throws -> [UInt64] { try await base.mint(count) }
        func mint(at homes: [Home]) async throws -> [UInt64] { try await base.mint(at: homes) }
        func mintNow(at homes: [Home]) -> [UInt64]? { base.mintNow(at: homes) }

        func obscure(_ id: UInt64) -> UInt64 {
            draws.withLockedValue { draws in
                draws += 1
                return id | draws << 32
            }
        }
    }

    @Test func publicIdsDoNotRevealAnAnonymousDonorsBucket() async throws {
        let cause = try await cause(parts: 8)
        let donations = Donations(Services(database: database, ids: ObscuringIDs(base: platform.services.ids)))
        let gift = gift(to: cause, isAnonymous: true)
        try await warmUp(gift, donations)
        let spans = try await model.commitSpans { for _ in 0..<20 { try await give(gift, through: donations) } }
        expectEqual(spans, Array(repeating: 1, count: 20))
        let ids = try await platform.money.causes.history(of: cause, PageRequest()).page.items.map(\.transfer)
        expectEqual(ids.count, 20)
        expectAll(ids) { Home(namedBy: $0) == Home(of: cause) }
        // They are consecutive in the event's home, so none was chosen or skipped for its bucket.
        expectAll(zip(ids, ids.dropFirst())) { $0.rawValue - $1.rawValue == 64 }
    }

    @Test func aGuestsIdDoesNotDependOnTheirAddress() async throws {
        var ids: Set<UserID> = []
        for number in 0..<10 {
            let made = try await Database(ModelBackend()).transact {
                try await $0.guestUser(for: "guest\(number)@example.org", SeededSecrets()).id
            }
            ids.insert(made.value)
        }
        expectEqual(ids.count, 1)
    }

    // MARK: Changes of partitions

    @Test(arguments: [1, 8], ["tok_ok", "tok_declined"])
    func aPendingTransferIsResolvedInItsRecordedHome(parts: Int, card: String) async throws {
        let cause = try await busyCause(parts: parts)
        platform.behaviors.set([.responseLost])
        try await expectEqual(platform.give([(cause, 700)], from: card, key: "a").status, 202)
        try await expectEqual(platform.money.breaches(), [])
        model.divide(into: 1)
        model.advance(by: .seconds(120))
        try await platform.runJobsEachSecond(for: 2)
        expect(!model.contents.contains { $0.key[3] == Table.holds.rawValue })
        try await expectEqual(platform.raised(by: cause), card == "tok_ok" ? 700 : 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func closingReachesEverySlice() async throws {
        let cause = try await busyCause()
        try await platform.money.bring(cause, to: .closed)
        try await expectEqual(give(gift(to: cause)).refusal, "event-closed")
        try await expectEqual(platform.give([(cause, 700)], key: "a").refusal, "event-closed")
        try await expectEqual(platform.breaches(), [])
    }

    @Test func onlyABusyCauseGetsSlices() async throws {
        let cause = try await cause(parts: 8)
        for _ in 0..<2 {
            model.advance(by: BusyCauses.window)
            for _ in 1..<BusyCauses.threshold { try await give(gift(to: cause)) }
        }
        try await expectEqual(slices(of: cause), [])
        try await give(gift(to: cause))
        try await expectEqual(slices(of: cause).count, 1)
    }

    @Test func aCauseWithTheMostSlicesStillTakesGifts() async throws {
        let cause = try await cause(parts: 8)
        for user in (100..<200).map({ UserID($0) }) where Home(of: user) != Home(of: donor) {
            _ = try await platform.donations.place(gift(to: cause, from: user))
        }
        try await expectEqual(give(gift(to: cause)).status, 201)
        try await expectEqual(slices(of: cause).count, CauseHomes.maxSlices)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aCauseWithMoneyInTheMostHomesAndSlicesIsClosedAndPaidOut() async throws {
        let cause = try await cause(parts: 8)
        let homes = Home.all + Home.all.prefix(CauseHomes.maxSlices).map { Home(sliceOf: $0.firstBucket) }
        let gift = Gift(donor: donor, allocations: [.init(event: cause, amount: 1)], currency: TestDomain.usd)
        for home in homes {
            var placement = PartitionHomes.none
            placement.slice = home
            let donation = try await platform.donations.place(gift, in: placement)
            _ = try await platform.donations.give(donation, of: gift, once: key(of: donor), Self.response)
        }
        try await platform.money.bring(cause, to: .closed)
        let payouts = Payouts(platform.services, organizers: TestDomain.OneOrganizer())
        let order = PayoutOrder(from: .gifts, of: cause, Int64(homes.count), to: "DE00", by: TestDomain.organizer)
        let asked = try await payouts.request(order, once: TestDomain.key("out", TestDomain.organizer)) {
            RecordedResponse(status: 201, content: Array($0.id.description.utf8))
        }
        let id = PayoutID(try require(asked.ids.first))
        _ = try await payouts.decide(id, .init(.approve, by: UserID(1), isPrivileged: true))
        let paid = try await payouts.decide(id, .init(.pay, by: UserID(1), isPrivileged: true))
        expectEqual(paid.status, .paid)
        expectEqual(paid.transfers.count, homes.count)
        try await expectEqual(platform.money.breaches(), [])
    }

    @Test func oldRowsStayWhereTheyAre() async throws {
        model.splitHomes(into: 8)
        try await FrozenRows("gift-without-slices").migrate(in: model, platform.services)
        let old = try require(try await platform.donations.history(of: donor, PageRequest()).items.first).record
        // The frozen rows do not include the gateway.
        platform.world.chargeForeign(old.total, payment: old.payment)
        let cause = old.legs[0].event
        try await expectEqual(slices(of: cause), [])
        try await warmUp(gift(to: cause))
        let new = try await platform.give([(cause, 800)], key: "new")
        let snapshot = try await database.snapshot()
        expect(try await snapshot.transfer(old.legs[0].transfer, in: nil) != nil)
        expect(try await snapshot.transfer(TransferID(new.ids[1]))?.record.home?.slice != nil)
        try await expectEqual(platform.raised(by: cause), 1_500)
        for id in [old.id.rawValue, new.ids[0]] { try await platform.refund(id, key: "refund-\(id)") }
        try await expectEqual(platform.raised(by: cause), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func theJobsOfASliceAreListedAndRunAfterAMerge() async throws {
        let cause = try await cause(parts: 8)
        for _ in 0..<10 { try await give(gift(to: cause)) }
        model.divide(into: 1)
        let handlers = JobHandlers([.commit(DonationSettled.self) { _, _ in { _ in } }])
        let jobs = Jobs(platform.services, handlers)
        func waiting() async throws -> [JobID] {
            try await ListCursor(pageSize: 2) { try await jobs.list(.waiting, kind: DonationSettled.kind, $0) }
                .collect().map(\.id)
        }
        let ids = try await waiting()
        expectEqual(ids.count, 10)
        expectEqual(ids.count { $0.home.slice != nil }, 3)
        expectAll(ids) { JobID($0.description) == $0 }
        try await JobWorkers(platform.services, handlers, .init(sleep: { _ in })).drain()
        try await expectEqual(waiting(), [])
    }

    @Test func theLeaderOfASliceRunsItsJobs() async throws {
        let cause = try await busyCause()
        try await give(gift(to: cause))
        let slice = try require(try await slices(of: cause).first)
        model.lead { $0 == JobKeys.jobs(at: slice).bytes }
        let (homes, ran) = AsyncStream.makeStream(of: Home.self)
        let handler = JobHandler.commit(DonationSettled.self) { _, run in
            ran.yield(run.home)
            return { _ in }
        }
        let clock = JobWorkers.Dependencies { [model] duration in
            try await Task.sleep(for: .milliseconds(1))
            model.advance(by: duration)
        }
        let workers = JobWorkers(platform.services, JobHandlers([handler]), clock)
        let running = Task { await workers.run() }
        let home = await homes.first { _ in true }
        running.cancel()
        await running.value
        expectEqual(home, Home(of: donor))
    }

    @Test func verificationFindsASliceThatIsNotListed() async throws {
        for slice in try await slices(of: busyCause()) { model.damage(UsedSlices.key(slice).bytes, nil) }
        try await expectEqual(Verification(database).run().breaches.map(\.rule), ["cause-homes"])
    }

    @Test func anEntityHasItsOwnBucketInEachHomeAndSlice() {
        let homes = (0..<3_000).compactMap { Home(code: $0) }
        expectEqual(homes.count, 64 * 17)
        expectAll(homes) { Home(code: $0.code) == $0 }
        for origin in [Bucket(0), Bucket(0x1234), Bucket(0xFFFF)] {
            expectAll(homes) { Home(moving: origin, to: origin.moved(to: $0)) == $0 }
        }
    }
}
