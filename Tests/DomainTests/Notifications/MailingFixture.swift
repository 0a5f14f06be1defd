import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import Domain
@testable import DomainAccounts
@testable import DomainCore
@testable import DomainNotifications

/// Nodes with running job workers and one mail server, in virtual time.
struct MailingFixture: Sendable {
    enum Templates: NotificationProvider {
        static let invitation = Notice(253, "invitation", .meetings, [.english: .init("Come", "")]).exempt(.reserved)
        static let receipt = Notice(254, "receipt", .receipts, [.english: .init("Thanks", "")]).exempt(.reserved)
        static let templates = [invitation, receipt]
        static let tables: [any DeclaredTables] = []

        static func register(in registry: inout ServiceRegistry) {}
    }

    /// Takes 14 mails in any one second, and defers a mistyped domain as Postfix does.
    actor Server: OutboundTransport {
        static let perSecond = 14

        private let time: VirtualTime
        private var refusal: String?
        private(set) var accepted: [(mail: OutgoingMail, at: Duration)] = []
        private(set) var attempts = 0

        init(_ time: VirtualTime) { self.time = time }

        func refuseAll(_ reason: String?) { refusal = reason }

        func send(_ mail: OutgoingMail) async -> CallResult {
            attempts += 1
            try? await time.sleep(.milliseconds(20 + attempts * 7 % 40))
            if let refusal { return .refusedForNow(reason: refusal) }
            if mail.recipient.hasSuffix(".ogr") {
                let reply = "450 4.1.2 <\(mail.recipient)>: Recipient address rejected: Domain not found"
                return .refusedForNow(reason: MailDeferral.recipientPrefix + reply)
            }
            let now = time.elapsed
            if accepted.suffix(Self.perSecond).count(where: { now - $0.at < .seconds(1) }) == Self.perSecond {
                return .refusedForNow(reason: "454 Throttling failure: Maximum sending rate exceeded")
            }
            accepted.append((mail, now))
            return .done
        }

        func post(_ request: OutgoingPost) -> CallResult { .done }
    }

    private static let homes = (0..<12 as Range<UInt8>).map { Home($0) }

    let time = VirtualTime()
    let server: Server
    let services: Services
    private(set) var nodes: [(notifications: Notifications, workers: JobWorkers)] = []
    private var settings = NotificationSettings(hasMail: true, linkKeys: [TestDomain.linkKey])

    init(nodes count: Int = 1, perMinute: Int = 0) {
        server = Server(time)
        services = Services(database: Database(time.model), ids: CountingIDs())
        settings.mailsPerMinute = perMinute
        for index in 0..<count {
            let led = Self.homes.filter { Int($0.number) % count == index }.map { JobKeys.jobs(at: $0).bytes }
            let own = Services(database: Database(CrashableNode(time.model, leading: Set(led))), ids: services.ids)
            let notifications = Notifications(
                own,
                settings,
                organizers: Organizations(own),
                secrets: SimulatedOutbound(seed: 1),
                outside: server,
                encoder: MessageEncoder(TestBodies()),
                capabilities: [NotificationsCapability.self, Templates.self]
            )
            let dependencies = JobWorkers.Dependencies { [time] in try await time.sleep($0) }
            nodes.append((notifications, JobWorkers(own, JobHandlers(notifications.handlers), dependencies)))
        }
    }

    /// Runs the workers until `body` returns.
    @discardableResult
    func run<Value: Sendable>(_ body: @escaping @Sendable () async throws -> Value) throws -> Value {
        try time.run(within: .seconds(300)) {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for node in nodes { group.addTask { await node.workers.run() } }
                defer { group.cancelAll() }
                return try await body()
            }
        }
    }

    /// Queues one mail for each number, spread over the homes.
    func queue(_ notice: Notice, _ numbers: Range<Int>, domain: String = "example.org") async throws {
        for number in numbers {
            let home = Self.homes[number % Self.homes.count]
            let group = JobGroup(at: home, services, now: services.now, try await services.database.snapshot())
            let mail = AddressMail(
                to: "\(notice.name)-\(number)@\(domain)",
                notice: notice,
                subject: NoticeSubject("test", UInt64(number)),
                isLimited: false,
                isOptional: !notice.topic.isAlwaysMailed,
                cause: .reserved
            )
            let changes = try await Notifier(settings: settings).notify([mail], group)
            _ = try await services.database.transact { try await changes($0) }
        }
    }

    /// Queues a receipt, and returns the time until the server takes it.
    func sendReceipt(_ number: Int) async throws -> Duration {
        let start = time.elapsed
        let address = "receipt-\(number)@example.org"
        try await queue(Templates.receipt, number..<number + 1)
        while true {
            if let found = await server.accepted.last(where: { $0.mail.recipient == address }) {
                return found.at - start
            }
            try await pause(since: start)
        }
    }

    func waitUntilAccepted(_ count: Int) async throws {
        let start = time.elapsed
        while await server.accepted.count < count { try await pause(since: start) }
    }

    private func pause(since start: Duration) async throws {
        try requireComparison(time.elapsed - start, <, .seconds(86_400), "the mail was not sent within a day")
        try await time.sleep(.milliseconds(100))
    }
}
