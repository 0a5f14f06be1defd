import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainAnalytics
@testable import DomainTickets

@Suite struct DailyCounterTests {
    private let organizer = TestDomain.organizer
    private let day = Duration.seconds(86_400)

    private func analytics(_ services: Services) -> Analytics {
        let organizers = TestDomain.OneOrganizer()
        let events = Events(services, organizers: organizers)
        return Analytics(services, organizers: organizers, events: events, settings: ClusterSettings())
    }

    /// Returns `[gifts, raised, tickets, sales]` for each day.
    private func days(_ event: EventID, _ services: Services) async throws -> [[Int64]] {
        try await analytics(services).activity(of: event, for: organizer).days.map {
            [$0.gifts, $0.raised.amount, $0.tickets, $0.sales.amount]
        }
    }

    private func storedKeys(_ table: Table, _ model: ModelBackend) -> [[UInt8]] {
        model.contents.map(\.key).filter { (try? KeyReader($0))?.table == table }
    }

    @Test func refundsAreDeductedOnTheirDayAndPayoutsNever() async throws {
        let cards = CardFixture()
        let platform = cards.money
        let services = cards.services
        let event = try await platform.cause()
        try await platform.take(1_000, key: "t")
        for _ in 0..<2 { try await platform.give([(event, 300)], key: "retried") }
        let byCard = try await cards.give([(event, 500)], key: "card").ids[0]
        try await analytics(services).storeCounters(of: event)
        platform.model.advance(by: day)
        // No worker runs, so the refund stays pending.
        try await cards.refund(byCard, [(event, 200)], key: "r")
        let order = PayoutOrder(from: .gifts, of: event, 100, to: "DE00 1234", by: organizer)
        _ = try await Payouts(services, organizers: TestDomain.OneOrganizer())
            .request(order, once: TestDomain.key("p", organizer)) { _ in RecordedResponse(status: 201, content: []) }
        let expected: [[Int64]] = [[2, 800, 0, 0], [0, -200, 0, 0]]
        try await expectEqual(days(event, services), expected)
        try await cards.runJobsEachSecond(for: 3)
        try await analytics(services).storeCounters(of: event)
        try await expectEqual(days(event, services), expected)
        try await expectEqual(cards.raised(by: event), 600)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aLateCommitIsFoundBehindManyCountedEntries() async throws {
        let platform = TestDomain()
        let event = try await platform.cause()
        let services = platform.services
        try await platform.take(1_000, key: "t")
        let gift = Gift(
            donor: TestDomain.donor,
            allocations: [.init(event: event, amount: 7)],
            currency: TestDomain.usd
        )
        let late = try require(
            platform.donations.begin(gift, once: TestDomain.key("late")) { _ in
                RecordedResponse(status: 201, content: [])
            }
        )
        for number in 0..<205 { try await platform.give([(event, 1)], key: "\(number)") }
        try await expectEqual(days(event, services), [[205, 205, 0, 0]])
        expectEqual(storedKeys(.accountCounters, platform.model).count, 2, "the reader stores a checkpoint and a block")
        _ = try await platform.donations.conclude(late, after: .conflict(key: []))
        try await expectEqual(days(event, services), [[206, 212, 0, 0]])
    }

    @Test func aQuietAccountCostsOneEntryAndALateCommitIsStillFound() async throws {
        let platform = TestDomain()
        let event = try await platform.cause()
        let services = platform.services
        try await platform.take(1_000, key: "t")
        let gift = Gift(
            donor: TestDomain.donor,
            allocations: [.init(event: event, amount: 7)],
            currency: TestDomain.usd
        )
        let late = try require(
            platform.donations.begin(gift, once: TestDomain.key("late")) { _ in
                RecordedResponse(status: 201, content: [])
            }
        )
        for number in 0..<5 { try await platform.give([(event, 1)], key: "\(number)") }
        try await expectEqual(days(event, services), [[5, 5, 0, 0]])
        expectEqual(storedKeys(.accountCounters, platform.model), [], "a busy account is not stored for a few entries")
        platform.model.advance(by: .seconds(900))
        try await expectEqual(days(event, services), [[5, 5, 0, 0]])
        let entries = Set(storedKeys(.entries, platform.model))
        var entriesRead = 0
        for trip in try await platform.model.trips({ _ = try await days(event, services) }) {
            if case .scan(_, let keys) = trip { entriesRead += keys.count(where: entries.contains) }
        }
        expectEqual(entriesRead, 1)
        _ = try await platform.donations.conclude(late, after: .conflict(key: []))
        try await expectEqual(days(event, services).map { $0[1] }.reduce(0, +), 12)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func daysFollowTheOrganizationsTimeZoneAndNotTheEvents() async throws {
        let platform = TestDomain()
        let event = try await platform.cause()
        let services = platform.services
        try await platform.take(1_000, key: "t")
        // Midnight in Kathmandu is at 18:15 UTC.
        let now = try await services.database.snapshot().timestamp.instant.milliseconds
        platform.model.advance(by: day + .seconds(18 * 3_600 + 14 * 60) - .milliseconds(now % 86_400_000))
        try await platform.give([(event, 1)], key: "before")
        platform.model.advance(by: .seconds(120))
        try await platform.give([(event, 2)], key: "after")
        try await analytics(services).storeCounters(of: event)
        try await expectEqual(days(event, services), [[2, 3, 0, 0]])
        _ = try await platform.events.change(event, seen: platform.events.event(event).version, by: organizer) {
            event in
            var details = event.details
            details.timeZone = "Asia/Kathmandu"
            return details
        }
        try await expectEqual(days(event, services), [[2, 3, 0, 0]])
        var profile = OrganizationProfile()
        profile.timeZone = "Asia/Kathmandu"
        let key = OrganizationProfile.key(.personal(organizer))
        _ = try await services.database.transact { [profile] in $0.put(profile, at: key) }
        try await expectEqual(days(event, services), [[1, 1, 0, 0], [1, 2, 0, 0]])
    }

    @Test func theMigrationOfLevel2DataChangesNoResult() async throws {
        let platform = TicketFixture()
        let services = platform.services
        let model = platform.model
        let analytics = analytics(services)
        // The fixture must know the top-up that the rows contain.
        try await platform.fund()
        try FrozenRows("uncounted-tickets").load(into: model, services)
        var others = Backfills(services.database, capabilities: Capabilities.all)
        while try await !others.step(skipping: ["event-counters"]) {}
        let sales = try await services.database.snapshot()
            .allRecords(Reservation.self, under: Reservation.keys(of: TicketFixture.buyer))
        let sale = try require(sales.first).record
        let event = sale.event
        let type = sale.items[0].type
        let shown = try await platform.tickets.reservations.reservation(sale.id, for: TicketFixture.buyer)
        let codes = try require(shown.tickets).map(\.code)
        func refund(_ index: Int) async throws {
            let key = TestDomain.key("\(index)", organizer)
            let draft = RefundDraft(tickets: [sale.tickets[index]])
            _ = try await platform.tickets.reservations.refund(sale.id, draft, once: key) { _ in
                RecordedResponse(status: 201, content: [])
            }
        }
        func check(_ expected: [[Int64]], sold: Int64, used: Int64) async throws {
            try await expectEqual(days(event, services), expected)
            let figures = try await analytics.figures(of: event, for: organizer)
            expectEqual([figures.sold, figures.used, figures.available], [sold, used, 10 - sold])
            try await expectEqual(platform.breaches(), [])
        }
        try await check([[0, 0, 3, 400], [0, 0, 0, -100]], sold: 3, used: 1)

        let new = try await platform.buy([(type, 2)], at: event, key: "new")
        _ = try await platform.scan(new.codes[0], nonce: "b")
        try await check([[0, 0, 3, 400], [0, 0, 2, 100]], sold: 5, used: 2)
        let backfills = others
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<3 { group.addTask { try await backfills.complete() } }
            try await group.waitForAll()
        }
        try await check([[0, 0, 3, 400], [0, 0, 2, 100]], sold: 5, used: 2)
        try await expectEqual(services.database.snapshot().count(at: TicketCounts.key(.sold, event)), 5)

        _ = try await platform.scan(require(codes[2]), nonce: "c")
        try await refund(3)
        try await check([[0, 0, 2, 400], [0, 0, 2, 0]], sold: 4, used: 3)

        model.damage(TicketCounts.key(.used, event).bytes, .counter(2))
        model.damage(try require(storedKeys(.accountCounters, model).last), nil)
        try await expectEqual(
            platform.breaches().map { $0.prefix { $0 != ":" } }.sorted(),
            [
                "daily-counters", "ticket-counts",
            ]
        )
    }

    @Test func theMigrationEndsTheSalesOfAnEventThatHasOnlyAStart() async throws {
        let platform = TicketFixture()
        let database = platform.services.database
        let id = try await platform.event()
        _ = try await platform.type(of: id)
        let version = try await platform.events.event(id).version
        let event = try await platform.events.change(id, seen: version, by: TicketFixture.organizer) { event in
            var details = event.details
            details.starts = platform.services.now.advanced(by: day)
            return details
        }
        func sales() async throws -> TicketSales {
            try require(try await database.snapshot().record(TicketSales.self, at: TicketKeys.sales(of: id))).record
        }
        var old = try await sales()
        old.ends = nil
        platform.model.damage(TicketKeys.sales(of: id).bytes, .bytes(old.encoded))
        try await Backfills(database, capabilities: Capabilities.all).complete()
        try await expectEqual(sales().ends, require(event.record.details.overAt))
    }
}
