package import DomainCore
package import DomainDonations
package import DomainEvents
package import DomainNotifications

/// The shares that a notification about a recurring gift is about. A divided gift's notification stores them, because
/// they may end or get different addresses while its email waits.
package struct NotifiedShares {
    private static let chargedName = "chargedShares"
    private static let unchargedName = "unchargedShares"

    /// The shares that the notification's text lists.
    private let charged: [Gift.Allocation]
    /// The shares that were skipped or paused, while others were not.
    private let uncharged: [Gift.Allocation]
    private let currency: Currency

    init(charged: [Gift.Allocation], of gift: Gift) {
        self.charged = charged
        uncharged = gift.allocations.filter { !charged.contains($0) }
        currency = gift.currency
    }

    /// Reads the stored shares. A notification without any is about the gift's present shares.
    package init(of notification: Notification, about gift: Gift) {
        func stored(_ name: String) -> [Gift.Allocation] {
            notification.facts.compactMap { argument in
                guard argument.name == name, case .share(let id, let money) = argument.value else { return nil }
                return EventID(id).map { Gift.Allocation(event: $0, amount: money.amount) }
            }
        }
        let listed = stored(Self.chargedName)
        charged = listed.isEmpty ? gift.allocations : listed
        uncharged = stored(Self.unchargedName)
        currency = gift.currency
    }

    package var events: [EventID] { (charged + uncharged).map(\.event) }

    /// The stored form, which no template shows.
    var arguments: [NoticeArgument] {
        [(Self.chargedName, charged), (Self.unchargedName, uncharged)].flatMap { name, shares in
            shares.map { NoticeArgument(name, .share(of: $0.event.description, Money($0.amount, currency))) }
        }
    }

    /// Returns the notification's arguments for a reader who may see only the shares of some events, or nil if it
    /// reports nothing about these shares.
    package func arguments(of notification: Notification, limitedTo events: [Event]) -> [NoticeArgument]? {
        let ids = Set(events.map(\.id))
        let charged = charged.filter { ids.contains($0.event) }
        let uncharged = uncharged.filter { ids.contains($0.event) }
        var facts = notification.facts
        switch notification.notice {
        case Notices.recurringGiftFailed.rawValue, Notices.recurringGiftUpcoming.rawValue:
            if charged.isEmpty { return nil }
        case Notices.recurringGiftReduced.rawValue where facts.text("variant") == nil:
            if uncharged.isEmpty { return nil }
            if charged.isEmpty { facts.append(.variant("waiting")) }
        default:
            // An organization that has ended its shares has none left.
            if charged.isEmpty, uncharged.isEmpty, facts.organization == nil { return nil }
        }
        return facts.limited(to: charged.isEmpty ? uncharged : charged, of: events, in: currency)
    }
}
