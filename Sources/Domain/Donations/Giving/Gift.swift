public import DomainCore

/// A request to donate.
public struct Gift: Hashable, Sendable {
    public var donor: UserID
    /// The causes and their amounts.
    public var allocations: [Allocation]
    /// The currency of all allocations.
    public var currency: Currency
    /// Whether the donor's identity is hidden from everyone else on this site, including organizers and admins.
    public var isAnonymous: Bool
    /// The donor's message to the causes. Their organizers can read it even if the gift is anonymous.
    public var message: String?
    package var options = GiftOptions()
    /// Set if the donor is a guest user.
    package var guest: GuestMark?

    /// The maximum number of causes per donation. A payment's commits have up to eight operations for each cause, and
    /// must fit into a transaction. Leave any further work for each cause to a job.
    public static let allocationsLimit = 100
    /// The maximum message length, in characters.
    public static let messageLimit = 500

    /// One cause's share of a donation.
    public struct Allocation: Hashable, Sendable {
        public var event: EventID
        /// The amount in minor units.
        public var amount: Int64

        public init(event: EventID, amount: Int64) {
            self.event = event
            self.amount = amount
        }
    }

    public init(
        donor: UserID,
        allocations: [Allocation],
        currency: Currency,
        isAnonymous: Bool = false,
        message: String? = nil
    ) {
        self.donor = donor
        self.allocations = allocations
        self.currency = currency
        self.isAnonymous = isAnonymous
        self.message = message
    }

    /// The sum of all allocations. May overflow unless the value has been validated.
    public var total: Money { Money(allocations.reduce(0) { $0 + $1.amount }, currency) }

    /// Validates the fields without reading the store.
    ///
    /// - Throws: One error that lists every violation.
    package func validate() throws(DomainError) {
        // Fast path: most donations have one cause and no message.
        if allocations.count == 1, 1...Money.greatestAmount ~= allocations[0].amount, message == nil, options.isEmpty {
            return
        }
        var faults = ValidationErrorCollector()
        if !(1...Self.allocationsLimit).contains(allocations.count) {
            faults.add("/allocations", "out-of-range", "must be 1 to \(Self.allocationsLimit) causes")
        }
        var seen: Set<EventID> = []
        for (index, allocation) in allocations.prefix(Self.allocationsLimit).enumerated() {
            if !(1...Money.greatestAmount).contains(allocation.amount) {
                faults.add(
                    "/allocations/\(index)/amount",
                    "out-of-range",
                    "must be from 1 to \(Money.greatestAmount) minor units"
                )
            }
            if !seen.insert(allocation.event).inserted {
                faults.add("/allocations/\(index)/eventId", "duplicate", "must name each cause once")
            }
        }
        if let message { faults.check("/message", message, characters: 1...Self.messageLimit, lines: true) }
        options.validate(isAnonymous: isAnonymous, &faults)
        try faults.finish()
    }
}
