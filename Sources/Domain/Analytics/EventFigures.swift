package import DomainCore
package import DomainEvents
package import KVStore

/// The current figures of an organization's events, from one snapshot.
package struct OrganizationDashboard: Sendable {
    package let at: Timestamp
    /// Newest first.
    package let events: [EventFigures]
}

/// The current figures of an event.
package struct EventFigures: Hashable, Sendable {
    package let id: EventID
    package let name: String
    package let status: Event.Status
    /// The online gifts, less refunds and chargebacks. Payouts and fees are not deducted.
    package let raised: Money
    /// The number of online gifts, including refunded ones.
    package let gifts: Int64
    package let offline: Money
    /// ``raised`` and ``gifts`` together with offline gifts.
    package let combined: Money
    package let combinedGifts: Int64
    /// The ticket money by all methods, after refunds, chargebacks and returns.
    package let sales: Money
    /// The number of tickets that occupy a place, including complimentary ones. ``used`` is the number that were
    /// checked in.
    package let sold: Int64
    package let used: Int64
    /// The places that can be reserved, or nil if they are unlimited.
    package let available: Int64?
    /// The refunds that await the gateway's decision.
    package let openRefunds: Int64
}

/// An event's activity by day, from one snapshot. The days add up to the event's totals at that snapshot.
package struct EventActivity: Sendable {
    package let at: Timestamp
    /// The date of ``at`` in the organization's time zone.
    package let today: CalendarDate
    /// The days on which something happened, oldest first.
    package let days: [Day]
    package let sold: Int64
    package let used: Int64

    /// A day in the organization's time zone. Refunds and disputes count on their own day, so amounts can be negative.
    package struct Day: Hashable, Sendable {
        package let date: CalendarDate
        package internal(set) var gifts: Int64 = 0
        package internal(set) var raised: Money
        /// The tickets of that day that still take a place.
        package internal(set) var tickets: Int64 = 0
        /// Only online sales, unlike ``EventFigures/sales``.
        package internal(set) var sales: Money
        var offlineGifts: Int64 = 0
        var offlineAmount: Int64 = 0
        var offlineSaleAmount: Int64 = 0

        package var offline: Money { Money(offlineAmount, raised.currency) }
        /// ``raised`` and ``gifts`` together with offline gifts.
        package var combined: Money { Money(raised.amount &+ offlineAmount, raised.currency) }
        package var combinedGifts: Int64 { gifts + offlineGifts }
        /// ``sales`` together with the ticket money that staff have received themselves.
        package var combinedSales: Money { Money(sales.amount &+ offlineSaleAmount, sales.currency) }
    }
}

/// An event's activity and the ages of its people.
package struct EventAnalytics: Sendable {
    package let activity: EventActivity
    package let ages: [AgeGroup.Count]
    /// The fewest people that an age group must have to be shown.
    package let minimumGroup: Int
}
