import APIRequestHandling
import Domain
import Logging
import NIOCore

/// Sends incidents without the job queue. What it has sent is only in memory, so a restart can repeat a message.
///
/// A message that was not accepted is tried again with the next call.
///
/// Letting the mail queue use the disk's reserve would not replace this, because the queue also stops without a
/// majority. A node that has not read the store since its start sends nothing, because it may be a copy.
actor IncidentSender {
    /// The minimum time between two messages about an incident that cannot be stored.
    private static let repeatInterval = Duration.days(1)
    /// How long an incident that has ended is still posted to the webhook.
    private static let maxAge = Duration.hours(1)

    private struct Message: Hashable {
        let incident: [UInt8]
        let recipient: String
    }

    private let platform: Platform
    private let webhook: String?
    private let logger: Logger
    private var admins: [String] = []
    private var sentUnstored: [Message: ContinuousClock.Instant] = [:]
    /// The ids of the stored incidents that the webhook has accepted.
    private var posted: Set<String> = []

    init(_ platform: Platform, webhook: String?, logger: Logger) {
        self.platform = platform
        self.webhook = webhook
        self.logger = logger
    }

    func readRecipients() async throws { admins = try await platform.notifications.mailDiagnostics.adminAddresses() }

    /// Posts each incident once for every time that the admins were notified of it.
    func post(stored incidents: [Incident]) async {
        guard let webhook else { return }
        let now = platform.services.now
        posted.formIntersection(incidents.map(Self.id))
        for incident in incidents where !posted.contains(Self.id(incident)) {
            guard let time = incident.notifiedAt, incident.isOpen(at: now) || now < time.advanced(by: Self.maxAge)
            else { continue }
            guard isSettled(await post(incident, to: webhook)) else { return }
            posted.insert(Self.id(incident))
        }
    }

    func mail(unstored incident: Incident) async { await send(unstored: incident, to: admins) }

    func post(unstored incident: Incident) async {
        if let webhook { await send(unstored: incident, to: [webhook]) }
    }

    private func send(unstored incident: Incident, to recipients: [String]) async {
        sentUnstored = sentUnstored.filter { ContinuousClock.now < $0.value + Self.repeatInterval }
        let mail = platform.notifications.mailDiagnostics
        for recipient in recipients {
            let message = Message(incident: incident.key.bytes, recipient: recipient)
            guard sentUnstored[message] == nil else { continue }
            let result =
                recipient == webhook
                ? await post(incident, to: recipient)
                : await mail.send(incident, to: recipient, id: UInt64.random(in: 1...UInt64.max))
            if isSettled(result) { sentUnstored[message] = .now }
        }
    }

    /// Returns whether a message needs no further attempt, and logs a failure. The reason is not logged, because it may
    /// quote an email address or the secret URL.
    private func isSettled(_ result: CallResult) -> Bool {
        if result == .done { return true }
        logger.warning("An incident was not delivered. Check incidents.webhook and the mail server.")
        if case .refusedForGood = result { return true }
        return false
    }

    private static func id(_ incident: Incident) -> String {
        "\(incident.name)/\(incident.subject)/\((incident.notifiedAt ?? incident.since).milliseconds)"
    }

    private func post(_ incident: Incident, to url: String) async -> CallResult {
        let members = [
            ("id", Self.id(incident)), ("cluster", platform.cluster), ("name", incident.name),
            ("severity", incident.severity == .failure ? "failure" : "warning"), ("since", incident.since.description),
            ("text", "\(platform.cluster): \(incident.text)"),
        ]
        let body = JSON.object(members.map { (name: $0.0, value: JSON.string($0.1)) }).text
        let request = OutgoingPost(
            url: url,
            headers: [OutgoingPost.Header("Content-Type", "application/json")],
            body: Array(body.readableBytesView),
            author: .operator
        )
        return await platform.registry[(any OutboundTransport).self].post(request)
    }
}
