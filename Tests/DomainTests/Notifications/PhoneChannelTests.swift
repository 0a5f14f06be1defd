import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import Domain
@testable import DomainAccounts
@testable import DomainCore
@testable import DomainNotifications

/// Web Push and Twilio, up to the transport.
@Suite struct PhoneChannelTests {
    private static let phone = "+4915112345678"

    private struct PhoneFixture: DomainFixture {
        let jobs: TestDomain
        let user: UserID
        let session: SessionID

        init(textsPerUser: Int = 200, unconfirmedTexts: Int = 500) async throws {
            var settings = NotificationSettings(siteURL: "https://gala.example.org")
            settings.usesTwilio = true
            settings.textsPerUser = textsPerUser
            settings.unconfirmedTexts = unconfirmedTexts
            let jobs = TestDomain(settings: settings, capabilities: [NotificationsCapability.self, Probe.self])
            let user = try await jobs.user("ada").record.id
            session = try await jobs.accounts.openSession(jobs.accounts.loginCandidate(user)).session
            self.jobs = jobs
            self.user = user
            try await runJobs()
        }

        var model: ModelBackend { jobs.model }
        var services: Services { jobs.services }
        var workers: JobWorkers { jobs.workers }
        var webPush: PushSubscriptions { jobs.notifications.webPush }

        func subscribe(_ name: String, in other: SessionID? = nil) async throws {
            let address = WebPushAddress(
                endpoint: "https://push.example.org/\(name)",
                publicKey: Array(repeating: 4, count: 65),
                secret: Array(repeating: 1, count: 16)
            )
            _ = try await webPush.subscribe(address, of: user, in: other ?? session, once: nil) { _ in
                RecordedResponse(status: 201, content: [])
            }
            try await runJobs()
        }

        /// Sends `password-changed`, or an urgent notification that expires after that many seconds.
        func notify(urgentSeconds: UInt64 = 0) async throws {
            _ = try await jobs.services.database.transact { txn in
                try txn.schedule(
                    AccountJob<Probe>(user, revision: urgentSeconds),
                    at: Home(of: user),
                    due: jobs.services.now
                )
            }
            try await runJobs()
        }

        func setPhone(_ phone: String, of other: UserID? = nil) async throws {
            // Otherwise the welcome message goes to the number too.
            try await runJobs()
            var change = PreferencesChange()
            change.phone = phone
            change.topics[.account] = [.email, .sms]
            let inbox = jobs.notifications.inbox
            let user = other ?? user
            _ = try await inbox.change(change, of: user, ifVersion: inbox.preferences(of: user).version)
            try await runJobs()
        }

        func confirmPhone() async throws {
            let text = await jobs.outside.bodies.last ?? ""
            try await jobs.notifications.phones.confirm(String(text.dropFirst("Gala: ".count).prefix(6)), of: user)
        }

        func preferences() async throws -> NoticePreferences {
            try await jobs.notifications.inbox.preferences(of: user).chosen
        }

        func stored() async throws -> Int {
            let snapshot = try await jobs.services.database.snapshot()
            return try await snapshot.allRecords(PushSubscription.self, under: PushSubscription.keys(of: user)).count
        }
    }

    private enum Probe: AccountJobKind, NotificationProvider {
        static let tables: [any DeclaredTables] = []
        static let kind = JobKind(255, "probe")
        static let templates = [
            Notice(255, "probe", .account, [.english: .init("Now", "")]).urgent(until: "end").exempt(.recipient)
        ]

        static func register(in registry: inout ServiceRegistry) {}

        static func notificationHandlers(_ notifier: Notifier) -> [JobHandler] {
            let handler = JobHandler.commit(AccountJob<Self>.self) { job, run in
                let message = Notifier.Message(
                    user: job.user,
                    notice: job.revision == 0 ? Notices.passwordChanged : templates[0],
                    subject: NoticeSubject("user", job.user.rawValue),
                    facts: [NoticeArgument("end", .instant(run.now.advanced(by: .seconds(job.revision))))],
                    cause: .recipient
                )
                return try await notifier.notify(message, run)
            }
            return [handler]
        }
    }

    @Test func eachBrowserGetsOneMessageUntilItsSessionEnds() async throws {
        let world = try await PhoneFixture()
        let accounts = world.jobs.accounts
        let other = try await accounts.openSession(accounts.loginCandidate(world.user)).session
        try await world.subscribe("a")
        try await world.subscribe("a")
        try await world.subscribe("b", in: other)
        await expectEqual(world.jobs.outside.bodies, ["Notifications are on", "Notifications are on"])
        try await world.notify()
        await expectEqual(world.jobs.outside.posts.dropFirst(2).map { $0.url.suffix(1) }.sorted(), ["a", "b"])

        try await accounts.endSession(other, of: world.user)
        try await expectEqual(world.webPush.subscriptions(of: world.user).map(\.session), [world.session])
        try await world.notify()
        await expectEqual(world.jobs.outside.posts.dropFirst(4).map(\.url), ["https://push.example.org/a"])
        try await expectEqual(world.stored(), 1)
        try await world.verify()
    }

    @Test func anEndedSubscriptionIsRemovedAndMailGoesOn() async throws {
        let world = try await PhoneFixture()
        try await world.subscribe("a")
        await world.jobs.outside.answer([.refusedForGood(reason: "HTTP 413")])
        try await world.notify()
        try await expectEqual(world.stored(), 1)
        await world.jobs.outside.answer([.refusedForGood(reason: "HTTP 410", isRecipient: true)])
        try await world.notify()
        try await expectEqual(world.stored(), 0)
        try await expectNil(world.preferences().bouncedAddress)
    }

    @Test func theOldestSubscriptionMakesWay() async throws {
        let world = try await PhoneFixture()
        for number in 0...PushSubscription.limit { try await world.subscribe("\(number)") }
        let endpoints = try await world.webPush.subscriptions(of: world.user).map(\.address.endpoint)
        expectEqual(endpoints, (1...PushSubscription.limit).map { "https://push.example.org/\($0)" })
    }

    @Test func aRenewalReplacesTheSubscriptionAndCreatesNone() async throws {
        let world = try await PhoneFixture()
        let address = WebPushAddress(
            endpoint: "https://push.example.org/new",
            publicKey: Array(repeating: 4, count: 65),
            secret: Array(repeating: 2, count: 16)
        )
        try await world.webPush.renew(address, of: world.user, in: world.session)
        try await expectEqual(world.stored(), 0)
        try await world.subscribe("old")
        try await world.webPush.renew(address, of: world.user, in: world.session)
        try await world.notify()
        await expectEqual(world.jobs.outside.posts.map(\.url), ["https://push.example.org/old", address.endpoint])
        try await world.verify()
    }

    @Test func aFailingEndpointDelaysNoOther() async throws {
        let world = try await PhoneFixture()
        await world.jobs.outside.answer(Array(repeating: .refusedForNow(reason: "HTTP 500"), count: 5))
        try await world.subscribe("a")
        for _ in 0..<4 { try await world.notify() }
        try await world.subscribe("b")
        await expectEqual(world.jobs.outside.posts.dropFirst(5).map(\.url), ["https://push.example.org/b"])
    }

    @Test func anUrgentMessageIsNotSentAfterItExpires() async throws {
        let world = try await PhoneFixture()
        try await world.setPhone(Self.phone)
        try await world.confirmPhone()
        try await world.subscribe("a")
        await world.jobs.outside.answer(Array(repeating: .unanswered(reason: "timeout"), count: 4))
        try await world.notify(urgentSeconds: 45)
        for seconds in [20, 30, 600] {
            world.jobs.model.advance(by: .seconds(seconds))
            try await world.runJobs()
        }
        let sent = await world.jobs.outside.posts.dropFirst(2)
        let lifetimes = sent.compactMap { Int($0.headers.first?.value ?? "") }
        expectEqual(lifetimes.map { ($0 + 1) / 5 * 5 }, [45, 45, 25, 25])
        expectEqual(sent.count { $0.headers.contains(.init("Urgent", "true")) }, 2)
        let deliveries = try await world.jobs.notifications.deliveries.list(.init(), PageRequest(limit: 2)).items
        expectEqual(deliveries.map(\.status), [.failed, .failed])
        expectAll(deliveries) { $0.isRepeat }
        try await world.verify()
    }

    @Test func anOptOutStopsTextsUntilTheNumberIsConfirmedAgain() async throws {
        let world = try await PhoneFixture()
        try await world.setPhone(Self.phone)
        try await world.confirmPhone()
        await world.jobs.outside.answer([.refusedForGood(reason: "21610", isRecipient: true)])
        try await world.notify()
        let sent = await world.jobs.outside.bodies
        expectEqual(sent.last?.hasPrefix("Gala: Your password was changed\nhttps://gala.example.org/me/inbox/"), true)
        let stopped = try await world.preferences()
        expect(stopped.hasStoppedTexts)
        expect(!stopped.isPhoneConfirmed)
        expectNil(stopped.bouncedAddress)
        try await world.notify()
        await expectEqual(world.jobs.outside.bodies, sent)
        try await world.verify()

        try await world.jobs.notifications.phones.requestCode(for: world.user)
        try await world.runJobs()
        try await world.confirmPhone()
        try await world.notify()
        await expectEqual(world.jobs.outside.bodies.count, sent.count + 2)
    }

    @Test func newAccountsDoNotRenewTheLimitsOnCodes() async throws {
        let world = try await PhoneFixture(unconfirmedTexts: 7)
        for number in 0..<6 { try await world.setPhone(Self.phone, of: world.jobs.user("same\(number)").record.id) }
        await expectEqual(world.jobs.outside.posts.count, 5)
        for number in 0..<3 {
            try await world.setPhone("+491510000000\(number)", of: world.jobs.user("other\(number)").record.id)
        }
        await expectEqual(world.jobs.outside.posts.count, 7)
        try await world.setPhone("+4915199999999")
        await expectThrows(TooManyAttempts.self) {
            try await world.jobs.notifications.phones.requestCode(for: world.user)
        }
    }

    @Test func aConfirmedNumberHasADailyLimit() async throws {
        let world = try await PhoneFixture(textsPerUser: 2)
        try await world.setPhone(Self.phone)
        try await world.confirmPhone()
        for _ in 0..<3 { try await world.notify() }
        await expectEqual(world.jobs.outside.posts.count, 3)
        world.jobs.model.advance(by: .seconds(86_401))
        try await world.notify()
        await expectEqual(world.jobs.outside.posts.count, 4)
    }
}

/// Records both kinds of messages as requests.
extension TestTransport: WebPushTransport, TwilioTransport {
    nonisolated func publicKey(of privateKey: [UInt8]) -> [UInt8]? { [4] + privateKey + privateKey }
    nonisolated func isPublicKey(_ bytes: [UInt8]) -> Bool { bytes.count == 65 }

    func push(_ message: WebPushMessage) -> CallResult {
        let headers = [
            OutgoingPost.Header("TTL", "\(message.timeToLive.components.seconds)"),
            OutgoingPost.Header("Urgent", "\(message.isUrgent)"),
        ]
        let body = Array(message.content.title.utf8)
        return post(OutgoingPost(url: message.address.endpoint, headers: headers, body: body, author: .user))
    }

    func text(_ message: OutgoingText) -> CallResult {
        let headers = message.validity.map { [OutgoingPost.Header("TTL", "\($0.components.seconds)")] } ?? []
        return post(
            OutgoingPost(url: message.phone, headers: headers, body: Array(message.body.utf8), author: .operator)
        )
    }
}
