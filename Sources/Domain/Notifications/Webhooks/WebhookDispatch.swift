package import DomainCore
package import KVStore

/// Publishes a domain event to an organization's webhooks by writing one delivery for each subscriber.
///
/// The job is stored in the organization's home. Events about one object share a serial queue and are delivered in
/// order, unless ``WebhookPayload/needsOrdering`` is false.
package struct WebhookDispatch: Job {
    package static let kind = JobKind(8, "webhook-news")

    package let organization: OrganizationID
    package let type: WebhookEvent
    package let at: Instant
    /// The payload's subject. It is stored only in the job's key, so it is 0 after decoding.
    package private(set) var subject: UInt64 = 0
    /// Keeps the job apart from the `donation.received` job of the same subject, which is in no queue.
    package var revision: UInt64 { type.rawValue }
    /// Holds the fields of the ``WebhookPayload``, whose type only its capability knows.
    package var unknownFields = UnknownFields()

    init(_ type: WebhookEvent, _ payload: some WebhookPayload, to organization: OrganizationID, at: Instant) {
        self.organization = organization
        self.type = type
        self.at = at
        subject = payload.subject
        unknownFields = UnknownFields(embedding: payload)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        guard let type = WebhookEvent(rawValue: try reader.number(2)) else {
            throw RecordError("field 2 is not a webhook event type")
        }
        self.type = type
        at = try reader.instant(6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.number(2, type.rawValue)
        writer.instant(6, at)
    }

    package static func handler(_ encoders: [WebhookEncoder]) -> JobHandler {
        JobHandler.commit(WebhookDispatch.self) { job, run in
            let webhooks: [Stored<Webhook>] = try await run.snapshot.allRecords(
                under: NotificationKeys.webhooks(of: job.organization)
            )
            let subscribed = webhooks.map(\.record).filter { $0.wants(job.type) }
            guard !subscribed.isEmpty else { return { _ in } }
            guard let encoder = encoders.first(where: { $0.types.contains(job.type) }) else {
                throw RecordError("no encoder for the webhook event \(job.type.name)")
            }
            guard let (subject, body) = try await encoder.encode(job, run.snapshot) else { return { _ in } }
            let ids = try await run.mint(subscribed.count)
            return deliver(body, named: job.type.name, about: subject, to: subscribed, ids: ids, at: run.now)
        }
    }

    /// Returns the writes of one delivery for each webhook. The ids must be in the organization's home.
    static func deliver(
        _ body: [UInt8],
        named name: String,
        about subject: UInt64,
        to webhooks: [Webhook],
        ids: [UInt64],
        at now: Instant
    ) -> JobChanges {
        let deliveries = zip(ids, webhooks).map { id, webhook in
            let target = Delivery.Target.webhook(webhook.id, webhook.organization)
            return Delivery(id: DeliveryID(id), .webhook, kind: name, to: target, at: now, body: body)
        }
        return { txn in
            for (delivery, webhook) in zip(deliveries, webhooks) {
                try await txn.insert(delivery)
                try await txn.schedule(
                    DeliveryJob<WebhookLane>(delivery),
                    inLine: line(to: webhook.id, about: subject),
                    at: Home(namedBy: delivery.id),
                    due: now
                )
            }
        }
    }

    /// Returns the serial queue that orders the requests to one webhook about one object.
    private static func line(to webhook: WebhookID, about subject: UInt64) -> UInt64 {
        var mixed = webhook.rawValue &* 0x9E37_79B9_7F4A_7C15 ^ subject
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        return mixed ^ (mixed >> 27)
    }
}

extension Transaction {
    /// Schedules the publication of a domain event to an organization's webhooks.
    package func notifyWebhooks<Payload: WebhookPayload>(
        _ type: WebhookEvent,
        _ payload: Payload,
        of organization: OrganizationID,
        at now: Instant
    )
        async throws(TransactionError)
    {
        let job = WebhookDispatch(type, payload, to: organization, at: now)
        let home = Home(of: organization)
        if !Payload.needsOrdering { return try schedule(job, at: home, due: now) }
        try await schedule(job, inLine: job.subject, at: home, due: now)
    }

    /// Publishes an event after the commit, in order with others about its subject. It costs one read, and writes
    /// nothing unless a webhook is subscribed.
    ///
    /// - Parameter time: When the event happened, or nil for now.
    package func publish(
        _ type: WebhookEvent,
        _ payload: some WebhookPayload,
        to organization: OrganizationID,
        at time: Instant? = nil
    ) async throws(TransactionError) {
        let webhooks: [Stored<Webhook>] = try await allRecords(under: NotificationKeys.webhooks(of: organization))
        guard webhooks.contains(where: { $0.record.wants(type) }) else { return }
        let due = try await now()
        let job = WebhookDispatch(type, payload, to: organization, at: time ?? due)
        try await schedule(job, inLine: job.subject, at: Home(of: organization), due: due)
    }
}

extension JobRun {
    /// Returns the writes that publish an event to an organization's webhooks, for a job that already runs in order
    /// with the other jobs of its subject.
    ///
    /// - Parameter body: Called only if a webhook is subscribed.
    package func publish(
        _ type: WebhookEvent,
        about subject: UInt64,
        to organization: OrganizationID,
        ids: any IdentifierSource,
        body: () -> [UInt8]
    ) async throws -> JobChanges {
        let webhooks: [Stored<Webhook>] = try await snapshot.allRecords(
            under: NotificationKeys.webhooks(of: organization)
        )
        let subscribed = webhooks.map(\.record).filter { $0.wants(type) }
        guard !subscribed.isEmpty else { return { _ in } }
        let ids = try await ids.mint(at: subscribed.map { _ in Home(of: organization) })
        return WebhookDispatch.deliver(body(), named: type.name, about: subject, to: subscribed, ids: ids, at: now)
    }
}

extension Snapshot {
    /// Returns whether an organization has a subscribed webhook. Most have none, and then no job needs to be written.
    package func hasWebhook(
        _ organization: OrganizationID,
        for event: WebhookEvent
    ) async throws(TransactionError) -> Bool {
        let webhooks: [Stored<Webhook>] = try await allRecords(under: NotificationKeys.webhooks(of: organization))
        return webhooks.contains { $0.record.wants(event) }
    }

    /// Returns the organizations that have a subscribed webhook, using one batched scan.
    package func organizations(
        _ all: [OrganizationID],
        withWebhookFor event: WebhookEvent
    ) async throws(TransactionError) -> Set<OrganizationID> {
        var subscribed: Set<OrganizationID> = []
        let ranges = all.map { NotificationKeys.webhooks(of: $0).range }
        for (organization, page) in zip(all, try await scan(ranges, limit: PageRequest.limits.upperBound)) {
            var isSubscribed = false
            for found in page.entries where !isSubscribed {
                isSubscribed = try Stored<Webhook>(found.entry, at: found.key).record.wants(event)
            }
            // Tombstones of deleted webhooks may have filled the page.
            if !isSubscribed, page.next != nil { isSubscribed = try await hasWebhook(organization, for: event) }
            if isSubscribed { subscribed.insert(organization) }
        }
        return subscribed
    }
}
