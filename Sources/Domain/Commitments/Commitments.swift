internal import DomainAccounts
package import DomainCore
internal import DomainDonations
internal import DomainDonors
internal import DomainEvents
internal import DomainTickets
internal import KVStore

/// The paddle raise. Any member of the organization can be a clerk; only organizers see and settle what is due.
///
///     entered ──▶ open ──▶ paid, by card or offline
///                  ├──▶ undone, until it is entered again
///                  └──▶ written off
///
/// Methods for staff throw `not-found` for anybody else.
package struct Commitments: Sendable {
    let services: Services
    let organizers: any Organizers
    let donations: Donations
    let offlineGifts: OfflineGifts

    enum Role { case clerk, organizer }

    /// Records that a paddle was raised at a level. If the party has that commitment already, it stays the only one.
    ///
    /// - Parameter answer: Also gets whether the entry is new.
    /// - Returns: The outcome. Refusals: `event-closed`, `too-many-commitments`, `upgrade-not-finished`.
    /// - Throws: ``DomainError`` `invalid`, also for a paddle that no party has.
    package func enter(
        paddle number: Int64,
        amount: Int64,
        at eventID: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (ListedCommitment, _ isNew: Bool) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id: CommitmentID = try await services.ids.mint()
        return try await Requests(services).run(key, .init(.event, eventID)) { txn in
            let event = try await self.event(eventID, for: user, as: .clerk, in: txn)
            try services.requireDinners()
            guard Commitment.amounts.contains(amount) else {
                let rule = "must be from 1 to \(Commitment.amounts.upperBound) minor units"
                throw DomainError.invalid("/amount", "out-of-range", rule)
            }
            guard event.acceptsDonations else {
                throw DomainError(.conflict, "event-closed", "The event takes no gifts.")
            }
            let (paddle, sale) = try await party(raising: number, at: eventID, in: txn)
            let (old, now) = (try await txn.commitments(of: sale.id, at: eventID), try await txn.now())
            var own = old ?? PartyCommitments(of: sale)
            let known = own.commitments.first { $0.amount == amount }
            if let known, known.status != .undone { return answer(ListedCommitment(known, of: own), false) }
            let entry = Commitment(known?.id ?? id, amount: amount, by: paddle, at: now)
            own.commitments = own.commitments.filter { $0.id != entry.id } + [entry]
            guard own.commitments.count <= PartyCommitments.levelsLimit else {
                let limit = PartyCommitments.levelsLimit
                throw DomainError(.conflict, "too-many-commitments", "A party can give at \(limit) different levels.")
            }
            own.scheduleMail(afterEntryAt: now)
            try await txn.store(own, replacing: old)
            return answer(ListedCommitment(entry, of: own), true)
        }
    }

    /// Takes back an entry that was a mistake. For clerks.
    ///
    /// - Returns: The outcome. Refusals: `illegal-transition` if it is paid or written off.
    package func undo(
        _ id: CommitmentID,
        at event: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (ListedCommitment) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await close(id, as: .undone, at: event, by: user, once: key, answer: answer)
    }

    /// Gives up a commitment that will not be paid. For organizers.
    ///
    /// - Returns: The outcome. Refusals: `illegal-transition` if it is paid or undone.
    package func writeOff(
        _ id: CommitmentID,
        at event: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (ListedCommitment) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await close(id, as: .writtenOff, at: event, by: user, once: key, answer: answer)
    }

    private func close(
        _ id: CommitmentID,
        as decision: Commitment.Status,
        at eventID: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (ListedCommitment) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(services).run(key, .init(.event, eventID)) { txn in
            let event = try await self.event(eventID, for: user, as: decision == .undone ? .clerk : .organizer, in: txn)
            guard let old = try await txn.commitments(with: id.rawValue, at: eventID),
                var entry = old.commitments.first(where: { $0.id == id })
            else { throw DomainError.notFound }
            if entry.status == decision { return answer(ListedCommitment(entry, of: old)) }
            guard entry.status == .open else {
                throw DomainError.illegalTransition(from: entry.status.name, possible: [])
            }
            entry.decision = decision
            var own = old
            own.update([id]) { $0 = entry }
            try await txn.store(own, replacing: old)
            try await services.recordActivity(
                decision == .undone ? .commitmentUndone : .commitmentWrittenOff,
                by: user,
                for: event.organizationID,
                event: eventID,
                subject: id.rawValue,
                amount: Money(entry.amount, own.currency),
                in: txn
            )
            return answer(ListedCommitment(entry, of: own))
        }
    }

    // MARK: Checks

    func event(_ id: EventID, for user: UserID, as role: Role, in view: some RecordView) async throws -> Event {
        guard let event = try await view.event(id) else { throw DomainError.notFound }
        if role == .clerk, let organization = event.organization {
            guard try await organizers.isMember(user, of: organization, in: view) else { throw DomainError.notFound }
        } else {
            guard try await organizers.mayOrganize(user, event, in: view) else { throw DomainError.notFound }
        }
        return event
    }

    func party(raising number: Int64, at event: EventID, in view: some RecordView) async throws -> (Paddle, Reservation)
    {
        guard let paddle = try await view.paddle(number, at: event) else {
            throw DomainError.invalid("/paddle", "unknown-paddle", "no party has this paddle")
        }
        let sale = try await view.sale(paddle.party, of: event)
        guard !paddle.isReplaced, sale.status == .paid else {
            let reason = paddle.isReplaced ? "this paddle was replaced" : "this party’s tickets were cancelled"
            throw DomainError.invalid("/paddle", "unknown-paddle", reason)
        }
        return (paddle, sale)
    }
}

extension ActivityAction {
    fileprivate static let commitmentUndone = ActivityAction("commitment-undone", "undid a commitment")
    fileprivate static let commitmentWrittenOff = ActivityAction("commitment-written-off", "wrote off a commitment")
}
