import DomainAccounts
package import DomainCore
package import KVStore

/// Writes a notification, and one ``Delivery`` for each of the recipient's addresses, in the transaction of a job.
///
/// A job's handler describes the notification as a ``Message``. ``notify(_:_:)`` reads the user's preferences from the
/// job's snapshot, chooses the channels, mints the ids and returns the writes. The handler commits those writes, which
/// also schedule the jobs that send the deliveries. Because that commit deletes the job, a change produces one
/// notification regardless of retries. A message to a user who no longer exists is dropped.
///
/// A handler with many messages reads ``keys(of:)`` together with its own keys, and passes the entries to
/// ``recipients(_:_:_:of:_:)``, so that a batch shares those reads.
///
/// Any user can enter a stranger's address or number. Until it is confirmed, it gets only a few messages a day.
/// Confirmations, password resets and receipts for card payments are exempt from that limit. A receipt for a wallet
/// payment counts against its payer's own quota instead. Also exempt is a guest's email with the cause
/// ``MailCause/recipient``. The inbox still lists the messages that were not sent. An email that its recipient did not
/// ask for also counts against its sender's quota: see ``MailCause``.
package final class Notifier: Sendable {
    package let settings: NotificationSettings

    package init(settings: NotificationSettings) {
        self.settings = settings
    }

    /// A notification to send.
    package struct Message: Sendable {
        package let user: UserID
        package let notice: Notice
        package let subject: NoticeSubject
        var facts: [NoticeArgument] = []
        /// The address that gets the email, even if the user's address changes before then.
        var mailbox: Mailbox?
        let cause: MailCause
        /// False if the template does not declare the cause's exemption. The notifier then throws.
        let isCauseAllowed: Bool
        let tracking: MailTracking?
        /// Whether a transactional email that needs no ``MailAdmission`` is stored without its job. The caller must
        /// then use ``Notifier/prepare(_:_:_:)``, and pass each held email to `Transaction.releaseMail(_:due:)`.
        package var holdsMail = false
        /// Whether the notification goes only to channels other than email.
        package var omitsMail = false

        package init(
            user: UserID,
            notice: Notice,
            subject: NoticeSubject,
            facts: [NoticeArgument] = [],
            cause: MailCause,
            tracking: MailTracking? = nil
        ) {
            self.user = user
            self.notice = notice
            self.subject = subject
            self.facts = facts
            self.cause = cause.payer?.user == user ? .recipient : cause
            isCauseAllowed = notice.allows(cause)
            self.tracking = tracking
        }
    }

    struct Mailbox: Sendable {
        let address: String
        /// Whether the email counts against the address's daily limit.
        let isLimited: Bool

        init(_ address: String, isLimited: Bool) {
            self.address = address
            self.isLimited = isLimited
        }

        init(of user: User) {
            self.init(user.profile.email, isLimited: user.emailStatus == .unconfirmed || user.id.isGuest)
        }
    }

    func allowance(of mailbox: Mailbox) -> Allowance {
        .messages(to: FoldedAddress(mailbox.address).mailbox, perDay: settings.unconfirmedPerDay)
    }

    /// A user's resolved channels for a topic.
    package struct Recipient: Sendable {
        /// Whether the notification appears in the inbox.
        let isListed: Bool
        /// The addresses to deliver to.
        var targets: [Target]
        /// Why no email is sent, if ``targets`` has none. Nil without a mail server.
        var unmailed: MailFate?
    }

    struct Target: Sendable {
        let channel: Channel
        var device: UInt64?
        /// The unconfirmed address or number, if it has a daily limit.
        var limited: String?
        var isWebPush = false
        /// Limits on the cost of text messages. They apply to receipts too.
        var budgets: [Allowance] = []
    }

    /// Prepares one notification and returns its writes.
    package func notify(_ message: Message, _ run: JobRun) async throws -> JobChanges {
        let keys = Self.keys(of: [message.user])
        let found = try await run.snapshot.entries(at: keys)
        let topic = message.notice.topic
        var resolved = try await recipients([message.user], keys[...], found[...], of: topic, run.snapshot)
        if message.notice.isPhoneCode, resolved[message.user] != nil {
            resolved[message.user] = Recipient(isListed: false, targets: [Target(channel: .sms)])
        } else if settings.queuesMail, message.mailbox != nil || message.notice.isPasswordReset {
            resolved[message.user]?.includeMail(to: message.mailbox)
        }
        return try await notify([message], resolved, run.group)
    }

    /// Prepares notifications with ascending ids in message order, and returns their writes.
    ///
    /// - Parameter recipients: The result of ``recipients(_:_:_:of:_:)``. Messages to other users are dropped.
    package func notify(
        _ messages: [Message],
        _ recipients: [UserID: Recipient],
        _ group: JobGroup
    ) async throws -> JobChanges {
        let write = try await prepare(messages, recipients, group)
        return { txn in _ = try await write(txn) }
    }

    /// Like ``notify(_:_:_:)``. The writes return the held emails, by the id of each message's subject.
    package func prepare(
        _ messages: [Message],
        _ recipients: [UserID: Recipient],
        _ group: JobGroup
    ) async throws -> @Sendable (Transaction) async throws -> [UInt64: DeliveryID] {
        for message in messages where !message.isCauseAllowed {
            throw UndeclaredExemption(notice: message.notice.rawValue, cause: message.cause)
        }
        let homes = messages.flatMap { message in
            let home = group.spansHomes ? Home(of: message.user) : group.home
            return repeatElement(home, count: recipients[message.user]?.idCount ?? 0)
        }
        if homes.isEmpty { return { _ in [:] } }
        var ids = try await group.mint(at: homes)[...]
        var prepared: [PreparedNotification] = []
        prepared.reserveCapacity(messages.count)
        for message in messages {
            guard let recipient = recipients[message.user] else { continue }
            prepared.append(PreparedNotification(message, recipient, ids.prefix(recipient.idCount), at: group.now))
            ids = ids.dropFirst(recipient.idCount)
        }
        let notices = prepared
        return { txn in
            txn.expect(notices.flatMap { $0.usualReads(self.settings) })
            var held: [UInt64: DeliveryID] = [:]
            for var notice in notices {
                if notice.isLimited { try await notice.applyLimits(self.settings, txn) }
                if self.settings.usesTwilio { try await notice.applyBudgets(txn) }
                if let mail = try await notice.write(in: txn) { held[notice.subject.id] = mail }
            }
            return held
        }
    }

    // MARK: Recipients

    /// Returns the keys to read before notifying users, two per user.
    package static func keys(of users: [UserID]) -> [DomainKey] {
        users.flatMap { [NotificationKeys.preferences(of: $0), .user($0)] }
    }

    /// Resolves the users' channels for a topic. Users that no longer exist are omitted.
    ///
    /// - Parameters:
    ///   - keys: The result of ``keys(of:)``.
    ///   - found: The entries at those keys, with the same indices.
    package func recipients(
        _ users: [UserID],
        _ keys: ArraySlice<DomainKey>,
        _ found: ArraySlice<StoredEntry?>,
        of topic: Topic,
        _ snapshot: Snapshot
    ) async throws -> [UserID: Recipient] {
        precondition(keys.count == 2 * users.count && found.indices == keys.indices, "each user has two entries")
        var recipients: [UserID: Recipient] = [:]
        for (user, index) in zip(users, stride(from: keys.startIndex, to: keys.endIndex, by: 2)) {
            guard let account = found[index + 1] else { continue }
            let record = try Stored<User>(account, at: keys[index + 1].bytes).record
            var preferences = NoticePreferences()
            if let chosen = found[index] { preferences = try Stored(chosen, at: keys[index].bytes).record }
            let channels = preferences.channels(of: topic)
            recipients[user] = Recipient(
                isListed: channels.contains(.inbox),
                targets: try await targets(record, channels, preferences, snapshot),
                unmailed: settings.queuesMail ? .optedOut : nil
            )
        }
        return recipients
    }

    private func targets(
        _ user: User,
        _ channels: Set<Channel>,
        _ preferences: NoticePreferences,
        _ snapshot: Snapshot
    ) async throws -> [Target] {
        var targets: [Target] = []
        if settings.queuesMail, channels.contains(.email) {
            let isLimited = Mailbox(of: user).isLimited
            targets.append(Target(channel: .email, limited: isLimited ? user.profile.email : nil))
        }
        if settings.hasTextMessages, channels.contains(.sms), preferences.phone != nil, !preferences.hasStoppedTexts,
            try await !snapshot.hasPhoneEnded(in: preferences, of: user.id)
        {
            let isLimited = preferences.phoneStatus == .unconfirmed
            let budgets = [settings.textBudget(of: user.id)] + (isLimited ? [settings.unconfirmedTextBudget] : [])
            targets.append(Target(channel: .sms, limited: isLimited ? preferences.phone : nil, budgets: budgets))
        }
        if settings.push != nil, channels.contains(.push) {
            let devices: [Stored<Device>] = try await snapshot.allRecords(under: NotificationKeys.devices(of: user.id))
            for device in devices.map(\.record) where try await !snapshot.hasEnded(device, of: user.id) {
                targets.append(Target(channel: .push, device: device.id))
            }
        }
        if channels.contains(.push) {
            let browsers = try await snapshot.allRecords(
                PushSubscription.self,
                under: PushSubscription.keys(of: user.id)
            )
            targets += browsers.map { Target(channel: .push, device: $0.record.id.rawValue, isWebPush: true) }
        }
        return targets
    }
}

extension Notifier.Recipient {
    /// The number of ids needed: one for the notification and one per delivery.
    fileprivate var idCount: Int { 1 + targets.count }

    fileprivate mutating func includeMail(to mailbox: Notifier.Mailbox?) {
        targets.removeAll { $0.channel == .email }
        targets.insert(
            Notifier.Target(channel: .email, limited: mailbox?.isLimited == true ? mailbox?.address : nil),
            at: 0
        )
    }
}

extension Transaction {
    /// Writes a notification that goes to one browser, and not to the inbox.
    ///
    /// - Parameter ids: Two new ids in the user's home.
    func notify(
        _ message: Notifier.Message,
        only subscription: PushSubscriptionID,
        ids: [UInt64],
        at now: Instant
    ) async throws(TransactionError) {
        let target = Notifier.Target(channel: .push, device: subscription.rawValue, isWebPush: true)
        let recipient = Notifier.Recipient(isListed: false, targets: [target])
        try await PreparedNotification(message, recipient, ids[...], at: now).write(in: self)
    }

    /// Schedules the job of an email that ``Notifier/Message/holdsMail`` has kept back. Call it once for each.
    package func releaseMail(_ id: DeliveryID, due: Instant) throws(TransactionError) {
        try schedule(DeliveryJob<MailLane>(mail: id), at: Home(namedBy: id), due: due)
    }

    /// Inserts a delivery and schedules the job that sends it.
    func begin(_ delivery: Delivery, of notice: Notice, due: Instant) async throws(TransactionError) {
        try await insert(delivery)
        try schedule(delivery, notice.mailPriority, isUrgent: notice.isUrgent, due: due)
    }

    /// Schedules the job that sends a delivery, in the lane for its channel.
    func schedule(
        _ delivery: Delivery,
        _ priority: MailPriority = .transactional,
        isUrgent: Bool = false,
        due: Instant
    ) throws(TransactionError) {
        let home = Home(namedBy: delivery.id)
        switch delivery.channel {
        case .email where priority == .account: try schedule(DeliveryJob<AccountMailLane>(delivery), at: home, due: due)
        case .email where priority == .bulk: try schedule(DeliveryJob<BulkMailLane>(delivery), at: home, due: due)
        case .email: try schedule(DeliveryJob<MailLane>(delivery), at: home, due: due)
        case .push where isUrgent && delivery.isWebPush:
            try schedule(DeliveryJob<UrgentWebPushLane>(delivery), at: home, due: due)
        case .sms where isUrgent, .push where isUrgent:
            try schedule(DeliveryJob<UrgentLane>(delivery), at: home, due: due)
        case .push where delivery.isWebPush: try schedule(DeliveryJob<WebPushLane>(delivery), at: home, due: due)
        case .sms: try schedule(DeliveryJob<TextMessageLane>(delivery), at: home, due: due)
        case .push: try schedule(DeliveryJob<PushLane>(delivery), at: home, due: due)
        case .webhook: try schedule(DeliveryJob<WebhookLane>(delivery), at: home, due: due)
        case .inbox: preconditionFailure("the inbox needs no delivery")
        }
    }
}
