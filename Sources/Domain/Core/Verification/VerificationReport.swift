public import KVStore

/// The result of a verification.
public struct VerificationReport: Hashable, Sendable {
    /// The timestamp of the verified snapshot.
    public let at: Timestamp
    /// The number of records checked, by kind.
    public package(set) var counts = Counts()
    /// The totals of all accounts, by currency.
    public package(set) var sums: [CurrencySums] = []
    /// The violations found, up to ``breachesLimit``.
    public package(set) var breaches: [Breach] = []
    /// The total number of violations.
    public package(set) var breachCount = 0
    /// Records that staff should correct, such as outdated receipts, up to ``breachesLimit``. They do not count as
    /// violations.
    package private(set) var warnings: [Breach] = []
    package private(set) var warningCount = 0

    /// The maximum number of violations listed in ``breaches``.
    public static let breachesLimit = 100

    /// Whether no violation was found.
    public var holds: Bool { breachCount == 0 }

    /// Record counts by kind.
    public struct Counts: Hashable, Sendable {
        /// Balances. An account has one per currency, and a cause has one in each of its homes.
        public package(set) var accounts = 0
        /// Entries in account histories.
        public package(set) var entries = 0
        /// Sides of pending transfers.
        public package(set) var holds = 0
        public package(set) var transfers = 0
        public package(set) var donations = 0
        public package(set) var topUps = 0
        /// Card payments.
        public package(set) var payments = 0
        public package(set) var refunds = 0
        /// Requests with an idempotency key.
        public package(set) var requests = 0
        public package(set) var events = 0
        public package(set) var reservations = 0
        public package(set) var tickets = 0
        /// The counts of further capabilities, by their member name in the API.
        package var additional: [String: Int] = [:]

        fileprivate mutating func add(_ other: Counts) {
            accounts += other.accounts
            entries += other.entries
            holds += other.holds
            transfers += other.transfers
            donations += other.donations
            topUps += other.topUps
            payments += other.payments
            refunds += other.refunds
            requests += other.requests
            events += other.events
            reservations += other.reservations
            tickets += other.tickets
            additional.merge(other.additional, uniquingKeysWith: +)
        }
    }

    /// The totals of one currency. Debits must equal credits, both posted and pending.
    public struct CurrencySums: Hashable, Sendable {
        public let currency: Currency
        /// The sum of posted debits.
        public package(set) var debits: Int128 = 0
        /// The sum of posted credits.
        public package(set) var credits: Int128 = 0
        /// The sum of pending debits.
        public package(set) var pendingDebits: Int128 = 0
        /// The sum of pending credits.
        public package(set) var pendingCredits: Int128 = 0
        /// The sum of all balances, disregarding pending transfers. It must be zero.
        public package(set) var balances: Int128 = 0

        package init(currency: Currency) { self.currency = currency }
    }

    /// A violation of an invariant.
    public struct Breach: Hashable, Sendable {
        /// The stable, machine-readable name of the violated rule.
        public let rule: String
        /// A description of the affected record and the discrepancy.
        public let detail: String
    }

    init(at: Timestamp) { self.at = at }

    /// Adds the counts, breaches and warnings of a lane.
    mutating func add(_ part: VerificationReport) {
        counts.add(part.counts)
        breaches += part.breaches.prefix(Self.breachesLimit - breaches.count)
        breachCount += part.breachCount
        warnings += part.warnings.prefix(Self.breachesLimit - warnings.count)
        warningCount += part.warningCount
    }

    package mutating func warn(_ rule: String, _ detail: String) {
        warningCount += 1
        if warnings.count < Self.breachesLimit { warnings.append(Breach(rule: rule, detail: detail)) }
    }

    package mutating func breach(_ rule: String, _ detail: String) {
        breachCount += 1
        if breaches.count < Self.breachesLimit { breaches.append(Breach(rule: rule, detail: detail)) }
    }
}
