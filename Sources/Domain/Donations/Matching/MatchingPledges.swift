package import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// Lets organizers announce and end matching pledges. ``GiftMatching`` applies them to gifts. A pledge moves no money:
/// the sponsor pays separately.
package struct MatchingPledges: Sendable {
    private let services: Services
    private let organizers: any Organizers

    package init(_ services: Services, organizers: any Organizers) {
        self.services = services
        self.organizers = organizers
    }

    /// Adds a pledge, which matches the gifts that are made from now on.
    ///
    /// - Parameter limit: The most that the sponsor gives, in minor units of the event's currency.
    /// - Returns: The outcome. Refusals: `event-closed`, `too-many-pledges`.
    /// - Throws: ``DomainError``: `not-found`, `forbidden`, `invalid`; or ``TransactionError``.
    package func add(
        sponsor: String,
        limit: Int64,
        to event: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (MatchingPledge) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try validate(sponsor, limit)
        _ = try await organized(event, by: user, in: services.database.snapshot())
        let id = PledgeID(try await services.ids.mint(at: [Home(of: event)])[0])
        return try await Requests(services).run(key, .init(.pledges, event)) { txn in
            let cause = try await organized(event, by: user, in: txn)
            var pledges = try await stored(event, in: txn)
            let now = try await txn.now()
            let pledge = MatchingPledge(id, sponsor: sponsor, limit: Money(limit, cause.currency), made: now)
            try Self.append(pledge, to: &pledges, of: cause)
            txn.put(pledges, at: PledgeKeys.pledges(of: event))
            try await record(ActivityAction("pledge-added", "added a matching pledge"), pledge, cause, by: user, txn)
            return answer(pledge)
        }
    }

    @inline(never) private func validate(_ sponsor: String, _ limit: Int64) throws(DomainError) {
        var faults = ValidationErrorCollector()
        faults.check("/sponsor", sponsor, characters: 1...GiftOptions.nameLimit)
        if !(1...Money.greatestAmount).contains(limit) {
            faults.add("/limit", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
        }
        try faults.finish()
    }

    @inline(never) private static func append(
        _ pledge: MatchingPledge,
        to pledges: inout CausePledges,
        of event: Event
    ) throws(DomainError) {
        guard event.status == .open else {
            throw DomainError(.conflict, "event-closed", "Event \(event.id) accepts no donations.")
        }
        guard pledges.all.count < CausePledges.limit else {
            throw DomainError(.conflict, "too-many-pledges", "An event has at most \(CausePledges.limit) pledges.")
        }
        pledges.all.append(pledge)
    }

    /// Ends a pledge, so that later gifts are not matched. What it has matched stays. Idempotent.
    ///
    /// - Throws: ``DomainError`` `not-found` or `forbidden`, or ``TransactionError``.
    package func end(_ id: PledgeID, of event: EventID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            let cause = try await organized(event, by: user, in: txn)
            var pledges = try await stored(event, in: txn)
            guard let index = pledges.all.firstIndex(where: { $0.id == id }) else { throw DomainError.notFound }
            guard pledges.all[index].ended == nil else { return }
            pledges.all[index].ended = try await txn.now()
            txn.put(pledges, at: PledgeKeys.pledges(of: event))
            let action = ActivityAction("pledge-ended", "ended a matching pledge")
            try await record(action, pledges.all[index], cause, by: user, txn)
        }
    }

    /// Sets what the sponsor has paid other than by a donation with `fulfillsPledge`. It records no gift. Idempotent.
    ///
    /// - Throws: ``DomainError``: `not-found`, `forbidden`, `invalid`; or ``TransactionError``.
    @discardableResult
    package func markPaid(
        _ amount: Int64,
        on id: PledgeID,
        of event: EventID,
        by user: UserID
    ) async throws -> MatchingPledge {
        try await services.database.transact { txn in
            let cause = try await organized(event, by: user, in: txn)
            var pledges = try await stored(event, in: txn)
            guard let index = pledges.all.firstIndex(where: { $0.id == id }) else { throw DomainError.notFound }
            guard (0...pledges.all[index].limit.amount).contains(amount) else {
                throw DomainError.invalid("/amount", "out-of-range", "must be from 0 to the pledge's limit")
            }
            guard pledges.all[index].markedPaid != amount else { return pledges.all[index] }
            pledges.all[index].markedPaid = amount
            txn.put(pledges, at: PledgeKeys.pledges(of: event))
            let action = ActivityAction("pledge-marked-paid", "changed what is paid of a matching pledge")
            try await record(action, pledges.all[index], cause, by: user, txn)
            return pledges.all[index]
        }.value
    }

    /// Returns an event's pledges, oldest first. They are public.
    package func pledges(of event: EventID) async throws -> [MatchingPledge] {
        try await stored(event, in: services.database.snapshot()).all
    }

    /// Returns the minor units that pledges have added to a donation so far.
    package func matched(of donation: Donation) async throws -> Int64 {
        let keys = donation.legs.map { PledgeKeys.gift($0.transfer, to: $0.event) }
        let found: [Stored<MatchedGift>] = try await services.database.snapshot().existingRecords(at: keys)
        return found.reduce(0) { $0 + ($1.record.isPayment ? 0 : $1.record.amount) }
    }

    private func record(
        _ action: ActivityAction,
        _ pledge: MatchingPledge,
        _ event: Event,
        by user: UserID,
        _ txn: Transaction
    ) async throws {
        try await txn.recordAction(of: user, for: event.organizationID)
        try await services.recordActivity(
            action,
            by: user,
            for: event.organizationID,
            event: event.id,
            subject: pledge.id.rawValue,
            amount: pledge.limit,
            in: txn
        )
    }

    private func stored(_ event: EventID, in view: some RecordView) async throws -> CausePledges {
        try await view.record(CausePledges.self, at: PledgeKeys.pledges(of: event))?.record ?? CausePledges()
    }

    private func organized(_ id: EventID, by user: UserID, in view: some RecordView) async throws -> Event {
        guard let event = try await view.event(id) else { throw DomainError.notFound }
        guard try await organizers.mayOrganize(user, event, in: view) else { throw DomainError.forbidden }
        return event
    }
}

extension RequestSubject.Kind {
    /// The id is that of the event.
    static let pledges = RequestSubject.Kind(152, isPreexisting: true)
}
