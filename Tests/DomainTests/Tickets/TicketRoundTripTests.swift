import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainNotifications
@testable import DomainTickets

/// A sale avoids reads, and the cache that allows this never changes a result.
@Suite struct TicketRoundTripTests {
    private let platform = TicketFixture()
    private let buyer = TicketFixture.buyer

    private func hold() async throws -> IdempotentResult {
        let event = try await platform.event(capacity: 10)
        let type = try await platform.type(of: event, price: 500)
        try await platform.fund(buyer, 500)
        return try await platform.reserve([(type, 1)], at: event, key: "a")
    }

    @Test func aHoldOfThisNodeIsPaidWithoutARead() async throws {
        let reserved = try await hold()
        let before = platform.model.reads
        try await expectEqual(platform.pay(reserved, key: "a").codes.count, 1)
        expectEqual(platform.model.reads, before)
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aCachedHoldThatWasReleasedIsNotSold() async throws {
        let reserved = try await hold()
        try await platform.tickets.reservations.release(ReservationID(try require(reserved.ids.first)), by: buyer)
        let error = await expectThrows(DomainError.self) { try await platform.pay(reserved, key: "a") }
        expectEqual(error?.code, "hold-expired")
        try await expectEqual(platform.available(), 500)
        try await expectEqual(platform.breaches(), [])
    }

    /// The wallet is empty after the first payment, but that is not the reason for the refusal.
    @Test func aCachedHoldThatWasPaidAtAnotherNodeIsAlreadyPaid() async throws {
        let reserved = try await hold()
        let id = ReservationID(try require(reserved.ids.first))
        let cache = platform.tickets.reservations.context.recentHolds
        let cached = try require(cache.take(id, of: buyer, at: platform.services.now))
        try await expectEqual(platform.pay(reserved, key: "a").codes.count, 1)
        cache.insert(cached)
        try await expectEqual(platform.pay(reserved, key: "b").refusal, "already-paid")
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aCachedHoldIsNotServedToAnotherUser() async throws {
        let reserved = try await hold()
        try await platform.fund(UserID(8))
        await expectThrows(DomainError.notFound) { try await platform.pay(reserved, by: UserID(8), key: "a") }
        try await expectEqual(platform.pay(reserved, key: "a").codes.count, 1)
    }

    @Test func aHoldNearItsEndIsRead() async throws {
        let reserved = try await hold()
        platform.model.advance(by: .seconds(TicketSettings().holdSeconds) - RecentHolds.margin / 2)
        let before = platform.model.reads
        try await expectEqual(platform.pay(reserved, key: "a").codes.count, 1)
        expectComparison(platform.model.reads, >, before)
    }

    @Test func theNotificationsOfABatchShareTheirReads() async throws {
        let first = try await platform.event()
        let second = try await platform.event()
        let types = [
            (first, try await platform.type(of: first) { $0.name = "Walker" }),
            (second, try await platform.type(of: second) { $0.name = "Runner" }),
        ]
        let accounts = Accounts(platform.services, secrets: SeededSecrets())
        let name = try require(Username("ada"))
        let profile = Profile(name: "Ada", email: "ada@example.org")
        let user = try await accounts.signUp(.init(username: name, passwordHash: "", profile: profile)).record.id
        var counts: [Int] = []
        for purchases in [2, 6] {
            for number in 0..<purchases {
                let (event, type) = types[number % 2]
                _ = try await platform.buy([(type, 1)], at: event, by: user, key: "\(purchases)-\(number)")
            }
            let jobs = try await platform.tickets.reservations.list(of: user, PageRequest(limit: purchases)).items
                .map { TicketsBought($0.reservation).encoded }
            guard
                case .commit(.together(let plan)) = TicketsBought.handler(
                    Notifier(settings: NotificationSettings()),
                    []
                )
                .work
            else {
                throw RecordError("the handler does not plan batches")
            }
            let snapshot = try await platform.services.database.snapshot()
            let before = platform.model.reads
            _ = try await plan(
                jobs,
                JobGroup(at: Home(of: user), platform.services, now: platform.services.now, snapshot)
            )
            counts.append(platform.model.reads - before)
        }
        expectEqual(counts[0], counts[1])
        try await platform.runJobs()
        let notices = try await platform.notifications.inbox.list(of: user, PageRequest()).items
            .filter { $0.subject.type == "reservation" }
        expectEqual(Set(notices.map(\.subject)).count, 8)
        for name in ["Walker", "Runner"] { expectEqual(notices.count { $0.text.contains("1 × \(name)") }, 4) }
    }
}
