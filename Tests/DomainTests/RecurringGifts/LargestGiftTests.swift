import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainNotifications
@testable import DomainPayments
@testable import DomainRecurringGifts

/// Named gifts to the most causes that are allowed, each of another organization with a webhook, and with all indexes
/// built. Each commit must fit into a transaction. A card of nil stands for the wallet.
@Suite struct LargestGiftTests {
    private static let share: Int64 = 10

    private let platform = RecurringFixture()
    private var shares: [(EventID, Int64)] = []
    private var webhooks: [WebhookID] = []

    init() async throws {
        let database = platform.services.database
        try await Backfills(database, capabilities: Capabilities.all).complete()
        try await platform.createDonor()
        try await platform.money.take(2 * Self.share * Int64(Gift.allocationsLimit), key: "t")
        for index in 0..<Gift.allocationsLimit {
            let owner = UserID(1_000 + UInt64(index))
            try await MoneyNode.createUser(owner, in: database)
            shares.append((try await platform.money.cause(by: owner), Self.share))
            webhooks.append(try await subscribe(.personal(owner)))
        }
    }

    @Test(arguments: [nil, "tok_ok"]) func aSingleGiftIsSettled(card: String?) async throws {
        if card == nil {
            try await expectEqual(platform.money.give(shares, key: "g").status, 201)
        } else {
            try await expectEqual(platform.cards.give(shares, key: "g").status, 201)
        }
        try await platform.runJobs()
        try await expectPayments(1)
    }

    @Test(arguments: [nil, "tok_ok"]) func aRecurringGiftIsStartedRenewedAndEnded(card: String?) async throws {
        let made = try await platform.make(shares, .weekly, from: card)
        expectEqual(made.status, 201)
        try await platform.runJobs()
        try await expectLastMessage(.recurringStarted)

        try await platform.runJobsEachDay(for: 8)
        try await expectPayments(2)

        try await platform.gifts.end(platform.gift(made).id, by: TestDomain.donor)
        try await platform.runJobs()
        try await expectLastMessage(.recurringEnded)
    }

    @Test(arguments: [nil, "tok_ok"]) func aRefundThatIsTooLargeAsksForParts(card: String?) async throws {
        let gift = try await card == nil ? platform.money.give(shares, key: "g") : platform.cards.give(shares, key: "g")
        func refund(_ parts: some Sequence<(EventID, Int64)>, key: String) async throws {
            let admin = TestDomain.organizer
            _ = try await platform.cards.refunds.refund(
                DonationID(gift.ids[0]),
                parts.map { Gift.Allocation(event: $0.0, amount: $0.1) },
                reason: nil,
                by: admin,
                isPrivileged: true,
                once: TestDomain.key(key, admin, route: "POST refunds")
            ) { _ in RecordedResponse(status: 201, content: []) }
        }
        let error = await expectThrows(DomainError.self) { try await refund(shares, key: "all") }
        expectContains("\(String(describing: error))", "several parts")
        try await refund(shares.prefix(50), key: "first")
        try await refund(shares.suffix(50), key: "second")
        try await platform.runJobs()
        for (cause, _) in shares { try await expectEqual(platform.cards.raised(by: cause), 0) }
        try await expectEqual(platform.cards.breaches(), [])
    }

    @Test func aChargebackPausesARecurringGift() async throws {
        let made = try await platform.make(shares, from: "tok_ok")
        try await platform.cards.disputes.heard(ofDispute: platform.cards.dispute())
        try await platform.runJobs()
        try await expectEqual(platform.gift(made).status, .paused)
        try await expectLastMessage(.recurringUpdated)
    }

    private func subscribe(_ organization: OrganizationID) async throws -> WebhookID {
        let webhook = Webhook(
            id: WebhookID(try await platform.services.ids.mint(at: [Home(of: organization)])[0]),
            organization: organization,
            url: "https://example.org/hook",
            events: RecurringGiftPayload.types,
            key: Array(repeating: 1, count: Webhook.keyBytes),
            createdAt: platform.now()
        )
        _ = try await platform.services.database.transact { txn in try await txn.insert(webhook) }
        return webhook.id
    }

    private func expectPayments(_ count: Int) async throws {
        try await expectEqual(platform.outcomes(), Array(repeating: .succeeded, count: count))
        for (cause, amount) in shares {
            try await expectEqual(platform.cards.raised(by: cause), amount * Int64(count))
        }
        try await expectEqual(platform.cards.breaches(), [])
    }

    private func expectLastMessage(_ type: WebhookEvent) async throws {
        let snapshot = try await platform.services.database.snapshot()
        for webhook in webhooks {
            let list = NotificationKeys.deliveries(to: webhook)
            let newest = try await snapshot.page(Delivery.ofWebhook, under: list, PageRequest(limit: 1)).items.first
            expectEqual(newest?.record.kind, type.name)
        }
    }
}
