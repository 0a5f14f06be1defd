public import DomainAccounts
public import DomainCore
package import DomainEvents
public import DomainLedger
import DomainPayments
public import KVStore

/// Queries for the totals and donation histories of causes, read from the ledger.
///
/// The amount raised is the cause's balance plus payouts, fees and settled debts. The donations are entries in its
/// ledger history. Both are spread over several homes (see ``CauseHomes``) and are read from one snapshot.
public struct Causes: Sendable {
    package let services: Services
    package let organizers: any Organizers

    /// Creates the service.
    ///
    /// - Parameter organizers: Decides which users may act for an organization and thus see its events' donors.
    public init(_ services: Services, organizers: any Organizers) {
        self.services = services
        self.organizers = organizers
    }

    /// The donation totals of a cause.
    public struct Totals: Hashable, Sendable {
        public let raised: Money
        /// The number of donations, including those that were refunded.
        public let count: Int64
        /// The timestamp at which the totals were read.
        public let at: Timestamp
        /// Whether the event was hidden at that time.
        package var isHidden = false
        /// The gifts that the organizers received outside the platform. They are not part of ``raised`` or ``count``.
        package var offline: Money { Money(offlineAmount, raised.currency) }
        var offlineAmount: Int64 = 0
        package var offlineCount: Int64 = 0

        /// The amount that pages show against the goal.
        package var combined: Money { raised.adding(offline) ?? raised }

        /// The cause's matching pledges, oldest first.
        package var pledges: [MatchingPledge] = []

        /// The minor units that pledges have matched, paid or not. ``raised`` omits them until a sponsor donates.
        package var matched: Int64 { pledges.reduce(0) { $0 + $1.matched } }
    }

    /// Returns an event's totals.
    ///
    /// - Parameter timestamp: The time to read at, or nil for now.
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    public func totals(of id: EventID, at timestamp: Timestamp? = nil) async throws -> Totals {
        guard let totals = try await totals(of: [id], at: timestamp)[id] else { throw DomainError.notFound }
        return totals
    }

    /// Returns the totals of several events from one snapshot, in two round trips. Unknown events are omitted.
    public func totals(
        of ids: [EventID],
        at timestamp: Timestamp? = nil
    ) async throws(TransactionError) -> [EventID: Totals] {
        try await totals(of: ids, in: services.database.snapshot(at: timestamp))
    }

    package func totals(of ids: [EventID], in snapshot: Snapshot) async throws(TransactionError) -> [EventID: Totals] {
        let causes = try await causes(ids, snapshot)
        let keys = causes.map { event, homes, _ in CauseAccount(event.id, event.currency).counters(in: homes) }
        // Payouts and fees still count as raised; refunds do not, and neither does the settlement of a debt.
        let uses: [EventFunds.Use] = [.paidOut, .fees, .debtSettled]
        let spent = causes.map { event, _, _ in uses.map { EventFunds.spent($0, from: .gifts, of: event.id) } }
        let offline = causes.map { OfflineCounters.keys(of: $0.event.id, $0.event.organizationID) }
        let counters: [DomainKey] = causes.indices.flatMap { index in
            [keys[index].balances, spent[index], keys[index].gifts, offline[index]].joined()
        }
        var values = try await snapshot.counters(counters)[...]
        func takeSum(_ count: Int) -> Int64 {
            defer { values = values.dropFirst(count) }
            return Int64(clamping: values.prefix(count).reduce(Int128(0)) { $0 + Int128($1) })
        }
        var totals: [EventID: Totals] = [:]
        for ((event, _, pledges), keys) in zip(causes, keys) {
            let raised = Money(takeSum(keys.balances.count + uses.count), event.currency)
            let count = takeSum(keys.gifts.count)
            totals[event.id] = Totals(
                raised: raised,
                count: count,
                at: snapshot.timestamp,
                isHidden: event.isHidden,
                offlineAmount: takeSum(2),
                offlineCount: takeSum(2),
                pledges: pledges
            )
        }
        return totals
    }

    /// Returns an event's donations, newest first, and the role in which the user may view them. A page may be short or
    /// empty and still have a next page, because refunds and payouts are filtered out.
    ///
    /// Postings contain private data. Expose it only through ``Posting/donor(for:)`` and ``Posting/message(for:)``.
    ///
    /// - Parameters:
    ///   - user: The caller, or nil if not signed in.
    ///   - timestamp: The time to read the donations at. Permissions are always evaluated at the current time.
    public func history(
        of id: EventID,
        for user: UserID? = nil,
        _ page: PageRequest,
        at timestamp: Timestamp? = nil
    ) async throws -> (viewer: CauseViewer, page: Page<Posting>) {
        let snapshot = try await services.database.snapshot(at: timestamp)
        let (event, homes) = try await cause(id, snapshot)
        let postings: Page<Posting> = try await page.select(
            where: { $0.entry.kind == .donation },
            in: { part throws(TransactionError) in
                try await snapshot.entries(of: .cause(id), in: homes.all, part)
            }
        )
        guard let user else { return (.anybody, postings) }
        let now = timestamp == nil ? snapshot : try await services.database.snapshot()
        let mayOrganize = try await organizers.mayOrganize(user, event, in: now)
        return (mayOrganize ? .organizer : .anybody, postings)
    }

    /// Returns a transfer if the user is a party to it or organizes the event that it credits.
    ///
    /// - Parameter isPrivileged: Whether the caller may see all transfers. Anonymous donors stay hidden even then.
    /// - Returns: The transfer, and whether the caller gets the payer's view of it, with the donation's id. That holds
    ///   for a party to the transfer and, unless it is anonymous, for a privileged caller.
    /// - Throws: ``DomainError`` `not-found`, also if the user may not see the transfer; or ``TransactionError``.
    public func transaction(
        _ id: TransferID,
        for user: UserID,
        isPrivileged: Bool
    ) async throws -> (transfer: Stored<Transfer>, isGiver: Bool) {
        let snapshot = try await services.database.snapshot()
        guard let found = try await snapshot.transfer(id) else { throw DomainError.notFound }
        let transfer = found.record
        switch (transfer.debit, transfer.credit) {
        case (.wallet(user), _), (_, .wallet(user)): return (found, true)
        case _ where transfer.giver == user: return (found, true)
        case _ where isPrivileged: return (found, !transfer.isAnonymous)
        case (_, .cause(let id)), (_, .eventSales(let id)):
            let event = try await cause(id, snapshot).event
            guard try await organizers.mayOrganize(user, event, in: snapshot) else { throw DomainError.notFound }
            return (found, false)
        default: throw DomainError.notFound
        }
    }

    /// Reads an event together with the first keys that its totals need.
    package func event(_ id: EventID, in snapshot: Snapshot) async throws(TransactionError) -> Event? {
        try await causes([id], snapshot).first?.event
    }

    private func cause(_ id: EventID, _ snapshot: Snapshot) async throws -> (event: Event, homes: CauseHomes) {
        guard let found = try await causes([id], snapshot).first else { throw DomainError.notFound }
        return (found.event, found.homes)
    }

    func causes(
        _ ids: [EventID],
        _ snapshot: Snapshot
    ) async throws(TransactionError) -> [(event: Event, homes: CauseHomes, pledges: [MatchingPledge])] {
        let keys = ids.flatMap { [EventKeys.event($0), EventKeys.homes($0), PledgeKeys.pledges(of: $0)] }
        let found = try await snapshot.entries(at: keys)
        var causes: [(event: Event, homes: CauseHomes, pledges: [MatchingPledge])] = []
        for (index, id) in ids.enumerated() {
            guard let event = found[3 * index] else { continue }
            var homes = CauseHomes(of: id)
            if let entry = found[3 * index + 1] { homes = try Stored(entry, at: keys[3 * index + 1].bytes).record }
            var pledges = CausePledges()
            if let entry = found[3 * index + 2] { pledges = try Stored(entry, at: keys[3 * index + 2].bytes).record }
            causes.append((try Stored(event, at: keys[3 * index].bytes).record, homes, pledges.all))
        }
        return causes
    }
}

/// The role in which a user views a cause's donations.
public enum CauseViewer: Hashable, Sendable {
    /// A member of the public.
    case anybody
    /// A manager or an owner of the event's organization. An admin of the site does not count as one.
    case organizer
}

extension Posting {
    /// Returns the donor if `viewer` is an organizer and the donation is not anonymous.
    public func donor(for viewer: CauseViewer) -> UserID? {
        guard viewer == .organizer, !entry.isAnonymous else { return nil }
        return if case .wallet(let donor) = entry.counterpart { donor } else { entry.giver }
    }

    /// Returns the donor's message if `viewer` is an organizer.
    public func message(for viewer: CauseViewer) -> String? { viewer == .organizer ? entry.message : nil }
}
