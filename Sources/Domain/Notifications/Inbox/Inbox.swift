package import DomainAccounts
public import DomainCore
public import KVStore

/// Users' notifications, notification preferences and devices.
public struct Inbox: Sendable {
    private let services: Services
    @Boxed private var settings: NotificationSettings
    private let secrets: any SecretMaker
    private let templates: TemplateCatalog
    /// The maximum number of notifications scanned for one filtered page.
    private static let maxScannedNotifications = 10_000

    package init(
        _ services: Services,
        _ settings: NotificationSettings,
        secrets: any SecretMaker,
        templates: TemplateCatalog
    ) {
        self.services = services
        _settings = Boxed(wrappedValue: settings)
        self.secrets = secrets
        self.templates = templates
    }

    /// A notification rendered in the user's language.
    public struct Item: Hashable, Sendable {
        public let id: NotificationID
        /// The name of the notice, such as `donation-receipt`.
        public let kind: String
        /// A one-line title.
        public let title: String
        /// The body text.
        public let text: String
        public let subject: NoticeSubject
        public let createdAt: Instant
        /// The time at which it was read, or nil if it is unread.
        public let readAt: Instant?
    }

    /// The criteria for listing notifications.
    public struct Filter: Sendable {
        /// Matches only notices with this name.
        public var kind: String?
        /// Whether to match only unread notifications.
        public var isUnread = false

        /// Creates a filter that matches all notifications.
        public init() {}
    }

    /// Lists a user's notifications, newest first. With a filter, a page may be short or empty and still have a next
    /// page.
    public func list(of user: UserID, _ page: PageRequest, _ filter: Filter = Filter()) async throws -> Page<Item> {
        let snapshot = try await services.database.snapshot()
        let lookups = snapshot.remembering()
        let (preferences, marks) = try await state(of: user, snapshot)
        var items: [Item] = []
        var places: [[UInt8]] = []
        // One more than the page shows whether the list goes on.
        let size = filter.kind == nil ? page.limit + 1 : PageRequest.limits.upperBound
        var cursor = ListCursor(pageSize: min(size, PageRequest.limits.upperBound), after: page.after) {
            try await snapshot.records(Notification.self, under: NotificationKeys.inbox(of: user), $0)
        }
        var scanned = 0
        while let found = try await cursor.nextPage() {
            for (stored, itemCursor) in zip(found.items, found.places) {
                let notification = stored.record
                if filter.isUnread, let last = marks.last, notification.id <= last {
                    // All remaining notifications are older, and therefore read.
                    return Page(items: items, places: places, next: nil)
                }
                guard items.count < page.limit else { return Page(items: items, places: places, next: places.last) }
                guard filter.kind == nil || templates[notification.notice]?.name == filter.kind,
                    let item = try await item(notification, preferences.language, marks, lookups)
                else { continue }
                items.append(item)
                places.append(itemCursor)
            }
            scanned += found.items.count
            if scanned >= Self.maxScannedNotifications { return Page(items: items, places: places, next: found.next) }
        }
        return Page(items: items, places: places, next: nil)
    }

    /// Renders a notification as unread. Returns nil if the inbox does not list it, or its template is unknown.
    package func item(_ notification: Notification, in language: Language) async throws -> Item? {
        try await item(notification, language, ReadMarks(), services.database.snapshot())
    }

    /// Renders a notification as unread, without the store: times are in UTC, and people have no names.
    package static func item(_ notification: Notification, _ language: Language, templates: TemplateCatalog) -> Item? {
        guard notification.isListed, let notice = templates[notification.notice] else { return nil }
        return item(notification, notice, NoticeText(notice, notification.facts, in: language), ReadMarks())
    }

    private func item(
        _ notification: Notification,
        _ language: Language,
        _ marks: ReadMarks,
        _ snapshot: Snapshot
    ) async throws -> Item? {
        guard notification.isListed, let notice = templates[notification.notice] else { return nil }
        let text = try await templates.text(of: notification, notice, in: language, snapshot)
        return Self.item(notification, notice, text, marks)
    }

    private static func item(
        _ notification: Notification,
        _ notice: Notice,
        _ text: NoticeText,
        _ marks: ReadMarks
    ) -> Item {
        Item(
            id: notification.id,
            kind: notice.name,
            title: text.title,
            text: text.text,
            subject: notification.subject,
            createdAt: notification.createdAt,
            readAt: marks.readAt(notification.id)
        )
    }

    /// Returns the subject and kind of a user's notification, even if the inbox does not list it.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    package func subject(of id: NotificationID, for user: UserID) async throws -> (NoticeSubject, kind: String) {
        let key = NotificationKeys.notification(id, of: user)
        guard let notification = try await services.database.snapshot().record(Notification.self, at: key)?.record
        else { throw DomainError.notFound }
        return (notification.subject, templates[notification.notice]?.name ?? "")
    }

    /// Returns a user's notifications since `cursor`. Render them with ``item(_:in:)``.
    ///
    /// - Throws: ``TransactionError`` `snapshotTooOld` if the cursor is older than `store.retentionSeconds`.
    public func news(of user: UserID, after cursor: Timestamp, wait: Duration) async throws -> ChangeBatch<Notification>
    {
        let key = NotificationKeys.inbox(of: user)
        return try await services.database.news(under: key, after: cursor, wait: wait) { entry in
            try Stored<Notification>(entry.entry, at: entry.key).record
        }
    }

    /// Returns a user's notification language. Also works for operator accounts, which have no preferences.
    public func language(of user: UserID) async throws -> Language {
        try await state(of: user, services.database.snapshot()).0.language
    }

    private func state(of user: UserID, _ view: some RecordView) async throws -> (NoticePreferences, ReadMarks) {
        let preferences = try await view.record(NoticePreferences.self, at: NotificationKeys.preferences(of: user))
        let marks = try await view.record(ReadMarks.self, at: NotificationKeys.readMarks(of: user))
        return (preferences?.record ?? NoticePreferences(), marks?.record ?? ReadMarks())
    }

    /// Marks all notifications up to `id` as read. Idempotent.
    ///
    /// - Throws: ``DomainError`` `invalid` if the user has no notification with this id, or ``TransactionError``.
    public func read(upTo id: NotificationID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            let known = try await txn.get(NotificationKeys.notification(id, of: user).bytes)
            guard known != nil else {
                throw DomainError.invalid("/upTo", "unknown-notification", "must be a notification of the caller")
            }
            let key = NotificationKeys.readMarks(of: user)
            var marks = try await txn.record(ReadMarks.self, at: key)?.record ?? ReadMarks()
            if marks.read(upTo: id, at: try await txn.now()) { txn.put(marks, at: key) }
        }
    }

    // MARK: Preferences

    private var tokens: MailTokens { MailTokens(settings, secrets: secrets) }

    /// A user's notification preferences and bounce status.
    public struct Preferences: Sendable {
        /// The user's settings.
        public let chosen: NoticePreferences
        /// Whether email to the user's address has bounced.
        public let isBounced: Bool
        /// Whether a recovery of the account has ended the phone number. Confirming the number renews it.
        public let hasPhoneEnded: Bool
        /// The version to pass to a conditional update.
        public let version: Timestamp

        package var isPhoneConfirmed: Bool { chosen.isPhoneConfirmed && !hasPhoneEnded }
    }

    /// Returns a user's preferences.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    public func preferences(of user: UserID) async throws -> Preferences {
        try await preferences(of: user, services.database.snapshot())
    }

    private func preferences(of user: UserID, _ view: some RecordView) async throws -> Preferences {
        guard let account = try await view.record(User.self, at: .user(user)) else { throw DomainError.notFound }
        let stored = try await view.record(NoticePreferences.self, at: NotificationKeys.preferences(of: user))
        let chosen = stored?.record ?? NoticePreferences()
        return Preferences(
            chosen: chosen,
            isBounced: try await view.isBounced(account.record.profile.email, of: user, at: services.now, tokens),
            hasPhoneEnded: try await view.hasPhoneEnded(in: chosen, of: user),
            version: max(stored?.version ?? .zero, account.version)
        )
    }

    /// Updates a user's preferences.
    ///
    /// - Parameter version: The version that the caller last read.
    /// - Throws: ``DomainError`` (`invalid`, `precondition-failed`, `not-found`), or ``TransactionError``.
    public func change(
        _ change: PreferencesChange,
        of user: UserID,
        ifVersion version: Timestamp
    ) async throws -> Preferences {
        var errors = ValidationErrorCollector()
        for topic in Topic.allCases where topic.isAlwaysMailed {
            guard let channels = change.topics[topic], !channels.contains(.email) else { continue }
            errors.add("/topics/\(topic.name)", "always-mailed", "must contain email: it cannot be switched off")
        }
        try errors.finish()
        let committed = try await services.database.transact { txn in
            let known = try await preferences(of: user, txn)
            guard known.version == version else { throw DomainError.stale }
            var chosen = known.chosen
            if let language = change.language { chosen.choose(language) }
            if let phone = change.phone {
                try await AccountPhones(services, settings, secrets: secrets).set(phone, in: &chosen, of: user, txn)
            }
            for topic in Topic.allCases {
                if let channels = change.topics[topic] { chosen.choose(channels, for: topic) }
            }
            try await liftOptOuts(of: user, from: known.chosen, to: chosen, txn)
            txn.put(chosen, at: NotificationKeys.preferences(of: user))
            let hasPhoneEnded = try await txn.hasPhoneEnded(in: chosen, of: user)
            return (chosen, known.isBounced, hasPhoneEnded)
        }
        let (chosen, isBounced, hasEnded) = committed.value
        return Preferences(chosen: chosen, isBounced: isBounced, hasPhoneEnded: hasEnded, version: committed.timestamp)
    }

    /// Lifts a confirmed address's opt-outs from the topics whose email its user turns on, as after a spam complaint.
    private func liftOptOuts(
        of id: UserID,
        from old: NoticePreferences,
        to new: NoticePreferences,
        _ txn: Transaction
    ) async throws {
        let topics = Topic.allCases.filter { new.channels(of: $0).subtracting(old.channels(of: $0)).contains(.email) }
        guard !topics.isEmpty, let user = try await txn.user(id), user.isEmailConfirmed else { return }
        for fingerprint in MailboxID(user.profile.email, tokens).all {
            try await txn.changeMailbox(fingerprint) { status in
                for topic in topics { status.allow(topic.rawValue) }
            }
        }
    }

    // MARK: Links in emails

    /// What the token of an unsubscribe link names.
    private enum Subscription {
        /// `tagged` is the fingerprint of the exact address, if that has a `+tag`.
        case mailbox(UInt64, scope: UInt64, tagged: UInt64?)
        case user(UserID, Topic)
    }

    private func subscription(_ token: String) throws(DomainError) -> Subscription {
        if let numbers = tokens.verify(MailboxStatus.optOutPurpose, token), numbers.count >= 2 {
            return .mailbox(numbers[0], scope: numbers[1], tagged: numbers.dropFirst(2).first)
        }
        guard let (user, topic) = LinkTokens(settings.linkKeys, secrets).subscription(token) else {
            throw DomainError.notFound
        }
        return .user(user, topic)
    }

    /// Stops the email that an unsubscribe token names: a topic, or one sender's, for a user or an address. Idempotent.
    ///
    /// - Throws: ``DomainError`` `not-found` if the token is invalid, or ``TransactionError``.
    public func unsubscribe(_ token: String) async throws {
        let subscription = try subscription(token)
        _ = try await services.database.transact { txn in
            switch subscription {
            case .mailbox(let fingerprint, let scope, _): try await txn.changeMailbox(fingerprint) { $0.stop(scope) }
            case .user(let user, let topic): try await txn.unsubscribe(user, from: topic)
            }
        }
    }

    /// Sends the email that an unsubscribe token names again, also after a spam complaint. Idempotent.
    ///
    /// - Throws: ``DomainError`` `not-found` if the token is invalid, or ``TransactionError``.
    package func resubscribe(_ token: String) async throws {
        let subscription = try subscription(token)
        _ = try await services.database.transact { txn in
            switch subscription {
            case .mailbox(let mailbox, let scope, let tagged):
                for fingerprint in [mailbox, tagged].compactMap(\.self) {
                    try await txn.changeMailbox(fingerprint) { $0.allow(scope) }
                }
            case .user(let user, let topic): try await txn.subscribe(user, to: topic)
            }
        }
    }

    // MARK: Devices

    /// Registers a device for push messages and returns its id. The same token returns the same device, and renews it
    /// if a recovery of the account has ended it.
    public func addDevice(token: String, of user: UserID) async throws -> UInt64 {
        var errors = ValidationErrorCollector()
        errors.check("/token", token, characters: 1...1_000)
        try errors.finish()
        let id = try await services.ids.mint(1)[0]
        return try await services.database.transact { txn in
            let key = NotificationKeys.devices(of: user)
            let known: [Stored<Device>] = try await txn.allRecords(under: key)
            if let device = known.first(where: { $0.record.token == token })?.record {
                if try await txn.hasEnded(device, of: user) {
                    let renewed = Device(id: device.id, token: token, at: try await txn.timeOfGrant())
                    txn.put(renewed, at: key.appending(device.id))
                }
                return device.id
            }
            if known.count >= Device.limit, let oldest = known.first { txn.delete(key.appending(oldest.record.id)) }
            let device = Device(id: id, token: token, at: try await txn.timeOfGrant())
            try txn.insert(device, at: key.appending(id))
            return id
        }.value
    }

    /// Unregisters a device. Idempotent.
    public func removeDevice(_ id: UInt64, of user: UserID) async throws {
        _ = try await services.database.transact { txn in
            txn.delete(NotificationKeys.devices(of: user).appending(id))
        }
    }
}
