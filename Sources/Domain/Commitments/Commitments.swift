import DomainAccounts
package import DomainCore
import DomainDonations
import DomainDonors
import DomainEvents
package import DomainTickets
import KVStore

/// The paddle raise. Any member of the organization can be a clerk; only organizers see and settle what is due.
///
///     entered ──▶ open ──▶ paid, by card or offline, at once or in parts
///                  ├──▶ undone, until it is entered again
///                  └──▶ written off, in full or what remains of it, until it is reopened
///
/// Methods for staff throw `not-found` for anybody else.
package struct Commitments: Sendable {
    let services: Services
    let organizers: any Organizers
    let donations: Donations
    let offlineGifts: OfflineGifts
    let secrets: any SecretMaker

    /// A clerk is any member of the event's organization. An organizer is a member who may manage the event.
    enum Role { case clerk, organizer }

    /// Records that a paddle was raised at a level. If its holder has that commitment already, it stays the only one.
    ///
    /// - Parameter answer: Builds the response. It also receives whether the entry is new.
    /// - Returns: The outcome. Refusals: `event-closed`, `too-many-commitments`.
    /// - Throws: ``DomainError`` `invalid`, also for a paddle that nobody has.
    package func enter(
        paddle number: Int64,
        amount: Int64,
        at eventID: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (ListedCommitment, _ isNew: Bool) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let ids = try await services.ids.mint(2)
        return try await Requests(services).run(key, .init(.event, eventID)) { txn in
            let event = try await self.event(eventID, for: user, as: .clerk, in: txn)
            guard Commitment.amounts.contains(amount) else {
                let rule = "must be from 1 to \(Commitment.amounts.upperBound) minor units"
                throw DomainError.invalid("/amount", "out-of-range", rule)
            }
            guard event.acceptsDonations else {
                throw DomainError(.conflict, "event-closed", "The event takes no gifts.")
            }
            let (promiser, ticket) = try await txn.promiser(raising: number, at: eventID, newID: PromiserID(ids[1]))
            let old = try await txn.commitments(of: promiser.id, at: eventID)
            let now = try await txn.now()
            var own = old ?? PartyCommitments(of: promiser, in: event.currency)
            let known = own.commitments.first { $0.amount == amount }
            if let known, known.status != .undone {
                let isOrganizer = try await organizers.mayOrganize(user, event, in: txn)
                return answer(ListedCommitment(isOrganizer ? known : known.withoutPayment, of: own), false)
            }
            // If all earlier commitments are settled, the link and the reminders are sent again.
            if own.open.isEmpty { own.mailsSent = 0 }
            let entry = Commitment(known?.id ?? CommitmentID(ids[0]), amount: amount, by: number, at: now)
            own.commitments = own.commitments.filter { $0.id != entry.id } + [entry]
            guard own.commitments.count <= PartyCommitments.levelsLimit else {
                let limit = PartyCommitments.levelsLimit
                throw DomainError(
                    .conflict,
                    "too-many-commitments",
                    "One paddle can give at \(limit) different levels."
                )
            }
            if promiser.user != nil { own.scheduleMail(afterEntryAt: now) }
            if let ticket { try await txn.keep(promiser, on: ticket) }
            try await Paddles(in: txn).setUsed(true, number, by: own.id, at: eventID)
            try await txn.store(own, replacing: old)
            return answer(ListedCommitment(entry, of: own), true)
        }
    }

    /// Takes back an entry that was a mistake. For organizers, and for clerks within a day of the entry.
    ///
    /// - Returns: The outcome. Refusals: `illegal-transition` if anything is paid or written off.
    package func undo(
        _ id: CommitmentID,
        at event: EventID,
        by user: UserID,
        once key: RequestKey?,
        answer: (ListedCommitment) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await close(id, as: .undone, at: event, by: user, once: key, answer: answer)
    }

    /// Writes off the amount of a commitment that is still due. For organizers.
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
            let isOrganizer = try await organizers.mayOrganize(user, event, in: txn)
            if !isOrganizer, try await txn.now() >= entry.endOfClerksView { throw DomainError.notFound }
            if entry.status == decision { return answer(ListedCommitment(entry, of: old)) }
            guard entry.status == .open, decision == .writtenOff || entry.gifts.isEmpty else {
                if isOrganizer, entry.status != .open {
                    throw DomainError.illegalTransition(from: entry.status.name, possible: [])
                }
                let reason = isOrganizer ? "A part is paid. Write off the rest instead." : "Please ask an organizer."
                throw DomainError(.conflict, "illegal-transition", "This entry cannot be undone. " + reason)
            }
            let due = Money(entry.due, old.currency)
            entry.decision = decision
            var own = old
            own.update([id]) { $0 = entry }
            try await txn.store(own, replacing: old)
            if !own.commitments.contains(where: { $0.paddle == entry.paddle && $0.status != .undone }) {
                try await Paddles(in: txn).setUsed(false, entry.paddle, by: own.id, at: eventID)
            }
            let action: ActivityAction = decision == .undone ? .commitmentUndone : .commitmentWrittenOff
            try await record(action, id.rawValue, due, event, by: user, in: txn)
            return answer(ListedCommitment(entry, of: own))
        }
    }

    /// Sets the address that gets a person's links and receipts. For organizers. Idempotent.
    ///
    /// - Throws: ``DomainError`` `invalid`, also for a buyer with an account.
    package func setAddress(_ address: String, of id: PromiserID, at eventID: EventID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            let event = try await self.event(eventID, for: user, as: .organizer, in: txn)
            guard try await txn.commitments(of: id, at: eventID) != nil else { throw DomainError.notFound }
            let promiser = try await txn.promiser(id, at: eventID)
            let fixed = promiser.isAddressChangeable ? nil : "cannot be changed: it is that of the buyer’s account"
            if let rule = fixed ?? Profile.violatedRule(ofNewAddress: address) {
                throw DomainError.invalid("/email", "no-address", rule)
            }
            guard try await txn.setAddress(address, of: promiser, secrets) else { return }
            try await record(.promiserAddressSet, id.rawValue, nil, event, by: user, in: txn)
            guard let old = try await txn.commitments(of: id, at: eventID) else { return }
            var own = old
            own.mailsSent = 0
            own.scheduleMail(afterEntryAt: services.now)
            try await txn.store(own, replacing: old)
        }
    }

    func record(
        _ action: ActivityAction,
        _ subject: UInt64,
        _ amount: Money?,
        _ event: Event,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        let organization = event.organizationID
        let id = event.id
        try await services.recordActivity(
            action,
            by: user,
            for: organization,
            event: id,
            subject: subject,
            amount: amount,
            in: txn
        )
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
}

extension ActivityAction {
    fileprivate static let promiserAddressSet = ActivityAction(
        "promiser-address-set",
        "set the address for a commitment"
    )
    fileprivate static let commitmentUndone = ActivityAction("commitment-undone", "undid a commitment")
    fileprivate static let commitmentWrittenOff = ActivityAction("commitment-written-off", "wrote off a commitment")
}
