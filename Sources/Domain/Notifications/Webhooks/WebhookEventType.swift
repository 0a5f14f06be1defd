package import DomainCore

/// An event type that a webhook can subscribe to: a ``WebhookEvent``, or one that was added after that enum was
/// released. A new case would break clients that switch over it.
package struct WebhookEventType: Hashable, Sendable, CaseIterable {
    /// The stored number, from the same sequence as those of ``WebhookEvent``.
    let rawValue: UInt64
    /// The name used in the API, such as `order.closed`.
    package let name: String

    package static let orderAccepted = Self(30, "order.accepted")
    package static let orderArrived = Self(31, "order.arrived")
    package static let orderStarted = Self(32, "order.started")
    package static let orderUnpaid = Self(33, "order.unpaid")
    package static let orderProcessing = Self(34, "order.processing")
    package static let orderClosed = Self(35, "order.closed")
    package static let orderCancelled = Self(36, "order.cancelled")

    package static let allCases =
        WebhookEvent.allCases.map(Self.init) + [
            orderAccepted, orderArrived, orderStarted, orderUnpaid, orderProcessing, orderClosed, orderCancelled,
        ]

    private init(_ rawValue: UInt64, _ name: String) {
        self.rawValue = rawValue
        self.name = name
    }

    package init(_ event: WebhookEvent) { self.init(event.rawValue, event.name) }
}

extension Webhook {
    /// The subscribed event types, or nil for all. It includes those that ``events`` cannot express.
    package var eventTypes: [WebhookEventType]? {
        get {
            events.map { released in
                released.map(WebhookEventType.init)
                    + unknownEvents.compactMap { number in WebhookEventType.allCases.first { $0.rawValue == number } }
            }
        }
        set {
            events = newValue?.compactMap { WebhookEvent(rawValue: $0.rawValue) }
            unknownEvents = newValue?.map(\.rawValue).filter { WebhookEvent(rawValue: $0) == nil } ?? []
        }
    }
}

extension JobRun {
    /// Returns the writes that publish an event to an organization's webhooks, for a job that already runs in order
    /// with the other jobs of its subject.
    ///
    /// - Parameter body: Called only if a webhook is subscribed.
    package func publish(
        _ type: WebhookEventType,
        about subject: UInt64,
        to organization: OrganizationID,
        ids: any IdentifierSource,
        body: () -> [UInt8]
    ) async throws -> JobChanges {
        let webhooks: [Stored<Webhook>] = try await snapshot.allRecords(
            under: NotificationKeys.webhooks(of: organization)
        )
        let subscribed = webhooks.map(\.record).filter { $0.status == .active && $0.eventTypes?.contains(type) ?? true }
        guard !subscribed.isEmpty else { return { _ in } }
        let ids = try await ids.mint(at: subscribed.map { _ in Home(of: organization) })
        return WebhookDispatch.deliver(body(), named: type.name, about: subject, to: subscribed, ids: ids, at: now)
    }
}
