public import DomainCore
public import KVStore

/// Queries for wallet balances and histories.
public struct Wallets: Sendable {
    private let services: Services

    public init(_ services: Services) { self.services = services }

    /// A wallet's balance in one currency.
    public struct Balance: Hashable, Sendable {
        /// The amount that can be spent.
        public let available: Money
        /// The sum of pending outgoing transfers, in minor units.
        public let held: Int64
        /// The sum of pending incoming transfers, in minor units.
        public let incoming: Int64
        /// The amount that the user owes, in minor units. While the user has a debt, nothing is available.
        package let debt: Int64
    }

    /// Returns a user's balances by currency, omitting currencies that the wallet has never held.
    ///
    /// - Parameter timestamp: The time to read at, or nil for now.
    public func balances(
        of user: UserID,
        at timestamp: Timestamp? = nil
    ) async throws(TransactionError) -> [Balance] {
        let snapshot = try await services.database.snapshot(at: timestamp)
        var available = try await snapshot.balances(of: .wallet(user)).map { ($0.currency, $0.amount) }
        let pending = try await snapshot.holds(at: .wallet(user)).collect().map(\.record)
        for entry in pending where !available.contains(where: { $0.0 == entry.money.currency }) {
            available.append((entry.money.currency, 0))
        }
        return available.sorted { $0.0 < $1.0 }.map { currency, value in
            let amounts = pending.filter { $0.money.currency == currency }.map(\.money.amount)
            return Balance(
                available: Money(max(0, value), currency),
                held: Self.sum(amounts.filter { $0 < 0 }.map { -$0 }),
                incoming: Self.sum(amounts.filter { $0 > 0 }),
                debt: max(0, -value)
            )
        }
    }

    /// A filter on ledger entries.
    public struct Filter: Hashable, Sendable {
        /// The kind to match, or nil for any.
        public var kind: Transfer.Kind?
        /// The currency to match, or nil for any.
        public var currency: Currency?
        /// See ``Transfer/NamedKind/label``.
        package var label: Transfer.Label?

        /// Creates a filter that matches all entries.
        public init() {}

        package func matches(_ entry: LedgerEntry) -> Bool {
            (kind == nil || entry.kind == kind && entry.namedKind.label == label)
                && (currency == nil || entry.money.currency == currency)
        }
    }

    /// Returns a wallet's ledger entries, newest first. With a filter, a page may be short or empty and still have a
    /// next page.
    ///
    /// - Parameter timestamp: The time to read at, or nil for now.
    public func entries(
        of user: UserID,
        _ page: PageRequest,
        _ filter: Filter = Filter(),
        at timestamp: Timestamp? = nil
    ) async throws(TransactionError) -> Page<Posting> {
        let snapshot = try await services.database.snapshot(at: timestamp)
        if filter == Filter() { return try await snapshot.entries(of: .wallet(user), page) }
        return try await page.select(
            where: { filter.matches($0.entry) },
            in: { part throws(TransactionError) in try await snapshot.entries(of: .wallet(user), part) }
        )
    }

    /// Sums the amounts and clamps the result. Each account bounds its own holds, but a wallet may have holds with
    /// several other accounts.
    private static func sum(_ amounts: [Int64]) -> Int64 {
        Int64(clamping: amounts.reduce(Int128(0)) { $0 + Int128($1) })
    }
}
