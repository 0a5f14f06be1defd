import Domain
import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainEvents
@testable import DomainLedger

/// An event's money is spread over several homes, so that a donation writes to one partition. Readers see one event.
@Suite struct CauseHomesTests {
    private let platform = TestDomain()
    /// Enough that each of twelve partitions has one.
    private let donors = (1...50).map { UserID($0) }
    /// The sum of their donations, 1 through 50.
    private let sum: Int64 = 1_275

    private var database: Database { platform.services.database }

    private func fill(_ users: [UserID], _ amount: Int64 = 1_000) async throws {
        for user in users { try await platform.take(amount, by: user, key: "opening") }
    }

    /// Donates 1, 2, 3 … from each donor in turn.
    private func giveAll(_ cause: EventID, key: String = "g") async throws {
        for (place, user) in donors.enumerated() {
            let given = try await platform.give([(cause, Int64(place + 1))], from: user, key: key)
            expectEqual(given.status, 201)
        }
    }

    private func homes(_ cause: EventID) async throws -> CauseHomes { try await database.snapshot().homes(of: cause) }

    /// Loads an event that was created at level 1, with a single home. It has the id of a new store's first event.
    private func oldCause(_ rows: String = "cause-with-one-home") async throws -> EventID {
        let cause = try await platform.cause()
        try await FrozenRows(rows).migrate(in: platform.model, platform.services)
        return cause
    }

    /// A donor in whose partition an event has no home of its own.
    private func distantDonor(_ cause: EventID) throws -> UserID {
        let own = Int(Home(of: cause).number)
        return try require(
            donors.first { !PartitionHomes(around: Bucket(of: $0), in: database).numbers.contains(own) }
        )
    }

    // MARK: One partition

    @Test(arguments: [2, 3, 16, 64])
    func aDonationWritesOnlyToTheDonorsPartition(partitions: Int) async throws {
        platform.model.divide(into: partitions)
        let causes = [try await platform.cause(), try await platform.cause(), try await platform.cause()]
        try await fill(donors)
        for user in donors {
            let given = try await platform.give(causes.map { ($0, 1) }, from: user, key: "g")
            let own = try require(database.partitionRange(of: DomainKey.beginning(of: Bucket(of: user))))
            let written = platform.model.contents.filter { $0.entry.version == given.at }
            expectComparison(written.count, >=, 5 + 5 * causes.count)
            expectAll(written) { own.contains($0.key) }
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aNewEventIsOpenInEveryPartition() async throws {
        let cause = try await platform.cause()
        try await expectEqual(homes(cause).count, 12)
        try await fill(donors)
        platform.model.forget(before: .max)
        // No donation needs a read, not even the first.
        try await giveAll(cause)
    }

    @Test func theFirstGiftFromAnotherPartitionOpensTheEventInAll() async throws {
        let cause = try await oldCause()
        let distant = try distantDonor(cause)
        try await fill([distant])
        try await expectEqual(homes(cause).count, 1)
        try await platform.give([(cause, 1)], from: distant, key: "g")
        try await expectEqual(homes(cause).count, 12)
        let list = platform.model.contents.first { $0.key == EventKeys.homes(cause).bytes }
        try await fill(donors.filter { $0 != distant })
        try await giveAll(cause, key: "again")
        expectEqual(platform.model.contents.first { $0.key == EventKeys.homes(cause).bytes }, list)
    }

    @Test func anEventWithTheHomesOfAnEarlierReleaseIsOpenedOnlyOnce() async throws {
        let cause = try await oldCause()
        let currency = try require(try await database.snapshot().record(Event.self, at: EventKeys.event(cause)))
            .record.currency
        let list = EventKeys.homes(cause)
        let bucket = Bucket(of: cause)
        let unused = Home.all.filter { PartitionHomes(around: $0.firstBucket, in: database).home(for: bucket) != $0 }
        _ = try await database.transact { txn in
            var earlier = CauseHomes(of: cause)
            for home in unused {
                earlier.insert(home)
                txn.put(EventKeys.open, at: EventKeys.openCause(cause, currency, in: home).bytes)
            }
            txn.put(earlier, at: list)
        }
        try await fill(donors)
        try await platform.give([(cause, 1)], from: distantDonor(cause), key: "first")
        let opened = try await homes(cause)
        try await giveAll(cause)
        try await expectEqual(homes(cause), opened)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func inManyPartitionsAnEventIsOpenedStepByStep() async throws {
        platform.model.divide(into: 64)
        let cause = try await oldCause()
        let distant = try distantDonor(cause)
        try await fill(donors)
        try await platform.give([(cause, 1)], from: distant, key: "g")
        try await expectEqual(homes(cause).count, 17)
        try await giveAll(cause, key: "again")
        try await expectEqual(homes(cause).count, 48)
    }

    // MARK: One event

    @Test func totalsAndHistoriesCoverAllHomes() async throws {
        let cause = try await platform.cause()
        try await fill(donors)
        try await giveAll(cause)
        let then = try await database.snapshot().timestamp
        try await platform.give([(cause, 500)], from: donors[3], key: "later")
        let totals = try await platform.causes.totals(of: cause)
        expectEqual(totals.raised.amount, sum + 500)
        expectEqual(totals.count, 51)
        try await expectEqual(platform.causes.totals(of: cause, at: then).raised.amount, sum)
        var seen: [Int64] = []
        var after: [UInt8]?
        repeat {
            let page = try await platform.causes.history(of: cause, PageRequest(limit: 7, after: after), at: then).page
            expect(page.items.count == 7 || page.next == nil)
            seen += page.items.map(\.entry.money.amount)
            after = page.next
        } while after != nil
        expectEqual(seen, (1...50).reversed())
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aCursorStaysValidWhileHomesAreAdded() async throws {
        let cause = try await oldCause()
        try await fill(donors)
        for place in 0..<5 { try await platform.give([(cause, Int64(place + 1))], from: donors[place], key: "g") }
        let first = try await platform.causes.history(of: cause, PageRequest(limit: 2)).page
        for place in 5..<50 { try await platform.give([(cause, Int64(place + 1))], from: donors[place], key: "g") }
        let rest = try await platform.causes.history(of: cause, PageRequest(after: first.next)).page
        expectEqual((first.items + rest.items).map(\.entry.money.amount), [5, 4, 3, 2, 1])
    }

    @Test func historicalPagesSkipNewerEntriesInEveryHome() async throws {
        let cause = try await platform.cause()
        try await fill(donors)
        try await giveAll(cause)
        let then = try await database.snapshot().timestamp
        // More entries in one home than a single scan skips.
        for number in 0..<700 { try await platform.give([(cause, 1)], from: donors[0], key: "\(number)") }
        let page = try await platform.causes.history(of: cause, PageRequest(limit: 50), at: then).page
        expectEqual(page.items.map(\.entry.money.amount), (1...50).reversed())
        expectNil(page.next)
    }

    @Test func theFeedReturnsDonationsOfAllHomesOnceAndInOrder() async throws {
        let cause = try await oldCause()
        try await fill(donors)
        var cursor = try await platform.causes.totals(of: cause).at
        var told: [Int64] = []
        for (place, user) in donors.enumerated() {
            // The first gift in a partition opens the event there.
            try await platform.give([(cause, Int64(place + 1))], from: user, key: "g")
            guard place % 3 == 2 || place == 49 else { continue }
            let news = try await platform.causes.news(of: cause, after: cursor, wait: .zero)
            told += news.entries.map(\.item.entry.money.amount)
            cursor = news.next
        }
        expectEqual(told, Array(1...50))
    }

    @Test func aWaitingFeedSeesANewlyOpenedHome() async throws {
        let platform = platform
        let cause = try await oldCause()
        let distant = try distantDonor(cause)
        try await fill([distant])
        let cursor = try await platform.causes.totals(of: cause).at
        async let news = platform.causes.news(of: cause, after: cursor, wait: .seconds(10))
        try await platform.give([(cause, 5)], from: distant, key: "g")
        var told = try await news
        if told.entries.isEmpty { told = try await platform.causes.news(of: cause, after: told.next, wait: .zero) }
        expectEqual(told.entries.map(\.item.entry.money.amount), [5])
    }

    @Test func aTransactionIsFoundByIDInAnyHome() async throws {
        let cause = try await platform.cause()
        try await fill(donors)
        for user in donors {
            let id = TransferID(try await platform.give([(cause, 1)], from: user, key: "g").ids[1])
            expect(try await platform.causes.transaction(id, for: user, isPrivileged: false).isGiver)
        }
    }

    // MARK: Opening and closing

    @Test func aClosedEventTakesNoGiftInAnyHome() async throws {
        let cause = try await platform.cause()
        try await fill(donors)
        try await giveAll(cause)
        try await platform.bring(cause, to: .closed)
        for user in donors {
            try await expectEqual(platform.give([(cause, 1)], from: user, key: "late").refusal, "event-closed")
        }
        try await expectEqual(platform.causes.totals(of: cause).count, 50)
        try await expectEqual(platform.breaches(), [])
    }

    /// Donates, and runs `interruption` just before the commit that writes to `table`.
    private func give(
        to cause: EventID,
        from user: UserID,
        before table: Table,
        _ interruption: @escaping @Sendable () async -> Void
    ) async throws -> IdempotentResult {
        let isAwaited: @Sendable ([[UInt8]]) -> Bool = { keys in keys.contains { $0[3] == table.rawValue } }
        let backend = InterruptedBackend(platform.model, before: isAwaited, interruption)
        let donations = Donations(Services(database: Database(backend), ids: platform.services.ids))
        let gift = Gift(donor: user, allocations: [.init(event: cause, amount: 1)], currency: TestDomain.usd)
        let key = TestDomain.key("interrupted", user, route: "POST /v1/donations")
        return try await donations.give(gift, once: key) { _ in RecordedResponse(status: 201, content: []) }
    }

    @Test func aConcurrentlyClosedEventGetsNoNewHome() async throws {
        let platform = platform
        let cause = try await oldCause()
        let distant = try distantDonor(cause)
        try await fill([distant])
        let given = try await give(to: cause, from: distant, before: .causeHomes) {
            _ = try? await platform.bring(cause, to: .closed)
        }
        expectEqual(given.refusal, "event-closed")
        try await expectEqual(homes(cause).count, 1)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aDonationThatRacesWithACloseIsRefused() async throws {
        let platform = platform
        let cause = try await platform.cause()
        let distant = try distantDonor(cause)
        try await fill([distant])
        try await platform.give([(cause, 1)], from: distant, key: "g")
        let given = try await give(to: cause, from: distant, before: .transfers) {
            _ = try? await platform.bring(cause, to: .closed)
        }
        expectEqual(given.refusal, "event-closed")
        try await expectEqual(platform.causes.totals(of: cause).count, 1)
    }

    @Test func concurrentDonationsThatOpenAnEventAllSucceed() async throws {
        let platform = platform
        let cause = try await oldCause()
        let distant = try distantDonor(cause)
        try await fill(donors)
        let given = try await give(to: cause, from: distant, before: .causeHomes) { [donors] in
            for user in donors where user != distant {
                _ = try? await platform.give([(cause, 1)], from: user, key: "g")
            }
        }
        expectEqual(given.status, 201)
        try await expectEqual(platform.causes.totals(of: cause).count, 50)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRetryInAnotherHomeDonatesOnce() async throws {
        let cause = try await platform.cause()
        try await fill(donors)
        for user in donors {
            platform.model.divide(into: 16)
            let first = try await platform.give([(cause, 3)], from: user, key: "g")
            platform.model.divide(into: 5)
            let second = try await platform.give([(cause, 3)], from: user, key: "g")
            expect(second.isReplay)
            expectEqual(second.ids, first.ids)
        }
        try await expectEqual(platform.causes.totals(of: cause).count, 50)
        try await expectEqual(platform.breaches(), [])
    }

    // MARK: Withdrawals

    private func portions(
        _ account: CauseAccount,
        _ amount: Int64,
        from transfer: Transfer? = nil
    ) async throws
        -> [CauseAccount.Portion]?
    { try await account.portions(of: amount, from: transfer?.causeHome, in: database.snapshot()) }

    /// Takes money out, as payouts do.
    private func pay(_ account: CauseAccount, _ portions: [CauseAccount.Portion]) async throws {
        let ids = try await platform.services.ids.mint(at: portions.map { _ in account.home })
        _ = try await database.transact { txn in
            for (portion, id) in zip(portions, ids) {
                let bank = LedgerAccount.platform(.bank, account.home)
                let transfer = account.debit(portion, to: bank, as: TransferID(id), .topUp, reference: 1)
                try Ledger.hold(transfer, since: platform.services.now, in: txn)
            }
        }
        let entries = try await platform.services.mintEntries(ids.count)
        _ = try await database.transact { txn in
            for (id, entry) in zip(ids, entries) {
                try await Ledger.resolve(TransferID(id), to: .posted(entry), in: txn)
            }
        }
    }

    @Test func allOfAnEventsMoneyCanBePaidOut() async throws {
        let cause = try await platform.cause()
        try await fill(donors)
        try await giveAll(cause)
        let account = CauseAccount(cause, TestDomain.usd)
        try await expectNil(portions(account, sum + 1))
        let all = try require(try await portions(account, sum))
        expectEqual(all.count, 12)
        expectEqual(all.reduce(0) { $0 + $1.amount }, sum)
        try await pay(account, all)
        try await expectEqual(account.available(in: database.snapshot()), 0)
        // The only violation is this payout's dangling reference.
        let rules = Set(try await Verification(database).run().breaches.map(\.rule))
        expectEqual(rules, ["top-up"])
    }

    @Test func aRefundDebitsTheHomeOfItsDonation() async throws {
        let cause = try await platform.cause()
        let distant = try distantDonor(cause)
        try await fill(donors)
        try await giveAll(cause)
        let id = TransferID(try await platform.give([(cause, 5)], from: distant, key: "refunded").ids[1])
        let transfer = try require(try await database.snapshot().transfer(id)?.record)
        let account = CauseAccount(cause, TestDomain.usd)
        let portions = try require(try await portions(account, 5, from: transfer))
        let refund = account.debit(portions[0], to: .wallet(distant), as: TransferID(64), .topUp, reference: 1)
        expectEqual(portions.count, 1)
        expectEqual(refund.causeHome, transfer.causeHome)
        expect(refund.causeHome != nil)
    }

    @Test func aSecondWithdrawalFailsOnTheBalanceBound() async throws {
        let cause = try await platform.cause()
        try await fill(donors)
        try await giveAll(cause)
        let account = CauseAccount(cause, TestDomain.usd)
        let portions = try require(try await portions(account, sum))
        try await pay(account, portions)
        do {
            try await pay(account, portions)
            Issue.record("money was paid out twice")
        } catch TransactionError.refused(.boundReached, let key) {
            let balances = Home.all.map { LedgerKeys.balance(of: .cause(cause), TestDomain.usd, in: $0).bytes }
            expectContains(balances, key)
        }
    }

    @Test func anEventsBalanceIsLimitedSoThatItsTotalCannotOverflow() async throws {
        let cause = try await platform.cause()
        try await fill([TestDomain.donor])
        let homes = PartitionHomes(around: Bucket(of: TestDomain.donor), in: database)
        let home = homes.home(for: Bucket(of: cause))
        let balance = LedgerKeys.balance(of: .cause(cause), TestDomain.usd, in: home)
        platform.model.damage(balance.bytes, .counter(Int64.max / 64))
        try await expectEqual(platform.give([(cause, 1)], key: "g").refusal, "balance-limit")
    }

    // MARK: Gifts from level 1

    @Test func giftsInTheEventsOwnHomeCountWithLaterOnes() async throws {
        let cause = try await oldCause("gifts-in-one-home")
        let entries = LedgerKeys.entries(of: .cause(cause)).range
        expectEqual(platform.model.contents.count { entries.contains($0.key) }, 50)
        try await giveAll(cause, key: "after")
        try await expectEqual(platform.causes.totals(of: cause).raised.amount, 2 * sum)
        try await expectEqual(platform.causes.history(of: cause, PageRequest()).page.items.count, 100)
        try await expectEqual(platform.breaches(), [])
    }
}
