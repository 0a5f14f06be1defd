import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import Domain
@testable import DomainAccounts
@testable import DomainCore
@testable import DomainNotifications

/// The mail service with a scratch capability, whose mails Sam causes. Only Rita's address is confirmed.
struct QuotaFixture: DomainFixture {
    /// A capability that knows nothing of quotas but the cause of its mails.
    enum Raffles: NotificationProvider {
        static let tables: [any DeclaredTables] = []
        static let templates = [
            Notice(254, "raffle", .receipts, [.english: .init("You have won", "")])
                .exempt(.recipient, .cardPayment, .walletPayment),
            Notice(253, "raffle-news", .events, [.english: .init("The draw is near", "")]),
        ]
        static let failures = Array("failures".utf8)

        static func register(in registry: inout ServiceRegistry) {}

        static func mailFailed(_ status: MailStatus, reason: String?, in txn: Transaction) async throws {
            try txn.add(1, to: failures)
        }
    }

    enum Addressee: CaseIterable {
        case user, guest, address

        var email: String { [.user: "rita", .guest: "gia"][self, default: "gus"] + "@example.org" }
    }

    let jobs: TestDomain
    let sam: UserID
    let rita: UserID
    let gia = UserID.guest(1)

    init(mailsPerDay: Int = 2) async throws {
        var settings = NotificationSettings(hasMail: true, linkKeys: [TestDomain.linkKey])
        settings.quotas.unconfirmed.mailsPerDay = mailsPerDay
        jobs = TestDomain(settings: settings, capabilities: [NotificationsCapability.self, Raffles.self])
        sam = try await jobs.user("sam").record.id
        rita = try await jobs.user("rita").record.id
        try await jobs.accounts.confirm(FoldedAddress("rita@example.org"), of: rita)
        _ = try await database.transact { try await $0.insertGuest(gia, at: FoldedAddress(Addressee.guest.email)) }
        try await runJobs()
    }

    var model: ModelBackend { jobs.model }
    var services: Services { jobs.services }
    var workers: JobWorkers { jobs.workers }
    var notifications: Notifications { jobs.notifications }

    /// Commits a mail as a job would, with the tracking `number`. Nothing is sent before the jobs run.
    func queue(
        _ number: UInt64,
        to addressee: Addressee,
        _ cause: MailCause? = nil,
        notice: Notice = Raffles.templates[0],
        tag: String = ""
    ) async throws {
        let notifier = Notifier(settings: jobs.settings)
        let snapshot = try await database.snapshot()
        let group = JobGroup(at: Home(of: rita), jobs.services, now: jobs.services.now, snapshot)
        let subject = NoticeSubject("raffle", number)
        let cause = cause ?? .account(sam)
        let tracking = MailTracking(sam, part: number)
        let changes: JobChanges
        switch addressee {
        case .address:
            let mail = AddressMail(
                to: addressee.email.replacing("@", with: tag + "@"),
                notice: notice,
                subject: subject,
                cause: cause,
                tracking: tracking
            )
            changes = try await notifier.notify([mail], group)
        case .user, .guest:
            let user = addressee == .user ? rita : gia
            let keys = Notifier.keys(of: [user])
            let found = try await snapshot.entries(at: keys)
            let recipients = try await notifier.recipients([user], keys[...], found[...], of: notice.topic, snapshot)
            let message = Notifier.Message(
                user: user,
                notice: notice,
                subject: subject,
                cause: cause,
                tracking: tracking
            )
            changes = try await notifier.notify([message], recipients, group)
        }
        _ = try await database.transact { try await changes($0) }
    }

    /// Returns the mail's fate after the jobs have run.
    @discardableResult
    func send(_ number: UInt64, to addressee: Addressee, _ cause: MailCause? = nil) async throws -> MailFate? {
        try await queue(number, to: addressee, cause)
        try await runJobs()
        return try await status(number)?.fate
    }

    func status(_ number: UInt64) async throws -> MailStatus? {
        try await database.snapshot().mailStatus(MailTracking(sam, part: number))
    }

    func mails() async -> [String] { await jobs.outside.messages.filter { $0.contains("Gala-Notice: raffle") } }

    func usage() async throws -> QuotaUsage { try await jobs.settings.quotas.usage(of: sam, in: database.snapshot()) }

    /// The number of failures that the capability was told of.
    func failures() async throws -> Int64 {
        try await database.transact { try await $0.counter(Raffles.failures) }.value
    }
}
