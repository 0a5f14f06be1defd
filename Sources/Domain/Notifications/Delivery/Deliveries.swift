import DomainAccounts
public import DomainCore
import KVStore

/// The log of all deliveries. It checks no permissions: admins' routes call it, and ``Webhooks`` does for managers.
public struct Deliveries: Sendable {
    private let services: Services

    /// The retention period of a delivery.
    public static let kept = Duration.days(90)

    public init(_ services: Services) { self.services = services }

    /// The criteria for listing deliveries. A nil criterion matches every delivery.
    public struct Filter: Sendable {
        public var status: Delivery.Status?
        public var channel: Channel?
        /// The recipient.
        public var user: UserID?

        /// Creates a filter that matches all deliveries.
        public init() {}

        package func matches(_ delivery: Delivery) -> Bool {
            if let status, delivery.status != status { return false }
            if let channel, delivery.channel != channel { return false }
            guard let user else { return true }
            if case .user(user, _, _) = delivery.target { return true }
            return false
        }
    }

    /// Lists deliveries, newest first.
    ///
    /// A page merges the newest deliveries of all 64 homes. With a filter, it may be short or empty and still have a
    /// next page.
    public func list(_ filter: Filter, _ page: PageRequest) async throws -> Page<Delivery> {
        let snapshot = try await services.database.snapshot()
        let homes = filter.user.map { [Home(of: $0)] } ?? (0..<UInt8(Home.count)).map { Home($0) }
        let share = homes.count == 1 ? PageRequest.limits.upperBound : page.limit
        var found: [Delivery] = []
        // The merge is only complete up to the earliest cursor of any home. Beyond it, that home has unread deliveries.
        var horizon: UInt64?
        for home in homes {
            let part: Page<Stored<Delivery>> = try await snapshot.records(
                under: NotificationKeys.deliveries(at: home),
                PageRequest(limit: share, after: page.after)
            )
            found += part.items.map(\.record)
            if let next = part.next { horizon = min(horizon ?? .max, Self.number(next)) }
        }
        let known = found.filter { horizon == nil || ~$0.id.rawValue <= horizon ?? 0 }.sorted { $0.id > $1.id }
        let matching = known.filter(filter.matches)
        let items = Array(matching.prefix(page.limit))
        let places = items.map { Self.cursor(~$0.id.rawValue) }
        let next = matching.count > items.count ? places.last : horizon.map { Self.cursor($0) }
        return Page(items: items, places: places, next: next)
    }

    /// Lists the emails that went to an address rather than to a user, newest first.
    package func list(toAddress address: String, _ page: PageRequest) async throws -> Page<Delivery> {
        let hash = FoldedAddress(address).logHash
        let lists = Home.all.map { NotificationKeys.deliveries(toAddress: hash, at: $0) }
        return try await services.database.snapshot().page(Delivery.toAddress, under: lists, page).map(\.record)
    }

    private static func cursor(_ number: UInt64) -> [UInt8] {
        (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64($0))) }
    }

    private static func number(_ cursor: [UInt8]) -> UInt64 { cursor.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }

    /// Sends a delivered, failed or dead delivery again. If `webhook` is set, a delivery to any other target is not
    /// found. An email to an address can be sent again only if it is dead.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `illegal-transition`), or ``TransactionError``.
    public func redeliver(_ id: DeliveryID, of webhook: WebhookID? = nil) async throws -> Delivery {
        try await services.database.transact { txn in
            guard let old = try await txn.delivery(id) else {
                throw DomainError.notFound
            }
            if let webhook {
                guard case .webhook(webhook, _) = old.target else { throw DomainError.notFound }
            }
            let now = services.now
            // After a double click, a second job would send it twice.
            if old.status == .waiting, old.isRepeat, let due = old.nextTry, due <= now { return old }
            var delivery = old
            try delivery.step(.redeliver)
            guard old.canBeRedelivered else { throw DomainError.illegalTransition(from: old.status.name, possible: []) }
            delivery.isRepeat = true
            delivery.nextTry = now
            try await txn.save(delivery, replacing: old)
            let isAccountMail = NotificationsCapability.templates.contains {
                $0.name == delivery.kind && $0.topic == .account
            }
            try txn.schedule(delivery, isAccountMail ? .account : .transactional, due: now)
            return delivery
        }.value
    }
}
