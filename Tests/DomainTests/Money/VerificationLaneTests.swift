import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainAnalytics
@testable import DomainCore
@testable import DomainDispatch
@testable import DomainDonations
@testable import DomainLedger

/// The reference is one lane that looks up every reference, so that every rule sees all keys. With a lane for each
/// home, every sum that spans homes must be merged, and the checksum must notice every broken link.
@Suite struct VerificationLaneTests {
    private struct Outcome: Equatable {
        let counts: VerificationReport.Counts
        let sums: [VerificationReport.CurrencySums]
        let breaches: [String]

        init(_ model: ModelBackend, lanes: Int, _ pass: Verification.Pass = .checksum) async throws {
            var passes = 0
            let report = try await Verification(Database(model)).run(at: nil, laneCount: lanes, firstPass: pass) {
                passes = $0.pass
            }
            expect(passes == pass.rawValue || !report.holds, "a sound store needs one pass")
            counts = report.counts
            sums = report.sums
            breaches = report.breaches.map { "\($0.rule): \($0.detail)" }.sorted()
            expectEqual(report.breachCount, breaches.count)
        }
    }

    /// Compares the outcomes for a sound store, and then while its keys are removed one after the other.
    private func expectSameOutcomes(_ model: ModelBackend) async throws {
        try await expectEqual(Outcome(model, lanes: Home.count).breaches, [])
        var damagesFound = 0
        for item in model.contents where item.key.first == DomainKey.space {
            model.damage(item.key, nil)
            let whole = try await Outcome(model, lanes: 1, .lookups)
            try await expectEqual(Outcome(model, lanes: Home.count), whole, "without \(Verification.text(item.key))")
            if !whole.breaches.isEmpty { damagesFound += 1 }
            model.damage(item.key, item.entry.content)
        }
        expectComparison(damagesFound, >=, 5)
    }

    @Test func lanesAgreeOnPaymentsAndRefunds() async throws {
        let cards = CardFixture()
        let event = try await cards.money.cause()
        let donation = try await cards.give([(event, 500)], key: "card").ids[0]
        _ = try await cards.refund(donation, [(event, 200)], key: "refund")
        try await expectSameOutcomes(cards.money.model)
    }

    /// Changes each byte of the records whose links the checksum covers, and stores a copy of each under another key.
    @Test func theChecksumDetectsTheSameViolationsAsLookups() async throws {
        let platform = TestDomain()
        let model = platform.model
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        try await platform.give([(cause, 30)], key: "g", isAnonymous: true)
        var damagesFound = 0
        func compare(
            with content: StoredEntry.Content?,
            at key: [UInt8],
            restoring old: StoredEntry.Content?
        ) async throws {
            model.damage(key, content)
            defer { model.damage(key, old) }
            let expected = try await Outcome(model, lanes: 1, .lookups)
            try await expectEqual(Outcome(model, lanes: 2), expected, "\(Verification.text(key))")
            if !expected.breaches.isEmpty { damagesFound += 1 }
        }
        let tables: [Table] = [.entries, .transfers, .donations, .donors]
        for item in model.contents where tables.contains(where: { $0 == (try? KeyReader(item.key))?.table }) {
            guard case .bytes(let bytes) = item.entry.content else { continue }
            for index in bytes.indices {
                var changed = bytes
                changed[index] ^= 1
                try await compare(with: .bytes(changed), at: item.key, restoring: item.entry.content)
            }
            var key = item.key
            key[key.count - 2] ^= 1
            try await compare(with: item.entry.content, at: key, restoring: nil)
        }
        expectComparison(damagesFound, >, 100)
    }

    @Test func lanesAgreeOnTickets() async throws {
        let platform = TicketFixture()
        let event = try await platform.event(capacity: 10)
        let type = try await platform.type(of: event, price: 100)
        try await platform.fund()
        _ = try await platform.buy([(type, 2)], at: event)
        _ = try await platform.reserve([(type, 1)], at: event, key: "held")
        try await expectSameOutcomes(platform.model)
    }

    @Test func lanesAgreeOnOrders() async throws {
        let world = try await BillingFixture(start: 1_780_000_000_000)
        try await world.promo("TEN", .percent(10), max: 500, budget: 5_000)
        try await world.maker.confirmCash(world.unpaid(promo: "ten").id)
        try await expectSameOutcomes(world.model)
    }

    @Test func lanesAgreeOnReports() async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(1)
        _ = try await world.request()
        try await world.runReportJobs(times: 2)
        try await expectSameOutcomes(world.model)
    }

    @Test(arguments: [1, 3, Verification.laneCount, Home.count])
    func everyKeyIsCheckedOnce(lanes: Int) async throws {
        let model = ModelBackend()
        // Too short for a table, so each is reported. They are at both ends, and on both sides of a lane's boundary.
        let keys: [[UInt8]] = [[0x10], [0x10, 0x3F, 0xFF], [0x10, 0x40], [0x10, 0x40, 0], [0x10, 0xFF, 0xFF]]
        for key in keys { model.damage(key, .counter(1)) }
        var last = VerificationProgress()
        let report = try await Verification(Database(model)).run(at: nil, laneCount: lanes) { progress in
            expectComparison(progress.keys, >=, last.keys)
            expectComparison(progress.percent, >=, last.percent)
            last = progress
        }
        expectEqual(report.breaches.map(\.rule), keys.map { _ in "readable" })
        expectEqual([last.keys, last.percent, last.breachCount], [keys.count, 100, keys.count])
    }

    @Test func theListOfBreachesIsLimitedOverAllLanes() async throws {
        let model = ModelBackend()
        for byte in UInt8.min...UInt8.max { model.damage([0x10, byte], .counter(1)) }
        let report = try await Verification(Database(model)).run()
        expectEqual(report.breachCount, 256)
        expectEqual(report.breaches.count, VerificationReport.breachesLimit)
    }

    @Test func aFailedReadIsRetriedButNotForEver() async throws {
        let platform = TestDomain()
        try await platform.take(100, key: "a")
        let expected = try await Verification(platform.services.database).run()
        let recovering = Verification(Database(LeaderlessBackend(platform.model, failures: 2)))
        try await expectEqual(recovering.run(at: expected.at), expected)
        let failing = Verification(Database(LeaderlessBackend(platform.model, failures: 3)))
        await expectThrows(TransactionError.noLeader) { try await failing.run() }
    }

    @Test func countersAreComparedWithAHistoryOfSeveralPages() async throws {
        let platform = TestDomain()
        let organizers = TestDomain.OneOrganizer()
        let analytics = Analytics(
            platform.services,
            organizers: organizers,
            events: platform.events,
            settings: ClusterSettings()
        )
        let cause = try await platform.cause()
        try await platform.take(1_000, key: "a")
        for number in 0..<550 {
            try await platform.give([(cause, 1)], key: "\(number)")
            if number == 529 { try await analytics.storeCounters(of: cause) }
        }
        try await expectEqual(platform.breaches(), [])
        let stored = platform.model.contents.map(\.key).filter { (try? KeyReader($0))?.table == .accountCounters }
        platform.model.damage(try require(stored.last), nil)
        try await expectEqual(platform.breaches().map { $0.prefix { $0 != ":" } }, ["daily-counters"])
    }
}

/// A store in which each read and each scan fails a number of times before it succeeds.
private struct LeaderlessBackend: ForwardingBackend {
    let model: ModelBackend
    private let failures: Int
    private let attempts = NIOLockedValueBox<[[[UInt8]]: Int]>([:])

    init(_ model: ModelBackend, failures: Int) {
        self.model = model
        self.failures = failures
    }

    private func fails(_ keys: [[UInt8]]) -> Bool {
        attempts.withLockedValue { attempts in
            attempts[keys, default: 0] += 1
            return attempts[keys, default: 0] <= failures
        }
    }

    func read(
        _ keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration
    ) async throws(TransactionError) -> [StoredEntry?] {
        if fails(keys) { throw .noLeader }
        return try await model.read(keys, at: timestamp, patience: patience)
    }

    func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration
    ) async throws(TransactionError) -> EntryPage {
        if fails([range.lower]) { throw .noLeader }
        return try await model.scan(range, at: timestamp, limit: limit, patience: patience)
    }

    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp { throw .noLeader }

    func readLocking(
        _ key: [UInt8],
        _ attempt: inout TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> StoredEntry? { throw .noLeader }

    func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes { throw .noLeader }

    func abandon(_ attempt: TransactionAttempt) {}
    func leads(_ key: [UInt8]) -> Bool { false }
}
