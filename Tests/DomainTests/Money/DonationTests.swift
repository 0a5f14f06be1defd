import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainDonations

@Suite struct DonationTests {
    private let platform = TestDomain()

    @Test func oneGiftToThreeCausesIsOneCharge() async throws {
        let causes = [try await platform.cause(), try await platform.cause(), try await platform.cause()]
        try await platform.take(100, key: "a")
        let given = try await platform.give(zip(causes, [10, 20, 30]).map { ($0, $1) }, key: "g")
        expectEqual(given.status, 201)
        expectEqual(given.ids.count, 4)
        try await expectEqual(platform.available(), 40)
        for (cause, amount) in zip(causes, [10, 20, 30] as [Int64]) {
            let totals = try await platform.causes.totals(of: cause)
            expectEqual(totals.raised.amount, amount)
            expectEqual(totals.count, 1)
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aGiftToAHundredCausesIsOneCommit() async throws {
        var causes: [EventID] = []
        for _ in 0..<Gift.allocationsLimit { causes.append(try await platform.cause()) }
        try await platform.take(100, key: "a")
        try await expectEqual(platform.give(causes.map { ($0, 1) }, key: "g").ids.count, 101)
        try await expectEqual(platform.available(), 0)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aGiftReadsNothing() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        // Any read would now fail with `snapshotTooOld`.
        platform.model.forget(before: .max)
        try await expectEqual(platform.give([(cause, 10)], key: "g").status, 201)
    }

    @Test func oneClosedCauseRefusesTheWholeDonation() async throws {
        let open = try await platform.cause()
        let closed = try await platform.cause()
        try await platform.bring(closed, to: .closed)
        try await platform.take(100, key: "a")
        try await expectEqual(platform.give([(open, 10), (closed, 10)], key: "g").refusal, "event-closed")
        try await expectEqual(platform.available(), 100)
        try await expectEqual(platform.causes.totals(of: open).count, 0)
    }

    @Test func validationErrorsNameTheirField() async throws {
        let cause = try await platform.cause()
        let yen = try await platform.cause(TestDomain.jpy)
        try await platform.take(100, key: "a")
        let bad: [([(EventID, Int64)], String)] = [
            ([], "/allocations"), ([(cause, 0)], "/allocations/0/amount"), ([(cause, -5)], "/allocations/0/amount"),
            ([(cause, .max)], "/allocations/0/amount"), ([(cause, 1), (cause, 1)], "/allocations/1/eventId"),
            ([(cause, 1), (EventID(12_345), 1)], "/allocations/1/eventId"), ([(yen, 1)], "/currency"),
            (Array(repeating: (cause, 1), count: 101), "/allocations"),
        ]
        for (allocations, pointer) in bad {
            do {
                try await platform.give(allocations, key: "g")
                Issue.record("\(pointer) was accepted")
            } catch let error as DomainError {
                expectEqual(error.kind, .invalid)
                expectEqual(error.faults.first?.pointer, pointer)
            }
        }
        // Nothing was recorded: the key is free.
        try await expectEqual(platform.give([(cause, 1)], key: "g").status, 201)
    }

    @Test func validationErrorsPrecedeInsufficientFunds() async throws {
        let cause = try await platform.cause()
        await expectThrows(DomainError.self) { try await platform.give([(cause, 1), (EventID(5), 1)], key: "g") }
        try await expectEqual(platform.give([(cause, 1)], key: "g").refusal, "insufficient-funds")
    }

    @Test func reusingAKeyWithAnotherBodyIsRefused() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        try await platform.give([(cause, 1)], key: "g", body: 1)
        await expectThrows(DomainError.keyReused) { try await platform.give([(cause, 2)], key: "g", body: 2) }
        try await expectEqual(platform.available(), 99)
    }

    @Test func idempotencyKeysAreScopedToTheUser() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, by: UserID(1), key: "a")
        try await platform.take(100, by: UserID(2), key: "a")
        try await platform.give([(cause, 1)], from: UserID(1), key: "g", body: 1)
        try await expectEqual(platform.give([(cause, 2)], from: UserID(2), key: "g", body: 2).isReplay, false)
        try await expectEqual(platform.causes.totals(of: cause).count, 2)
    }

    @Test func eachDonationSchedulesOneReceipt() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        for _ in 0..<3 { try await platform.give([(cause, 1)], key: "g") }
        let jobs = platform.model.contents.filter {
            $0.key[3] == Table.jobs.rawValue && $0.key[12] == DonationSettled.kind.rawValue
        }
        expectEqual(jobs.count, 1)
    }

    // MARK: Histories

    @Test func historiesAreNewestFirstAndTheirCursorsStable() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        for amount in 1...5 { try await platform.give([(cause, Int64(amount))], key: "\(amount)") }
        let first = try await platform.donations.history(of: TestDomain.donor, PageRequest(limit: 2))
        expectEqual(first.items.map(\.record.total.amount), [5, 4])
        try await platform.give([(cause, 6)], key: "6")
        let second = try await platform.donations.history(
            of: TestDomain.donor,
            PageRequest(limit: 2, after: first.next)
        )
        expectEqual(second.items.map(\.record.total.amount), [3, 2])
        let ofCause = try await platform.causes.history(of: cause, PageRequest(limit: 4)).page
        expectEqual(ofCause.items.map(\.entry.money.amount), [6, 5, 4, 3])
        let rest = try await platform.causes.history(of: cause, PageRequest(after: ofCause.next)).page
        expectEqual(rest.items.map(\.entry.money.amount), [2, 1])
        expectNil(rest.next)
    }

    @Test func totalsAndHistoriesSupportHistoricalReads() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        try await platform.give([(cause, 10)], key: "1")
        let then = try await platform.services.database.snapshot().timestamp
        try await platform.give([(cause, 20)], key: "2")
        try await expectEqual(platform.causes.totals(of: cause, at: then).raised.amount, 10)
        try await expectEqual(platform.causes.totals(of: cause).raised.amount, 30)
        try await expectEqual(platform.causes.history(of: cause, PageRequest(), at: then).page.items.count, 1)
        let held = try await platform.wallets.balances(of: TestDomain.donor, at: then)
        expectEqual(held.map(\.available.amount), [90])
    }

    @Test func historicalPagesSkipNewerEntries() async throws {
        let cause = try await platform.cause()
        try await platform.take(10_000, key: "a")
        try await platform.give([(cause, 10)], key: "old")
        let then = try await platform.services.database.snapshot().timestamp
        // More entries than a single scan skips.
        for number in 0..<700 { try await platform.give([(cause, 1)], key: "\(number)") }
        let one = PageRequest(limit: 1)
        let ofCause = try await platform.causes.history(of: cause, one, at: then).page
        expectEqual(ofCause.items.map(\.entry.money.amount), [10])
        expectNil(ofCause.next)
        let ofDonor = try await platform.donations.history(of: TestDomain.donor, one, at: then)
        expectEqual(ofDonor.items.map(\.record.total.amount), [10])
        expectNil(ofDonor.next)
    }

    // MARK: Visibility

    @Test func anAnonymousDonationHidesItsDonor() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        try await platform.give([(cause, 1)], key: "1", isAnonymous: true)
        try await platform.give([(cause, 2)], key: "2")
        let organizer = TestDomain.organizer
        let (viewer, page) = try await platform.causes.history(of: cause, for: organizer, PageRequest())
        expectEqual(page.items.map { $0.donor(for: viewer) }, [TestDomain.donor, nil])
        for user in [UserID(55), TestDomain.donor, nil] {
            let (viewer, page) = try await platform.causes.history(of: cause, for: user, PageRequest())
            expectEqual(viewer, .anybody)
            expectEqual(page.items.map { $0.donor(for: viewer) }, [nil, nil])
        }
    }

    /// The creator of an organization's event loses access together with their role.
    @Test func onlyCurrentOrganizersSeeAnOrganizationsDonors() async throws {
        let cause = try await platform.cause(organization: OrganizationID(5))
        try await platform.take(100, key: "a")
        let given = try await platform.give([(cause, 2)], key: "g", message: "Good luck")
        let others = Causes(platform.services, organizers: OtherOrganizer())
        for (causes, organizer, stranger) in [
            (platform.causes, TestDomain.organizer, UserID(91)), (others, UserID(91), TestDomain.organizer),
        ] {
            let (viewer, page) = try await causes.history(of: cause, for: organizer, PageRequest())
            expectEqual(page.items.map { $0.donor(for: viewer) }, [TestDomain.donor])
            expectEqual(page.items.map { $0.message(for: viewer) }, ["Good luck"])
            try await expectEqual(causes.history(of: cause, for: stranger, PageRequest()).viewer, .anybody)
            let id = TransferID(given.ids[1])
            expect(!(try await causes.transaction(id, for: organizer, isPrivileged: false).isGiver))
            await expectThrows(DomainError.notFound) {
                try await causes.transaction(id, for: stranger, isPrivileged: false)
            }
        }
    }

    /// User 91 is the only organizer of every organization.
    private struct OtherOrganizer: Organizers {
        func mayOrganize(
            _ user: UserID,
            for organization: OrganizationID,
            in view: some RecordView
        ) async throws(TransactionError) -> Bool { user == UserID(91) }
    }

    /// A public transaction id encodes the cause's home, not the donor's.
    @Test func aTransactionIDRevealsNothingAboutTheDonor() async throws {
        let cause = try await platform.cause()
        for user in 1...20 as ClosedRange<UInt64> {
            try await platform.take(10, by: UserID(user), key: "a")
            let id = TransferID(try await platform.give([(cause, 1)], from: UserID(user), key: "g").ids[1])
            expectEqual(Home(namedBy: id), Home(of: cause))
        }
    }

    @Test func aTransactionIsVisibleOnlyToItsParties() async throws {
        let cause = try await platform.cause()
        try await platform.take(100, key: "a")
        let given = try await platform.give([(cause, 1)], key: "g", isAnonymous: true)
        let id = TransferID(given.ids[1])
        expect(try await platform.causes.transaction(id, for: TestDomain.donor, isPrivileged: false).isGiver)
        expect(!(try await platform.causes.transaction(id, for: TestDomain.organizer, isPrivileged: false).isGiver))
        // An administrator sees the donation, but not the donor.
        expect(!(try await platform.causes.transaction(id, for: UserID(1), isPrivileged: true).isGiver))
        await expectThrows(DomainError.notFound) {
            try await platform.causes.transaction(id, for: UserID(8), isPrivileged: false)
        }
        let donation = DonationID(given.ids[0])
        try await expectEqual(
            platform.donations.donation(donation, for: TestDomain.donor, isPrivileged: false).record.id,
            donation
        )
        await expectThrows(DomainError.notFound) {
            try await platform.donations.donation(donation, for: UserID(1), isPrivileged: true)
        }
        await expectThrows(DomainError.notFound) {
            try await platform.donations.donation(donation, for: TestDomain.organizer, isPrivileged: false)
        }
    }
}
