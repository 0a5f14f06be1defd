package import DomainAccounts
public import DomainCore
public import KVStore

/// Manages the webhooks of organizations. Requires a manager or an owner. The security policy may also require a recent
/// login to add or change a webhook, but not to disable or delete one. A webhook is disabled when its
/// ``Webhook/author`` stops being a manager, and ends when the author's account is recovered. Whoever enables it again
/// becomes its author.
public struct Webhooks: Sendable {
    /// The maximum number of webhooks per organization.
    public static let limit = 20

    private let services: Services
    private let organizers: any Organizers
    @Boxed private var settings: NotificationSettings
    private let secrets: any SecretMaker
    private let encoder: MessageEncoder

    package init(
        _ services: Services,
        _ settings: NotificationSettings,
        organizers: any Organizers,
        secrets: any SecretMaker,
        encoder: MessageEncoder
    ) {
        self.services = services
        _settings = Boxed(wrappedValue: settings)
        self.organizers = organizers
        self.secrets = secrets
        self.encoder = encoder
    }

    /// A partial update of a webhook. Nil properties are left unchanged.
    public struct Change: Sendable {
        public var url: String?
        /// The subscribed event types. `.some(nil)` subscribes to all.
        public var events: [WebhookEvent]??
        public var status: Webhook.Status?

        /// Creates an empty update.
        public init() {}
    }

    // MARK: Managing

    /// Lists an organization's webhooks, oldest first.
    ///
    /// - Throws: ``DomainError`` `forbidden`, or ``TransactionError``.
    public func list(
        of organization: OrganizationID,
        by user: UserID,
        _ page: PageRequest
    ) async throws -> Page<Stored<Webhook>> {
        let snapshot = try await services.database.snapshot()
        try await require(user, organization, snapshot)
        let prefix = NotificationKeys.webhooks(of: organization)
        let found: Page<Stored<Webhook>> = try await snapshot.records(under: prefix, page)
        var items: [Stored<Webhook>] = []
        for stored in found.items {
            items.append(Stored(try await snapshot.checkingRecovery(of: stored.record), version: stored.version))
        }
        return Page(items: items, places: found.places, next: found.next)
    }

    /// Returns a webhook by id.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user may not manage it, or ``TransactionError``.
    public func webhook(_ id: WebhookID, by user: UserID) async throws -> Stored<Webhook> {
        try await find(id, user, services.database.snapshot())
    }

    /// Creates a webhook.
    ///
    /// - Throws: ``DomainError`` (`invalid`, `forbidden`, `too-many-webhooks`), or ``TransactionError``.
    public func make(
        url: String,
        events: [WebhookEvent]?,
        for organization: OrganizationID,
        by user: UserID
    ) async throws -> Stored<Webhook> {
        var errors = ValidationErrorCollector()
        WebhookURL.check(url, allowsPrivate: settings.allowsPrivateAddresses, &errors)
        try errors.finish()
        let id = WebhookID(try await services.ids.mint(at: [Home(of: organization)])[0])
        let key = secrets.random(Webhook.keyBytes)
        let committed = try await services.database.transact { txn in
            try await require(user, organization, txn)
            try await services.recordSensitive(
                .webhookSaved,
                by: user,
                for: organization,
                subject: id.rawValue,
                in: txn
            )
            let known: [Stored<Webhook>] = try await txn.allRecords(under: NotificationKeys.webhooks(of: organization))
            guard known.count < Self.limit else {
                throw DomainError(.conflict, "too-many-webhooks", "An organization has at most \(Self.limit) webhooks.")
            }
            var webhook = Webhook(
                id: id,
                organization: organization,
                url: url,
                events: events,
                key: key,
                createdAt: try await txn.timeOfGrant()
            )
            webhook.authorize(by: user, at: webhook.createdAt)
            try await announce(webhook, by: user, txn)
            try await txn.insert(webhook)
            return webhook
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Updates a webhook.
    ///
    /// - Throws: ``DomainError`` (`invalid`, `not-found`, `precondition-failed`), or ``TransactionError``.
    public func change(
        _ id: WebhookID,
        _ change: Change,
        ifVersion version: Timestamp,
        by user: UserID
    ) async throws -> Stored<Webhook> {
        var errors = ValidationErrorCollector()
        if let url = change.url { WebhookURL.check(url, allowsPrivate: settings.allowsPrivateAddresses, &errors) }
        try errors.finish()
        return try await update(id, by: user) { stored, _ in
            guard stored.version == version else { throw DomainError.stale }
            var webhook = stored.record
            webhook.url = change.url ?? webhook.url
            if let events = change.events { webhook.events = events }
            if let status = change.status, status != webhook.effectiveStatus {
                webhook.status = status
                webhook.pausedAt = nil
            }
            return webhook
        }
    }

    /// Rotates a webhook's signing key. The previous key also signs for one day.
    public func replaceKey(of id: WebhookID, by user: UserID) async throws -> Stored<Webhook> {
        let key = secrets.random(Webhook.keyBytes)
        return try await update(id, by: user) { stored, now in
            var webhook = stored.record
            webhook.replaceKey(by: key, at: now)
            return webhook
        }
    }

    /// Deletes a webhook. Its pending deliveries fail.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `precondition-failed`), or ``TransactionError``.
    public func remove(_ id: WebhookID, ifVersion version: Timestamp, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            let stored = try await find(id, user, txn)
            guard stored.version == version else { throw DomainError.stale }
            try await txn.remove(stored.record)
        }
    }

    private func update(
        _ id: WebhookID,
        by user: UserID,
        _ change: (Stored<Webhook>, Instant) throws -> Webhook
    ) async throws -> Stored<Webhook> {
        let committed = try await services.database.transact { txn in
            let stored = try await find(id, user, txn)
            var webhook = try change(stored, try await txn.now())
            var disabled = stored.record
            disabled.status = .disabled
            if webhook != stored.record, webhook != disabled {
                try await services.recordSensitive(
                    .webhookSaved,
                    by: user,
                    for: webhook.organization,
                    subject: id.rawValue,
                    in: txn
                )
            }
            let isDisabled = stored.record.status == .active && webhook.status != .active
            if isDisabled || webhook.key != stored.record.key { txn.allowDiskReserve() }
            let isEnabled = stored.record.effectiveStatus != .active && webhook.effectiveStatus == .active
            let hasNewURL = webhook.url != stored.record.url
            if isEnabled || hasNewURL { webhook.authorize(by: user, at: try await txn.timeOfGrant()) }
            if hasNewURL { try await announce(webhook, by: user, txn) }
            try await txn.save(webhook, replacing: stored.record)
            return webhook
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Notifies the owners of a webhook's new URL, because donors' data will be sent there.
    private func announce(_ webhook: Webhook, by user: UserID, _ txn: Transaction) async throws {
        try await txn.notifyOwners(of: webhook, Notices.webhookAdded, naming: user, at: services.now)
    }

    private func find(_ id: WebhookID, _ user: UserID, _ view: some RecordView) async throws -> Stored<Webhook> {
        guard let owner = try await view.record(WebhookOwner.self, at: NotificationKeys.owner(of: id))?.record,
            try await organizers.mayOrganize(user, for: owner.organization, in: view),
            let found = try await view.record(
                Webhook.self,
                at: NotificationKeys.webhook(id, of: owner.organization)
            )
        else { throw DomainError.notFound }
        return Stored(try await view.checkingRecovery(of: found.record), version: found.version)
    }

    private func require(_ user: UserID, _ organization: OrganizationID, _ view: some RecordView) async throws {
        guard try await organizers.mayOrganize(user, for: organization, in: view) else { throw DomainError.forbidden }
    }

    // MARK: Deliveries

    /// Lists a webhook's deliveries, newest first.
    ///
    /// - Parameter status: Restricts the list to one status. A page may then be short or empty and still have a next
    ///   page.
    public func deliveries(
        to id: WebhookID,
        _ status: Delivery.Status?,
        by user: UserID,
        _ page: PageRequest
    ) async throws -> Page<Delivery> {
        let snapshot = try await services.database.snapshot()
        _ = try await find(id, user, snapshot)
        let listed = try await snapshot.page(Delivery.ofWebhook, under: NotificationKeys.deliveries(to: id), page)
        let selected = zip(listed.items, listed.places).filter { item, _ in
            status == nil || item.record.status == status
        }
        return Page(items: selected.map(\.0.record), places: selected.map(\.1), next: listed.next)
    }

    /// Sends a `webhook.test` request, so that a manager can check the endpoint. The delivery fails if the webhook is
    /// disabled, and waits if it has ended.
    public func test(_ id: WebhookID, by user: UserID) async throws -> Delivery {
        let home = Home(namedBy: id)
        let delivery = DeliveryID(try await services.ids.mint(at: [home])[0])
        return try await services.database.transact { txn in
            let webhook = try await find(id, user, txn).record
            let now = services.now
            let message = Delivery(
                id: delivery,
                .webhook,
                kind: WebhookEvent.test,
                to: .webhook(id, webhook.organization),
                at: now,
                body: encoder.testMessage(now)
            )
            try await txn.insert(message)
            try txn.schedule(message, due: now)
            return message
        }.value
    }

    /// Sends a delivery again.
    public func redeliver(_ delivery: DeliveryID, to id: WebhookID, by user: UserID) async throws -> Delivery {
        _ = try await find(id, user, services.database.snapshot())
        return try await Deliveries(services).redeliver(delivery, of: id)
    }
}
