import DomainAccounts
import DomainCore
import KVStore

/// Sends deliveries: renders the message, calls the provider, and records the result.
final class DeliveryService: Sendable {
    /// How long a delivery is retried before it is given up.
    private static let retryPeriod = Duration.days(3)
    /// The fewest attempts before a delivery is given up. An outage or a hold of effects can use up ``retryPeriod``.
    private static let minAttempts = 12

    let services: Services
    let settings: NotificationSettings
    let outside: any OutboundTransport
    let secrets: any SecretMaker
    let encoder: MessageEncoder
    let templates: TemplateCatalog
    let printing: MailPrinting
    let testModeNote: TestModeNote
    let organizers: any Organizers
    let policy: SecurityPolicy
    let providers: ProviderMonitor
    let mailTokens: MailTokens
    /// Refusals of the account open it too, because providers lock out a client that keeps logging in.
    let circuitBreaker = CircuitBreaker(openedBy: [.outage, .account])

    init(
        services: Services,
        settings: NotificationSettings,
        outside: any OutboundTransport,
        secrets: any SecretMaker,
        encoder: MessageEncoder,
        templates: TemplateCatalog,
        printing: MailPrinting,
        testModeNote: TestModeNote,
        organizers: any Organizers,
        policy: SecurityPolicy,
        providers: ProviderMonitor
    ) {
        self.services = services
        self.settings = settings
        self.outside = outside
        self.secrets = secrets
        self.encoder = encoder
        self.templates = templates
        self.printing = printing
        self.testModeNote = testModeNote
        self.organizers = organizers
        self.policy = policy
        self.providers = providers
        mailTokens = MailTokens(settings, secrets: secrets)
    }

    var handlers: [JobHandler] {
        [
            handler(AccountMailLane.self), handler(MailLane.self), handler(TextMessageLane.self),
            handler(PushLane.self), handler(WebPushLane.self), handler(UrgentLane.self),
            handler(UrgentWebPushLane.self), handler(WebhookLane.self),
            handler(BulkMailLane.self), addressHandler(AddressMailLane.self), addressHandler(BulkAddressMailLane.self),
        ]
    }

    private func handler<Lane: DeliveryLane>(_ lane: Lane.Type) -> JobHandler {
        let handler = JobHandler.call(
            DeliveryJob<Lane>.self,
            limit: maxConcurrency(of: lane),
            isPutOff: { job, now in await self.circuitBreaker.postpone(job.destination, now) },
            claimed: { job, txn in
                guard let old = try await txn.delivery(job.delivery) else { return }
                var delivery = old
                try delivery.step(.claim)
                delivery.nextTry = nil
                try await txn.save(delivery, replacing: old)
            },
            { job, run in
                let result = try await self.send(job.delivery, run)
                await self.record(result, from: job.provider, job.destination, run)
                return result.redacted(from: job.provider)
            },
            conclude: { job, result, run, txn in try await self.conclude(job.delivery, result, run, txn) }
        )
        .reading(DeliveryJob<Lane>.self) { [NotificationKeys.delivery($0.delivery)] }
        .prefetching(DeliveryJob<Lane>.self) { jobs, snapshot in
            try await self.prefetch(jobs.map(\.delivery), snapshot)
        }
        return paced(handler, in: lane)
    }

    // MARK: Sending

    private func send(_ id: DeliveryID, _ run: JobRun) async throws -> CallResult {
        guard let delivery = try await run.snapshot.record(Delivery.self, at: NotificationKeys.delivery(id))?.record
        else {
            return .refusedForGood(reason: "The delivery was removed.")
        }
        return try await send(delivery, run)
    }

    func send(_ delivery: Delivery, _ run: JobRun) async throws -> CallResult {
        switch delivery.target {
        case .address:
            guard let mail = delivery.mail else { return .obsolete }
            return try await ReadScope.run(on: services.database, from: run.snapshot) {
                try await sendToAddress(delivery, mail, run)
            }
        case .webhook(let webhook, let organization):
            return try await sendToWebhook(delivery, webhook, organization, run)
        case .user(let user, let notification, let device):
            // Documents are built by services that take snapshots of their own.
            return try await ReadScope.run(on: services.database, from: run.snapshot) {
                try await sendToUser(delivery, user, notification, device, run)
            }
        }
    }

    private func sendToUser(
        _ delivery: Delivery,
        _ user: UserID,
        _ notification: NotificationID,
        _ device: UInt64?,
        _ run: JobRun
    ) async throws -> CallResult {
        let keys = [
            DomainKey.user(user), NotificationKeys.preferences(of: user),
            NotificationKeys.notification(notification, of: user),
        ]
        // The origin, the content and the greeting read the same records.
        let snapshot = try await services.database.snapshot()
        let found = try await snapshot.get(keys.map(\.bytes))
        guard let userEntry = found[0], let notificationEntry = found[2] else {
            return .refusedForGood(reason: "The user or the notification is gone.")
        }
        let preferences = try found[1].map { try Stored<NoticePreferences>($0, at: keys[1].bytes).record }
        let storedNotification = try Stored<Notification>(notificationEntry, at: keys[2].bytes).record
        let language =
            try await templates.guestLanguage(of: storedNotification, snapshot) ?? preferences?.language ?? .english
        guard let notice = templates[storedNotification.notice] else {
            return .refusedForNow(reason: "This program does not know the notice.")
        }
        if let expiry = notice.expiry(of: storedNotification), expiry <= services.now {
            return .refusedForGood(reason: "The message has expired.")
        }
        guard let text = try await text(of: storedNotification, notice, in: language, snapshot) else {
            return .refusedForGood(reason: "The code is no longer valid.")
        }
        switch delivery.channel {
        case .email:
            let recipient = try Stored<User>(userEntry, at: keys[0].bytes).record
            return try await sendCopies(
                of: storedNotification,
                notice,
                to: recipient,
                in: language,
                delivery,
                snapshot,
                run
            )
        case .sms:
            guard let phone = preferences?.phone else { return .refusedForGood(reason: "There is no phone number.") }
            if preferences?.hasStoppedTexts == true, !notice.isPhoneCode {
                return .refusedForGood(reason: "The recipient has opted out of text messages.")
            }
            if !notice.isPhoneCode, try await snapshot.hasPhoneEnded(in: preferences, of: user) {
                return .refusedForGood(reason: "A recovery of the account has ended the phone number.")
            }
            if settings.usesTwilio { return await sendThroughTwilio(storedNotification, notice, text, to: phone) }
            return await post(encoder.textMessage(phone, text.title), settings.sms, delivery, run)
        case .push:
            if let id = delivery.subscription { return try await push(storedNotification, notice, text, to: id, run) }
            let devices = NotificationKeys.devices(of: user)
            guard let device, let found = try await run.snapshot.record(Device.self, at: devices.appending(device))
            else {
                return .refusedForGood(reason: "The device was removed.")
            }
            if try await snapshot.hasEnded(found.record, of: user) {
                return .refusedForGood(reason: "A recovery of the account has ended the device.")
            }
            let body = encoder.pushMessage(found.record.token, text.title, text.text, storedNotification.subject)
            return await post(body, settings.push, delivery, run)
        case .inbox, .webhook: return .refusedForGood(reason: "Nothing is sent by this channel.")
        }
    }

    private func post(
        _ body: [UInt8],
        _ provider: NotificationSettings.Provider?,
        _ delivery: Delivery,
        _ run: JobRun
    ) async -> CallResult {
        guard let provider else { return .refusedForNow(reason: "No provider is configured.") }
        let posts = SignedPosts(secrets: secrets)
        return await outside.post(
            posts.post(
                body,
                id: "msg_\(delivery.id)",
                to: provider.url,
                at: run.now,
                keys: [provider.key],
                author: .operator
            )
        )
    }

    private func sendToWebhook(
        _ delivery: Delivery,
        _ id: WebhookID,
        _ organization: OrganizationID,
        _ run: JobRun
    ) async throws -> CallResult {
        let key = NotificationKeys.webhook(id, of: organization)
        guard let webhook = try await run.snapshot.record(Webhook.self, at: key)?.record, let body = delivery.body
        else {
            return .refusedForGood(reason: "The webhook was removed.")
        }
        guard webhook.status == .active else { return .refusedForGood(reason: "The webhook is disabled.") }
        guard try await run.snapshot.checkingRecovery(of: webhook).endedAt == nil else { return .webhookHasEnded }
        // The job that pauses the webhook may not have run yet.
        if let author = webhook.author,
            try await !organizers.upholdsGrants(of: author, for: organization, in: run.snapshot)
        {
            return .refusedForNow(reason: "The webhook was set up by a former manager.")
        }
        let posts = SignedPosts(secrets: secrets)
        return await outside.post(
            posts.post(
                body,
                id: "msg_\(delivery.id)",
                to: webhook.url,
                at: run.now,
                keys: webhook.keys(at: run.now),
                author: .user
            )
        )
    }

    // MARK: Recording results

    private func conclude(
        _ id: DeliveryID,
        _ result: CallResult,
        _ run: JobRun,
        _ txn: Transaction
    ) async throws -> JobEnd {
        guard let old = try await txn.delivery(id) else {
            txn.delete(WaitingMail.key(id))
            return .over
        }
        let now = services.now
        var delivery = old
        // An error may quote the address, which a delivery to an address must not keep.
        delivery.note(old.mail == nil ? result : result.redacted(from: .mail), at: now)
        var end = JobEnd.over
        switch result {
        case .done: try delivery.step(.accept)
        case .refusedForGood(_, let isRecipient):
            try delivery.step(.reject)
            if isRecipient { try await stopSending(after: delivery, run, txn) }
        case .refusedForNow, .unanswered:
            if try await hasUsedUpRetries(delivery, result, run, txn) {
                try delivery.step(.expire)
            } else {
                let delay = delay(after: run.attempt, result, id, delivery.channel)
                try delivery.step(.refuse)
                delivery.nextTry = now.advanced(by: delay)
                end = .again(after: delay)
            }
        }
        if delivery.status == .delivered || delivery.status == .failed { delivery.mail = nil }
        if end == .over { delivery.servedOrganizations = [] }
        try await txn.save(delivery, replacing: old)
        if end == .over {
            try await templates.record(result.mailFate, reason: result.reason, of: id, old.tracking, at: now, txn)
        }
        txn.updateWaitingMail(delivery)
        try await txn.updateWebhook(after: delivery, result, at: now)
        return end
    }

    /// A delivery waits for an ended webhook until it is deleted, after ``Deliveries/kept``. Its retries begin anew
    /// when a manager enables the webhook or changes its URL.
    private func hasUsedUpRetries(
        _ delivery: Delivery,
        _ result: CallResult,
        _ run: JobRun,
        _ txn: Transaction
    ) async throws -> Bool {
        guard result != .webhookHasEnded, hasUsedUpRetries(run) else { return false }
        guard let webhook = try await txn.webhook(of: delivery) else { return true }
        return services.now.duration(since: webhook.authorizedAt) > Self.retryPeriod
    }

    func hasUsedUpRetries(_ run: JobRun) -> Bool {
        run.attempt >= Self.minAttempts && services.now.duration(since: run.firstTry) > Self.retryPeriod
    }

    /// Suppresses further messages to a browser or a phone number that has refused a delivery for good.
    private func stopSending(after delivery: Delivery, _ run: JobRun, _ txn: Transaction) async throws {
        guard case .user(let user, _, _) = delivery.target else { return }
        if let id = delivery.subscription {
            try await dropSubscription(id, of: user, run, txn)
        } else if delivery.channel == .sms {
            try await stopTexts(to: user, run, txn)
        }
    }
}
