package import DomainCore
package import KVStore

/// Encodes the bodies of requests to SMS and push providers and to webhooks.
package struct MessageEncoder: Sendable {
    package let textMessage: @Sendable (_ phone: String, _ text: String) -> [UInt8]
    package let pushMessage: @Sendable (_ device: String, _ title: String, _ text: String, NoticeSubject) -> [UInt8]
    package let testMessage: @Sendable (Instant) -> [UInt8]
    package let webhooks: [WebhookEncoder]

    package init(
        textMessage: @escaping @Sendable (String, String) -> [UInt8],
        pushMessage: @escaping @Sendable (String, String, String, NoticeSubject) -> [UInt8],
        testMessage: @escaping @Sendable (Instant) -> [UInt8],
        webhooks: [WebhookEncoder]
    ) {
        self.textMessage = textMessage
        self.pushMessage = pushMessage
        self.testMessage = testMessage
        self.webhooks = webhooks
    }
}

/// The data of a webhook message, captured in the transaction that causes it.
///
/// A payload's fields are stored among those of ``WebhookDispatch``, so it must not use the numbers 1, 2 and 6.
package protocol WebhookPayload: Record {
    /// The id of the entity that the message is about. Messages with the same subject share a serial queue.
    var subject: UInt64 { get }
    /// Whether the ``WebhookDispatch`` joins its subject's queue. If not, that saves a read, and a later message about
    /// the subject can overtake this one.
    static var needsOrdering: Bool { get }
}

extension WebhookPayload {
    package static var needsOrdering: Bool { true }
}

/// Encodes the webhook messages that have one type of payload.
package struct WebhookEncoder: Sendable {
    package let types: [WebhookEvent]
    /// Returns nil if the message's data no longer exists.
    let encode: @Sendable (WebhookDispatch, Snapshot) async throws -> (subject: UInt64, body: [UInt8])?

    package init<Payload: WebhookPayload>(
        for types: [WebhookEvent],
        body: @escaping @Sendable (Payload, WebhookDispatch, Snapshot) async throws -> [UInt8]?
    ) {
        self.types = types
        encode = { job, snapshot in
            let payload = try Payload(encoded: job.encoded)
            return try await body(payload, job, snapshot).map { (payload.subject, $0) }
        }
    }
}
