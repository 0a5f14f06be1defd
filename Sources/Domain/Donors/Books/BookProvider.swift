package import DomainCore
package import DomainPayments
package import DomainTickets
package import KVStore

/// The capability that keeps the books. Queries read them through it, and so cannot disagree with them.
package protocol BookProvider: Capability {
    /// Books the movements of orders that wait at a snapshot, and returns a snapshot that has them. Call it before you
    /// choose the snapshot at which to read the books. Checks no permission.
    ///
    /// - Parameter lastDay: The last day that the caller reads, if known. If that day is closed, nothing is booked.
    static func bookWaitingEntries(
        of organization: OrganizationID,
        through lastDay: CalendarDate?,
        after snapshot: Snapshot,
        in database: Database
    ) async throws -> Snapshot

    /// Checks no permission.
    ///
    /// - Parameter database: Receives sums that save later readers work. No result depends on these writes.
    static func openBooks(
        _ selection: BookSelection,
        in snapshot: Snapshot,
        storingSumsIn database: Database
    ) async throws -> any BookEntrySource

    static func rebookedPayments(
        of organization: OrganizationID,
        in snapshot: Snapshot
    ) async throws -> any RebookedPayments
}

/// Finds an organization's rebooked payments for tickets at one snapshot. See ``BookEntry/isOfRebookedSale``.
package protocol RebookedPayments: Sendable {
    /// Returns those ids of offline payments that are rebooked.
    func offline(among ids: [UInt64]) async throws -> Set<UInt64>

    /// Returns the ids of the transfers of those online payments that are rebooked.
    func online(among payments: [OnlinePayment]) async throws -> Set<UInt64>
}

extension ServiceRegistry {
    package var bookProvider: (any BookProvider.Type)? {
        capabilities.compactMap { $0 as? any BookProvider.Type }.first
    }
}

/// The entries that a reader needs. It may get others too.
package struct BookSelection: Sendable {
    package let organization: OrganizationID
    /// The days in the books.
    package let days: ClosedRange<CalendarDate>
    /// The first day whose ledger entries are needed, if that is later than the first of ``days``.
    package var firstLedgerDay: CalendarDate?
    package var kinds = Set(BookEntry.Kind.allCases)
    /// Whether the entries of rebooked sales are needed too, whatever their kinds.
    package var includesRebookedSales = false
    /// Nil for all entries, also those without a fund.
    package var fund: Fund?
    /// The events whose entries are needed. Nil for all entries, also those without an event.
    package var events: Set<EventID>?

    package init(of organization: OrganizationID, days: ClosedRange<CalendarDate>) {
        self.organization = organization
        self.days = days
    }
}

/// The entries of a ``BookSelection`` at one snapshot.
package protocol BookEntrySource: Sendable {
    /// Returns the sums of the entries before the selection, for each asset whose balance the books carry forward.
    /// The selection must have all funds and all events.
    func openingBalances() async throws -> [BookEntry.Asset: DonorSums]

    /// Returns the next entries.
    ///
    /// - Parameter count: About how many entries to read. A day's entries outside the ledger are never divided.
    func window(from start: BookWindow.Bound, about count: Int) async throws -> BookWindow
}

/// Some consecutive entries of the books. The books are ordered by day. A day begins with its entries outside the
/// ledger, which the ledger's entries follow in the order of their commits.
package struct BookWindow: Sendable {
    /// A point between two entries.
    package struct Bound: Hashable, Sendable {
        /// The first day, counted from 1970, whose entries outside the ledger follow the point.
        package let day: Int
        /// The last commit whose entries precede the point.
        package let commit: Timestamp

        package init(day: Int, commit: Timestamp) {
            self.day = day
            self.commit = commit
        }
    }

    /// In no particular order, except that the entries of one offline payment keep theirs.
    package let entries: [BookEntry]
    /// Nil for the last window.
    package let end: Bound?

    package init(_ entries: [BookEntry], end: Bound?) {
        self.entries = entries
        self.end = end
    }
}
