package import DomainCore

/// The gateway's report on a transfer of its balance to the platform's bank.
package struct GatewayPayoutStatus: Hashable, Sendable {
    /// Whether the gateway can list the balance transactions that the payout consists of.
    package enum Listing: Hashable, Sendable {
        case available
        case inProgress
        /// The gateway cannot list them, which is the case for every manual or instant payout.
        case unavailable
    }

    package var listing: Listing
    /// The day on which the bank is expected to credit the payout.
    package var arrival: CalendarDate

    /// - Parameter arrival: Any time of that day in UTC.
    package init(listing: Listing, arrival: Instant) {
        self.listing = listing
        self.arrival = min(arrival, .latest).utcDay
    }
}
