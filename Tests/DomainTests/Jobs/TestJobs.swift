import Domain
import DomainHarness
import KVStore
import ModelStore

@testable import DomainAccounts
@testable import DomainCore
@testable import DomainEvents
@testable import DomainLedger
@testable import DomainNotifications
@testable import DomainTickets

/// A platform with job workers and a fake outbound transport.
struct TestJobs: Sendable {
    let model: ModelBackend
    let services: Services
    let outside = TestTransport()
    let notifications: Notifications
    let workers: JobWorkers
    let handlers: JobHandlers
    let settings: NotificationSettings

    static let linkKey = [UInt8](repeating: 7, count: 32)

    /// - Parameters:
    ///   - node: The backend of a node that may crash; nil to use the model directly.
    ///   - more: Handlers besides those of notifications.
    ///   - cluster: The cluster name for the effects setting; nil to ignore the setting.
    init(
        _ model: ModelBackend = ModelBackend(),
        at node: CrashableNode? = nil,
        settings: NotificationSettings? = nil,
        more: [JobHandler] = [],
        cluster: String? = nil,
        holdsEffects: Bool = false
    ) {
        self.model = model
        let settings =
            settings
            ?? NotificationSettings(
                siteURL: "https://gala.example.org",
                hasMail: true,
                sms: .init(url: "http://127.0.0.1/sms", key: [1]),
                push: .init(url: "http://127.0.0.1/push", key: [2]),
                linkKeys: [Self.linkKey]
            )
        self.settings = settings
        let services = Services(database: node.map { Database($0) } ?? Database(model), ids: CountingIDs())
        self.services = services
        notifications = Notifications(
            services,
            settings,
            organizers: Organizations(services),
            secrets: SeededSecrets(),
            outside: outside,
            bodies: TestBodies()
        )
        handlers = JobHandlers(notifications.handlers + more)
        workers = JobWorkers(
            services,
            handlers,
            .init(sleep: { _ in if node?.isDead == true { throw CancellationError() } }),
            effects: cluster.map { Effects(services, cluster: $0) },
            holdsEffects: holdsEffects
        )
    }

    var accounts: Accounts { Accounts(services, secrets: SeededSecrets()) }

    func user(_ name: String) async throws -> Stored<User> {
        guard let username = Username(name) else { throw RecordError("\(name) is no user name") }
        let profile = Profile(name: name, email: "\(name)@example.org")
        return try await accounts.signUp(.init(username: username, passwordHash: "hash", profile: profile))
    }

    /// Runs due jobs, now and after each step of the clock.
    func drain(for duration: Duration = .zero, steps: Int = 1) async throws {
        try await workers.drain()
        guard duration > .zero else { return }
        for _ in 0..<steps {
            model.advance(by: duration / steps)
            try await workers.drain()
        }
    }
}

/// Records mails and requests, and returns scripted results.
actor TestTransport: OutboundTransport {
    private(set) var mails: [OutgoingMail] = []
    private(set) var posts: [OutgoingPost] = []
    private var answers: [CallResult] = []

    /// Queues the results of the next calls. Later calls succeed.
    func answer(_ results: [CallResult]) { answers += results }

    func send(_ mail: OutgoingMail) -> CallResult {
        mails.append(mail)
        return answers.isEmpty ? .done : answers.removeFirst()
    }

    func post(_ request: OutgoingPost) -> CallResult {
        posts.append(request)
        return answers.isEmpty ? .done : answers.removeFirst()
    }

    var messages: [String] { mails.map { String(decoding: $0.message, as: UTF8.self) } }
    var bodies: [String] { posts.map { String(decoding: $0.body, as: UTF8.self) } }
}

/// Minimal bodies that only identify their subject.
struct TestBodies: MessageBodies {
    func textMessage(to phone: String, text: String) -> [UInt8] { Array("sms \(phone) \(text)".utf8) }
    func pushMessage(to device: String, title: String, text: String, about: NoticeSubject) -> [UInt8] {
        Array("push \(device) \(title)".utf8)
    }
    func donation(_ posting: Posting, of event: EventID) -> [UInt8] {
        Array("donation.received \(event) \(posting.entry.money)".utf8)
    }
    func event(_ type: WebhookEvent, _ event: Event, at moment: Instant) -> [UInt8] {
        Array("\(type.name) \(event.id) \(event.details.name)".utf8)
    }
    func reservation(_ type: WebhookEvent, _ reservation: Reservation, at moment: Instant) -> [UInt8] {
        Array("\(type.name) \(reservation.id)".utf8)
    }
    func checkIn(_ checkIn: CheckIn) -> [UInt8] { Array("ticket.checked_in \(checkIn.ticket)".utf8) }
    func test(at moment: Instant) -> [UInt8] { Array("test".utf8) }
}
