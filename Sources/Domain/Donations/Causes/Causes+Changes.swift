public import DomainCore
import DomainEvents
public import DomainLedger
public import KVStore

extension Causes {
    /// Returns the online donations that an event has received since `cursor`. It checks no permission and conceals
    /// nothing: the caller must limit each posting to what ``viewer(of:_:)`` may see.
    ///
    /// - Parameters:
    ///   - cursor: The ``ChangeBatch/next`` of the previous result, or the timestamp of the totals.
    ///   - wait: How long to wait if there are no new donations.
    /// - Throws: ``TransactionError`` `snapshotTooOld` if the cursor is older than `store.retentionSeconds`.
    public func news(of id: EventID, after cursor: Timestamp, wait: Duration) async throws -> ChangeBatch<Posting> {
        try await changes(of: id, after: cursor, wait: wait) { item in
            guard try KeyReader(item.key).table == .entries else { return nil }
            let posting = try Posting(item)
            return posting.entry.kind == .donation && posting.entry.postedAt == nil ? posting : nil
        }
    }

    /// Returns an entry for each change that may affect an event's totals: donations, also offline, refunds and
    /// matching.
    ///
    /// - Parameter others: Further prefixes to watch.
    package func changes(
        of id: EventID,
        and others: [DomainKey] = [],
        after cursor: Timestamp,
        wait: Duration
    ) async throws -> ChangeBatch<EventID> {
        try await changes(of: id, and: others, after: cursor, wait: wait) { _ in id }
    }

    private func changes<Item>(
        of id: EventID,
        and others: [DomainKey] = [],
        after cursor: Timestamp,
        wait: Duration,
        _ select: (EntryPage.Entry) throws -> Item?
    ) async throws -> ChangeBatch<Item> {
        let cause = try await causes([id], services.database.snapshot()).first
        let offline = cause.map { OfflineCounters.both(of: id, $0.event.organizationID).map(\.amount) } ?? []
        var homes = cause?.homes ?? CauseHomes(of: id)
        var wait = wait
        while true {
            let prefixes =
                [EventKeys.homes(id), PledgeKeys.pledges(of: id)] + offline + others
                + homes.all.map { LedgerKeys.entries(of: .cause(id), in: $0) }
            var isComplete = true
            let news = try await services.database.news(under: prefixes, after: cursor, wait: wait) { item -> Item? in
                guard try KeyReader(item.key).table == .causeHomes else { return try select(item) }
                let latest = try Stored<CauseHomes>(item.entry, at: item.key).record
                isComplete = homes.contains(latest)
                homes = isComplete ? homes : latest
                return nil
            }
            if isComplete { return news }
            // A home was opened meanwhile and its donations are missing from the result: read again.
            wait = .zero
        }
    }

    /// Returns the role in which a user views an event's donations. It does not check that the user may see the event.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    public func viewer(of id: EventID, _ user: UserID?) async throws -> CauseViewer {
        let snapshot = try await services.database.snapshot()
        guard let event = try await snapshot.storedEvent(id) else {
            throw DomainError.notFound
        }
        guard let user else { return .anybody }
        return try await organizers.mayOrganize(user, event.record, in: snapshot) ? .organizer : .anybody
    }
}
