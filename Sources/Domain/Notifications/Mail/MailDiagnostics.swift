package import DomainCore
import KVStore

/// A transport that can record its conversation with the mail server.
package protocol TracingMailTransport: OutboundTransport {
    /// Sends an email over a new connection.
    ///
    /// - Returns: The result, and the SMTP dialogue without credentials and without the message.
    func sendTracing(_ mail: OutgoingMail) async -> MailTrace
}

/// The result of a traced email.
package struct MailTrace: Sendable {
    package let result: CallResult
    /// Lines that start with `C:` for the client or `S:` for the server.
    package let dialogue: [String]

    package init(result: CallResult, dialogue: [String]) {
        self.result = result
        self.dialogue = dialogue
    }
}

/// Reports whether email is being delivered, and why not.
package struct MailDiagnostics: Sendable {
    let services: Services
    @Boxed var settings: NotificationSettings
    let outside: any OutboundTransport

    /// An email that was last tried longer ago has lost its job to `galactl jobs drop`. The pause between retries grows
    /// to about six hours.
    private static let maxTimeSinceAttempt = Duration.days(1)

    /// Reads a sample of the waiting email, in two round trips.
    package func waitingMail() async throws -> WaitingMail {
        let snapshot = try await services.database.snapshot()
        let ranges = Home.all.map { WaitingMail.index(at: $0).range }
        let ids = try await snapshot.scan(ranges, limit: WaitingMail.samplePerHome).flatMap(\.entries).map { entry in
            var reader = try KeyReader(entry.key)
            return DeliveryID(try reader.newestFirst())
        }
        if ids.isEmpty { return WaitingMail(items: [], at: snapshot.timestamp.instant) }
        let keys = ids.map(NotificationKeys.delivery)
        var items: [WaitingMail.Item] = []
        for (key, entry) in zip(keys, try await snapshot.entries(at: keys)) {
            guard let delivery = try entry.map({ try Stored<Delivery>($0, at: key.bytes).record }),
                delivery.status == .waiting || delivery.status == .sending,
                let attempt = delivery.redactedTries.last, let reason = attempt.error,
                attempt.at.advanced(by: Self.maxTimeSinceAttempt) > snapshot.timestamp.instant
            else { continue }
            items.append(WaitingMail.Item(createdAt: delivery.createdAt, lastTry: attempt.at, reason: reason))
        }
        return WaitingMail(items: items.sorted { $0.lastTry > $1.lastTry }, at: snapshot.timestamp.instant)
    }

    /// Sends a test email from this node. Nothing is stored, so it is not retried and marks no address as bounced.
    ///
    /// - Throws: ``DomainError`` `no-mail-server`, or ``TransactionError``.
    package func sendTest(to address: String) async throws -> MailTrace {
        guard settings.hasMail else {
            throw DomainError(.conflict, "no-mail-server", "This node has no mail server. Set mail.url and mail.from.")
        }
        let outgoing = Self.testMail(
            try await services.ids.mint(),
            from: settings.sender,
            to: address,
            site: settings.siteURL,
            at: try await services.database.snapshot().timestamp.instant
        )
        guard let tracing = outside as? any TracingMailTransport else {
            return MailTrace(result: await outside.send(outgoing), dialogue: [])
        }
        return await tracing.sendTracing(outgoing)
    }

    package static func testMail(
        _ id: DeliveryID,
        from sender: NotificationSettings.Sender,
        to address: String,
        site: String,
        at date: Instant
    ) -> OutgoingMail {
        let text = "An administrator of \(site) sent this message to test mail delivery."
        let mail = Mail(id: id, from: sender, to: address, date: date, subject: "Test message", text: text)
        return OutgoingMail(sender: sender.address, recipient: address, message: mail.message)
    }
}
