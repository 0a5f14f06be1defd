package import DomainAccounts
package import DomainCore
package import KVStore

/// Users' Web Push subscriptions, and the key that browsers subscribe with.
///
/// Ending a session writes nothing here. A subscription whose session was signed out or revoked is hidden and gets no
/// message, and the next delivery or registration deletes it.
///
/// Browsers subscribe with the cluster's VAPID key, which is in the store and cannot be rotated.
package struct PushSubscriptions: Sendable {
    package static let unavailable = DomainError(.conflict, "push-unavailable", "This site sends no Web Push messages.")

    private let accounts: Accounts
    @Boxed private var settings: NotificationSettings
    private let transport: (any WebPushTransport)?

    private var database: Database { accounts.services.database }

    init(
        _ services: Services,
        _ settings: NotificationSettings,
        secrets: any SecretMaker,
        outside: any OutboundTransport
    ) {
        accounts = Accounts(services, secrets: secrets, capabilities: [])
        _settings = Boxed(wrappedValue: settings)
        transport = outside as? any WebPushTransport
    }

    package var isAvailable: Bool { transport != nil }

    /// Returns the cluster's public VAPID key. The first call in a cluster creates it.
    ///
    /// - Throws: ``unavailable`` or a store error.
    package func publicKey() async throws -> [UInt8] {
        let transport = try requireTransport()
        if let key = try await database.snapshot().record(VAPIDKey.self, at: VAPIDKey.key) {
            return key.record.publicKey
        }
        let candidate = makeKey(transport)
        return try await database.transact { txn in
            if let key = try await txn.record(VAPIDKey.self, at: VAPIDKey.key) { return key.record.publicKey }
            txn.put(candidate, at: VAPIDKey.key)
            return candidate.publicKey
        }.value
    }

    /// Lists the subscriptions that receive messages, oldest first.
    package func subscriptions(of user: UserID) async throws -> [PushSubscription] {
        let snapshot = try await database.snapshot()
        let all = try await snapshot.allRecords(PushSubscription.self, under: PushSubscription.keys(of: user))
        return try await Self.signedIn(all.map(\.record), of: user, snapshot)
    }

    /// Registers a browser and sends it a first message. A known endpoint keeps its id, and takes the new keys and session.
    ///
    /// If the user has chosen push for no topic, a new subscription chooses it for all.
    ///
    /// - Throws: `invalid`, ``unavailable``, or a store error.
    package func subscribe(
        _ address: WebPushAddress,
        of user: UserID,
        in session: SessionID,
        once key: RequestKey?,
        answer: (PushSubscription) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try validate(address)
        _ = try await publicKey()
        let id: PushSubscriptionID = try await accounts.services.ids.mint()
        let greetingIDs = try await accounts.services.ids.mint(at: [Home(of: user), Home(of: user)])
        let greeting = Notifier.Message(
            user: user,
            notice: Notices.pushEnabled,
            subject: .init("user", user.rawValue),
            cause: .recipient
        )
        return try await Requests(accounts.services).run(key, RequestSubject(.pushSubscriptions, user)) { txn in
            guard try await txn.userExists(user) else { throw DomainError.notFound }
            let all = try await txn.allRecords(PushSubscription.self, under: PushSubscription.keys(of: user))
                .map(\.record)
            let known = all.first { $0.address.endpoint == address.endpoint }
            let now = try await txn.now()
            let subscription = PushSubscription(
                id: known?.id ?? id,
                session: session,
                address: address,
                createdAt: known?.createdAt ?? now
            )
            txn.put(subscription, at: PushSubscription.key(subscription.id, of: user))
            if known == nil {
                try await evict(from: all, of: user, txn)
                try await Self.choosePush(for: user, txn)
                try await txn.notify(greeting, only: id, ids: greetingIDs, at: now)
            }
            return answer(subscription)
        }
    }

    /// Stores the address that a browser got in place of an expired one. Idempotent.
    ///
    /// Does nothing if the session has no subscription, so it never turns on what the user has turned off.
    package func renew(_ address: WebPushAddress, of user: UserID, in session: SessionID) async throws {
        try validate(address)
        _ = try await database.transact { txn in
            let all = try await txn.allRecords(PushSubscription.self, under: PushSubscription.keys(of: user))
                .map(\.record)
            let known = all.first { $0.address.endpoint == address.endpoint }
            guard let old = known ?? all.last(where: { $0.session == session }), old.session == session else { return }
            let renewed = PushSubscription(id: old.id, session: session, address: address, createdAt: old.createdAt)
            txn.put(renewed, at: PushSubscription.key(old.id, of: user))
        }
    }

    /// Idempotent.
    package func unsubscribe(_ id: PushSubscriptionID, of user: UserID) async throws {
        _ = try await database.transact { txn in
            let key = PushSubscription.key(id, of: user)
            if try await txn.get(key.bytes) != nil { txn.delete(key) }
        }
    }

    @inline(never) private func requireTransport() throws -> any WebPushTransport {
        guard let transport else { throw Self.unavailable }
        return transport
    }

    private func makeKey(_ transport: any WebPushTransport) -> VAPIDKey {
        // One in 2^32 random numbers is beyond the order of the curve.
        while true {
            let privateKey = accounts.secrets.random(32)
            guard let publicKey = transport.publicKey(of: privateKey) else { continue }
            return VAPIDKey(privateKey: privateKey, publicKey: publicKey)
        }
    }

    @inline(never) private func validate(_ address: WebPushAddress) throws {
        let transport = try requireTransport()
        var ofURL = ValidationErrorCollector()
        WebhookURL.check(address.endpoint, allowsPrivate: settings.allowsPrivateAddresses, &ofURL)
        var errors = ValidationErrorCollector()
        for fault in ofURL.faults { errors.add("/endpoint", fault.code, fault.detail) }
        if !transport.isPublicKey(address.publicKey) {
            errors.add("/keys/p256dh", "invalid-key", "must be an uncompressed point on the curve P-256")
        }
        if address.secret.count != 16 { errors.add("/keys/auth", "invalid-key", "must be 16 bytes") }
        try errors.finish()
    }

    /// Deletes the subscriptions of ended sessions, and the oldest others so that one more fits.
    private func evict(from all: [PushSubscription], of user: UserID, _ txn: Transaction) async throws {
        let kept = try await Self.signedIn(all, of: user, txn).suffix(PushSubscription.limit - 1)
        for subscription in all where !kept.contains(subscription) {
            txn.delete(PushSubscription.key(subscription.id, of: user))
        }
    }

    private static func signedIn(
        _ all: [PushSubscription],
        of user: UserID,
        _ view: some RecordView
    ) async throws -> [PushSubscription] {
        var kept: [PushSubscription] = []
        for subscription in all where try await !view.isSignedOut(subscription.session, of: user) {
            kept.append(subscription)
        }
        return kept
    }

    private static func choosePush(for user: UserID, _ txn: Transaction) async throws {
        var preferences = try await AccountPhones.preferences(of: user, txn)
        if Topic.allCases.contains(where: { preferences.channels(of: $0).contains(.push) }) { return }
        for topic in Topic.allCases { preferences.choose(preferences.channels(of: topic).union([.push]), for: topic) }
        txn.put(preferences, at: NotificationKeys.preferences(of: user))
    }
}

extension NotificationsCapability: SessionHolder {
    package static func heldSessions(of user: UserID, in txn: Transaction) async throws -> [SessionID] {
        try await txn.allRecords(PushSubscription.self, under: PushSubscription.keys(of: user)).map(\.record.session)
    }
}

extension RequestSubject.Kind {
    /// The id is the user's.
    static let pushSubscriptions = RequestSubject.Kind(244, isPreexisting: true)
}

extension PushSubscriptions {
    /// The export omits the keys: with the endpoint, they are credentials for the browser.
    static let personalData: [PersonalDataPart] = [
        .export("pushSubscriptions", under: PushSubscription.keys(of:)) { (subscription: PushSubscription) in
            [
                "id": .init(subscription.id), "endpoint": .text(subscription.address.endpoint),
                "createdAt": .init(subscription.createdAt),
            ]
        },
        .delete(under: PushSubscription.keys(of:)),
    ]
}
