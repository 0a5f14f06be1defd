import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainDonations
@testable import DomainEvents
@testable import DomainNotifications
@testable import DomainPayments

/// Recipients, content and deduplication of notifications.
@Suite struct NotificationTests {
    /// A donor who donates 12.50 dollars to an organizer's personal event.
    private struct DonationFixture {
        let jobs: TestDomain
        let donor: UserID
        let organizer: UserID
        let event: EventID

        init(_ jobs: TestDomain = TestDomain()) async throws {
            self.jobs = jobs
            donor = try await jobs.user("ada").record.id
            organizer = try await jobs.user("grace").record.id
            let draft = Events.Draft(
                owner: organizer,
                currency: TestDomain.usd,
                details: EventDetails(name: "A well for the village")
            )
            let made = try await events(jobs).make(draft, once: nil) { event in
                RecordedResponse(status: 201, content: Array(event.id.description.utf8))
            }
            event = EventID(try require(made.ids.first))
            let topUps = TopUps(jobs.services, gateway: SandboxGateway())
            let key = TestDomain.key("top-up", donor, route: "POST /v1/wallet/top-ups")
            _ = try await topUps.take(Money(10_000, TestDomain.usd), from: "tok_ok", once: key) { _ in
                RecordedResponse(status: 201, content: [])
            }
        }

        func give(_ key: String = "gift") async throws {
            let gift = Gift(donor: donor, allocations: [.init(event: event, amount: 1_250)], currency: TestDomain.usd)
            _ = try await Donations(jobs.services).give(gift, once: TestDomain.key(key, donor)) { _ in
                RecordedResponse(status: 201, content: [])
            }
        }

        func webhook(_ events: [WebhookEvent]? = nil) async throws -> Webhook {
            try await jobs.notifications.webhooks.make(
                url: "https://example.org/hook",
                events: events,
                for: .personal(organizer),
                by: organizer
            ).record
        }

        func status(of webhook: WebhookID) async throws -> Webhook.Status {
            try await jobs.notifications.webhooks.webhook(webhook, by: organizer).record.effectiveStatus
        }

        func change(_ name: String) async throws {
            let events = events(jobs)
            let version = try await events.event(event).version
            _ = try await events.change(event, seen: version, by: organizer) { event in
                var details = event.details
                details.name = name
                return details
            }
        }
    }

    private static func events(_ jobs: TestDomain) -> Events {
        Events(jobs.services, organizers: Organizations(jobs.services))
    }

    private static func field(_ name: String, _ message: String) -> String? {
        let head = message.components("\r\n").prefix { !$0.isEmpty }
        return head.first { $0.hasPrefix("\(name): ") }.map { String($0.dropFirst(name.utf8.count + 2)) }
    }

    @Test func aGiftMakesOneReceiptInTheInboxAndOneMail() async throws {
        let given = try await DonationFixture()
        try await given.jobs.runJobs()
        try await given.give()
        try await given.give()
        try await given.jobs.runJobs()
        try await given.jobs.runJobsNowAndAfter(.seconds(3_600), steps: 4)
        let inbox = try await given.jobs.notifications.inbox.list(of: given.donor, PageRequest()).items
        expectEqual(inbox.map(\.kind), ["donation-receipt", "welcome"])
        expectEqual(inbox.first?.title, "Receipt for your gift of 12.50 USD")
        expectEqual(inbox.first?.text.contains("12.50 USD: A well for the village"), true)
        let receipts = await given.jobs.outside.messages.filter { Self.field("Gala-Notice", $0) == "donation-receipt" }
        expectEqual(receipts.count, 1)
        await expectEqual(given.jobs.outside.mails.last?.recipient, "ada@example.org")
        expectNil(Self.field("Gala-Repeat", receipts[0]))
    }

    @Test func batchedReceiptsKeepTheOrderOfDonations() async throws {
        let given = try await DonationFixture()
        try await given.jobs.runJobs()
        _ = try await given.webhook([.donationReceived])
        for number in 0..<5 { try await given.give("gift \(number)") }
        try await given.jobs.runJobs()
        let inbox = try await given.jobs.notifications.inbox.list(of: given.donor, PageRequest()).items
        let receipts = inbox.filter { $0.kind == "donation-receipt" }
        expectEqual(receipts.count, 5)
        expectEqual(receipts.map(\.subject.id), receipts.map(\.subject.id).sorted(by: >))
        expectAll(receipts) { $0.text.contains("12.50 USD: A well for the village") }
        let notices = await given.jobs.outside.messages.map { Self.field("Gala-Notice", $0) }
        expectEqual(notices.count { $0 == "donation-receipt" }, 5)
        await expectEqual(given.jobs.outside.posts.count, 5)
    }

    @Test func onlyALostResponseDuplicatesAMailAndItKeepsItsID() async throws {
        let jobs = TestDomain()
        await jobs.outside.answer([
            .refusedForNow(reason: "451 later"), .unanswered(reason: "no reply"), .done,
        ])
        let user = try await jobs.user("ada").record.id
        try await jobs.runJobsNowAndAfter(.seconds(600), steps: 20)
        let mails = await jobs.outside.messages
        expectEqual(mails.count, 3)
        expectEqual(Set(mails.map { Self.field("Message-ID", $0) }).count, 1)
        expectEqual(mails.map { Self.field("Gala-Repeat", $0) }, [nil, nil, "3"])
        let delivery = try require(try await jobs.notifications.deliveries.list(.init(), PageRequest()).items.first)
        expectEqual(delivery.status, .delivered)
        expect(delivery.isRepeat)
        expectEqual(delivery.tries.map(\.error), ["451 later", "no reply", nil])
        var filter = Deliveries.Filter()
        filter.user = user
        try await expectEqual(jobs.notifications.deliveries.list(filter, PageRequest()).items.count, 1)
        filter.status = .dead
        expectEmpty(try await jobs.notifications.deliveries.list(filter, PageRequest()).items)
    }

    @Test func mailsWaitWhileNoMailServerIsConfigured() async throws {
        let jobs = TestDomain()
        await jobs.outside.answer([.refusedForNow(reason: "451 later")])
        _ = try await jobs.user("ada")
        try await jobs.runJobs()
        let without = TestDomain(jobs.model, settings: NotificationSettings())
        try await without.runJobsNowAndAfter(.seconds(60), steps: 6)
        expectEmpty(await without.outside.mails)
        try await jobs.runJobsNowAndAfter(.seconds(3_600), steps: 10)
        await expectEqual(jobs.outside.mails.count, 2)
    }

    @Test func anUnknownMailboxGetsOnlyPasswordResetsUntilTheAddressIsChanged() async throws {
        let jobs = TestDomain()
        await jobs.outside.answer([.refusedForGood(reason: "550 5.1.1 unknown", isRecipient: true)])
        let user = try await jobs.user("ada")
        try await jobs.runJobs()
        let inbox = jobs.notifications.inbox
        expect(try await inbox.preferences(of: user.record.id).isBounced)
        let welcome = try require(try await jobs.notifications.deliveries.list(.init(), PageRequest()).items.first)
        _ = try await jobs.notifications.deliveries.redeliver(welcome.id)
        try await jobs.runJobs()
        await expectEqual(jobs.outside.mails.count, 1)

        try await jobs.accounts.askForReset(of: user.record.username)
        try await jobs.runJobs()
        await expectEqual(jobs.outside.mails.count, 2)
        await expectEqual(jobs.outside.messages.last?.contains("Gala-Notice: password-reset"), true)

        _ = try await jobs.accounts.update(user.record.id, ifVersion: user.version) { $0.email = "ada@example.com" }
        expect(try await !inbox.preferences(of: user.record.id).isBounced)
        _ = try await jobs.notifications.deliveries.redeliver(welcome.id)
        try await jobs.runJobs()
        await expectEqual(jobs.outside.mails.count, 3)
    }

    @Test func aRefusedMailShowsItsReasonAndArrivesOnceTheServerIsRepaired() async throws {
        let jobs = TestDomain()
        await jobs.outside.answer([.refusedForNow(reason: "550 relay not permitted")])
        let user = try await jobs.user("ada")
        try await jobs.runJobs()
        let deliveries = jobs.notifications.deliveries
        let waiting = try require(try await deliveries.list(.init(), PageRequest()).items.first)
        expectEqual(waiting.status, .waiting)
        expectEqual(waiting.tries.last?.error, "550 relay not permitted")
        try await jobs.runJobsNowAndAfter(.seconds(60), steps: 2)
        try await expectEqual(deliveries.list(.init(), PageRequest()).items.first?.status, .delivered)
        expect(try await !jobs.notifications.inbox.preferences(of: user.record.id).isBounced)
    }

    @Test func notificationsFollowUserPreferences() async throws {
        let given = try await DonationFixture()
        let inbox = given.jobs.notifications.inbox
        var change = PreferencesChange()
        change.language = .german
        change.phone = "+4930901820"
        change.topics = [.receipts: [.email, .sms, .push]]
        let known = try await inbox.preferences(of: given.donor)
        _ = try await inbox.change(change, of: given.donor, ifVersion: known.version)
        await expectThrows(DomainError.stale) {
            _ = try await inbox.change(change, of: given.donor, ifVersion: known.version)
        }
        change.topics = [.account: [.inbox]]
        let now = try await inbox.preferences(of: given.donor)
        let wrong = change
        await expectThrows(DomainError.self) {
            _ = try await inbox.change(wrong, of: given.donor, ifVersion: now.version)
        }
        let device = try await inbox.addDevice(token: "phone-1", of: given.donor)
        try await expectEqual(inbox.addDevice(token: "phone-1", of: given.donor), device)
        try await given.jobs.runJobs()
        try await given.give()
        try await given.jobs.runJobs()
        try await expectEqual(inbox.list(of: given.donor, PageRequest()).items.map(\.kind), ["welcome"])
        let bodies = await given.jobs.outside.bodies
        expectContains(bodies, "sms +4930901820 Beleg für Ihre Spende von 12,50 USD")
        expectContains(bodies, "push phone-1 Beleg für Ihre Spende von 12,50 USD")
    }

    @Test func markingAsReadDoesNotAffectLaterNotifications() async throws {
        let given = try await DonationFixture()
        try await given.jobs.runJobs()
        let inbox = given.jobs.notifications.inbox
        let first = try require(try await inbox.list(of: given.donor, PageRequest()).items.first)
        try await inbox.read(upTo: first.id, by: given.donor)
        try await inbox.read(upTo: first.id, by: given.donor)
        try await given.give()
        try await given.jobs.runJobs()
        var filter = Inbox.Filter()
        filter.isUnread = true
        try await expectEqual(
            inbox.list(of: given.donor, PageRequest(), filter).items.map(\.kind),
            ["donation-receipt"]
        )
        let all = try await inbox.list(of: given.donor, PageRequest()).items
        expectEqual(all.map { $0.readAt != nil }, [false, true])
        await expectThrows(DomainError.self) { try await inbox.read(upTo: first.id, by: given.organizer) }
    }

    // MARK: Password resets

    private static func token(_ message: String) throws -> String {
        let text = message.replacing("=\r\n", with: "").replacing("=3D", with: "=")
        let start = try require(text.firstRange(of: "#token=")).upperBound
        return String(text[start...].prefix(43))
    }

    @Test func aPasswordIsResetOnceByTheNewestLink() async throws {
        let jobs = TestDomain()
        let user = try await jobs.user("ada").record
        for _ in 0..<2 {
            try await jobs.accounts.askForReset(of: user.username)
            try await jobs.runJobsNowAndAfter(.seconds(1))
        }
        let mails = await jobs.outside.messages.filter { Self.field("Gala-Notice", $0) == "password-reset" }
        expectEqual(mails.count, 2)
        let old = try Self.token(mails[0])
        let new = try Self.token(mails[1])
        await expectThrows(Accounts.resetExpired) {
            _ = try await jobs.accounts.completeReset(old, passwordHash: "x")
        }
        _ = try await jobs.accounts.completeReset(new, passwordHash: "new hash")
        try await expectEqual(jobs.accounts.loginCandidate(user.id).passwordHash, "new hash")
        await expectThrows(Accounts.resetExpired) {
            _ = try await jobs.accounts.completeReset(new, passwordHash: "x")
        }
        try await jobs.runJobs()
        expect(await jobs.outside.messages.contains { Self.field("Gala-Notice", $0) == "password-changed" })
        let stored = jobs.model.contents.contains { entry in
            if case .bytes(let bytes) = entry.entry.content {
                String(decoding: bytes, as: UTF8.self).contains(new)
            } else {
                false
            }
        }
        expect(!stored, "the store has the token")
    }

    @Test func resetLinksExpireAfterHalfAnHourAndAreLimitedToFiveAnHour() async throws {
        let jobs = TestDomain()
        let user = try await jobs.user("ada").record
        for _ in 0..<9 {
            try await jobs.accounts.askForReset(of: user.username)
            try await jobs.runJobsNowAndAfter(.seconds(1))
        }
        let mails = await jobs.outside.messages.filter { Self.field("Gala-Notice", $0) == "password-reset" }
        expectEqual(mails.count, 5)
        let token = try Self.token(try require(mails.last))
        try await jobs.accounts.checkReset(token)
        try await jobs.runJobsNowAndAfter(.seconds(1_800))
        await expectThrows(Accounts.resetExpired) { try await jobs.accounts.checkReset(token) }
        try await jobs.accounts.askForReset(of: try require(Username("nobody")))
        try await jobs.runJobs()
        await expectEqual(jobs.outside.mails.count, 6)
    }

    // MARK: Webhooks

    @Test func aWebhookReceivesAnEventsChangesInOrder() async throws {
        let given = try await DonationFixture()
        _ = try await given.webhook([.eventUpdated, .eventCancelled])
        await given.jobs.outside.answer([.refusedForNow(reason: "500"), .refusedForNow(reason: "500")])
        for name in ["One", "Two", "Three"] { try await given.change(name) }
        try await given.give()
        try await given.jobs.runJobsNowAndAfter(.seconds(900), steps: 60)
        let bodies = await given.jobs.outside.bodies.map { $0.split(separator: " ").last.map(String.init) ?? "" }
        expectEqual(bodies.suffix(2), ["Two", "Three"])
        expectEqual(Set(bodies.dropLast(2)), ["One"])
    }

    @Test func requestsAreSignedByBothKeysForADay() async throws {
        let given = try await DonationFixture()
        let webhook = try await given.webhook()
        let webhooks = given.jobs.notifications.webhooks
        _ = try await webhooks.replaceKey(of: webhook.id, by: given.organizer)
        try await given.give()
        try await given.jobs.runJobs()
        let post = try require(await given.jobs.outside.posts.last)
        let fields = Dictionary(uniqueKeysWithValues: post.headers.map { ($0.name, $0.value) })
        let id = try require(fields["webhook-id"])
        let time = try require(fields["webhook-timestamp"])
        let signatures = try require(fields["webhook-signature"]).split(separator: " ")
        expectEqual(signatures.count, 2)
        let secret = try require(Base64.decodePadded(webhook.secret.dropFirst(6)))
        let digest = SeededSecrets().digest(Array("\(id).\(time).".utf8) + post.body, key: secret)
        expectEqual(signatures.last, "v1,\(Base64.encodePadded(digest))")
        expectEqual(post.author, .user)
        expectPrefix(String(decoding: post.body, as: UTF8.self), "donation.received")
        try await given.jobs.runJobsNowAndAfter(.seconds(86_401))
        _ = try await webhooks.test(webhook.id, by: given.organizer)
        try await given.jobs.runJobs()
        let last = await given.jobs.outside.posts.last?.headers.first { $0.name == "webhook-signature" }
        expectEqual(last?.value.split(separator: " ").count, 1)
    }

    @Test func aWebhookIsDisabledOnlyWhenADeliveryHasUsedUpItsRetries() async throws {
        let given = try await DonationFixture()
        let id = try await given.webhook().id
        try await given.jobs.runJobsNowAndAfter(.days(4))
        await given.jobs.outside.answer([.refusedForNow(reason: "HTTP 503")])
        try await given.change("One")
        try await given.jobs.runJobsNowAndAfter(.minutes(1))
        await expectEqual(given.jobs.outside.posts.count, 2)
        try await expectEqual(given.status(of: id), .active)

        await given.jobs.outside.answer(Array(repeating: .refusedForNow(reason: "HTTP 503"), count: 100))
        try await given.change("Two")
        try await given.jobs.runJobsNowAndAfter(.hours(70), steps: 10)
        try await expectEqual(given.status(of: id), .active)
        try await given.jobs.runJobs(after: .hours(8))
        try await expectEqual(given.status(of: id), .disabled)
    }

    @Test func anOutageUsesUpNoRetries() async throws {
        let given = try await DonationFixture()
        let id = try await given.webhook().id
        try await given.jobs.runJobs()
        await given.jobs.outside.answer(Array(repeating: .refusedForNow(reason: "HTTP 503"), count: 2))
        try await given.change("One")
        try await given.jobs.runJobsNowAndAfter(.days(4))
        try await given.jobs.runJobs(after: .minutes(1))
        await expectEqual(given.jobs.outside.posts.count, 3)
        try await expectEqual(given.status(of: id), .active)
    }

    @Test func aRejectedTestDisablesNoWebhook() async throws {
        let given = try await DonationFixture()
        let id = try await given.webhook().id
        try await given.jobs.runJobs()
        await given.jobs.outside.answer(Array(repeating: .refusedForNow(reason: "HTTP 400"), count: 100))
        _ = try await given.jobs.notifications.webhooks.test(id, by: given.organizer)
        try await given.jobs.runJobsNowAndAfter(.days(5), steps: 15)
        await expectEqual(given.jobs.outside.posts.count, 12)
        try await expectEqual(given.status(of: id), .active)
    }

    @Test func anEndedWebhookGetsWhatItMissedInOrderOnceItIsEnabled() async throws {
        let given = try await DonationFixture()
        let id = try await given.webhook().id
        let webhooks = given.jobs.notifications.webhooks
        try await given.jobs.runJobs()
        _ = try await given.jobs.accounts.endSessions(of: given.organizer, Actor(user: UserID(1 << 40), roles: .admin))
        try await expectEqual(given.status(of: id), .disabled)
        for name in ["One", "Two"] { try await given.change(name) }
        try await given.jobs.runJobsNowAndAfter(.days(10), steps: 10)
        let rotated = try await webhooks.replaceKey(of: id, by: given.organizer)
        try await given.change("Three")
        try await given.jobs.runJobsNowAndAfter(.hours(1))
        await expectEmpty(given.jobs.outside.posts)
        let inbox = try await given.jobs.notifications.inbox.list(of: given.organizer, PageRequest()).items
        expectEqual(inbox.count { $0.kind == "webhook-paused" }, 1)

        var change = Webhooks.Change()
        change.status = .active
        _ = try await webhooks.change(id, change, ifVersion: rotated.version, by: given.organizer)
        // The days of waiting do not count as retries.
        await given.jobs.outside.answer([.refusedForNow(reason: "HTTP 503")])
        try await given.jobs.runJobsNowAndAfter(.hours(9), steps: 9)
        let names = await given.jobs.outside.bodies.map { $0.split(separator: " ").last.map(String.init) ?? "" }
        expectEqual(names, ["One", "One", "Two", "Three"])
        try await expectEqual(given.status(of: id), .active)
    }

    @Test func aGoneWebhookIsDisabledAndItsOwnerNotified() async throws {
        let given = try await DonationFixture()
        let webhook = try await given.webhook()
        try await given.jobs.runJobs()
        await given.jobs.outside.answer([.refusedForGood(reason: "410")])
        try await given.change("One")
        try await given.jobs.runJobsNowAndAfter(.seconds(10), steps: 3)
        let webhooks = given.jobs.notifications.webhooks
        try await expectEqual(webhooks.webhook(webhook.id, by: given.organizer).record.status, .disabled)
        let inbox = try await given.jobs.notifications.inbox.list(of: given.organizer, PageRequest()).items
        expectEqual(inbox.first?.kind, "webhook-disabled")
        let mail = try require(await given.jobs.outside.messages.last)
        let link = try require(Self.field("List-Unsubscribe", mail))
        let token = try require(link.split(separator: "/").last).dropLast()
        try await given.jobs.notifications.inbox.unsubscribe(String(token))
        let chosen = try await given.jobs.notifications.inbox.preferences(of: given.organizer).chosen
        expectEqual(chosen.channels(of: .events), [.inbox])
        await expectThrows(DomainError.notFound) { _ = try await webhooks.webhook(webhook.id, by: given.donor) }
    }
}

extension String {
    fileprivate func components(_ separator: String) -> [String] {
        var parts: [String] = []
        var rest = self[...]
        while let found = rest.firstRange(of: separator) {
            parts.append(String(rest[..<found.lowerBound]))
            rest = rest[found.upperBound...]
        }
        return parts + [String(rest)]
    }
}
