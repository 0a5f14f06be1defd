package import DomainCore
package import DomainDonors
import DomainEvents
package import DomainTickets
import KVStore

extension Commitments {
    /// A cheque, cash or a transfer for commitments of one person.
    package struct OfflinePayment: Sendable {
        /// The commitments to pay. If this is empty, the open commitments of ``promiser`` are paid.
        package var commitments: [CommitmentID]
        package var promiser: PromiserID?
        package var method: OfflineGift.Method
        package var date: CalendarDate
        /// The amount in minor units, or nil for the amount due.
        package var amount: Int64?
        /// Whether the rest of the commitments is written off. Otherwise it stays due.
        package var settles = false
        package var reference: String?
        /// The payer's name, or nil for the name of the person who promised.
        package var name: String?
        /// A known donor as the payer, in place of the name and the address.
        package var donor: DonorID?
        /// The payer's postal address.
        package var address: String?
        package var isCompany = false
        package var terms = TaxTerms.plain
        /// Whether a receipt is emailed. Without ``donor``, it goes to the person who promised, whoever has paid.
        package var sendsReceipt = false

        package init(for commitments: [CommitmentID], method: OfflineGift.Method, date: CalendarDate) {
            self.commitments = commitments
            self.method = method
            self.date = date
        }

        /// Returns whether the gift joins the donor record of the person who made the promise.
        package func isFromOwnRecord(of person: NamedPromiser) -> Bool {
            guard donor == nil, let name = name ?? person.name else { return false }
            // A company of the same name must not turn the person's own record into a company's.
            if name.searchable == person.ownName?.searchable { return !isCompany }
            return sendsReceipt && person.promiser.user?.isGuest == true
        }
    }

    /// Records an offline gift, and applies it to commitments in the same commit. For organizers.
    ///
    /// The money has arrived, so the gift is recorded even if a card has paid meanwhile or a clerk has undone the
    /// entry. A second offline payment of a paid commitment is refused, because it is most likely a colleague's entry
    /// of the same cheque.
    ///
    /// - Returns: The outcome. Refusals: `already-paid`, and those of an offline gift.
    package func record(
        _ payment: OfflinePayment,
        at eventID: EventID,
        once key: RequestKey,
        answer: (OfflineGift) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await services.database.snapshot()
        let event = try await event(eventID, for: key.caller, as: .organizer, in: snapshot)
        let known = try await Self.party(paying: payment, at: eventID, in: snapshot)
        let person = try await snapshot.people(behind: [known], at: eventID)[0]
        guard let name = payment.name ?? person.name else {
            throw DomainError.invalid("/name", "missing", "is required: the guest has no name")
        }
        let id: OfflineGiftID = try await services.ids.mint()
        return try await Requests(services).run(key, .init(.event, eventID)) { txn in
            let old = try await Self.party(paying: payment, at: eventID, in: txn)
            let chosen = try old.choosing(payment.commitments)
            if try await isRepeated(payment, for: chosen, of: old, at: event) {
                let reason = "An offline gift was already recorded for this commitment."
                throw DomainError(.conflict, "already-paid", reason)
            }
            let isOwn = name.searchable == person.ownName?.searchable && !payment.isCompany
            let isTheirs = payment.isFromOwnRecord(of: person)
            // The person's email address must stay in a record that their erasure finds, but an account's donor record
            // has only one name. Another payer's receipt is therefore sent to the account.
            let mailsAccount = payment.sendsReceipt && payment.donor == nil && !isTheirs && person.email != nil
            let mailsDonor = payment.sendsReceipt && !mailsAccount
            var entry = OfflineGiftEntry(
                amount: payment.amount ?? chosen.reduce(0) { $0 + ($1.uncovered > 0 ? $1.uncovered : $1.amount) },
                date: payment.date,
                method: payment.method,
                donor: ContactDetails(name: name, email: isTheirs || mailsDonor ? person.email : nil),
                reference: payment.reference
            )
            entry.donor?.address = payment.address
            entry.donor?.isCompany = payment.isCompany
            entry.terms = payment.terms
            entry.showsName = isOwn && old.showsName(of: person.promiser)
            var draft = OfflineGifts.Draft(
                event: eventID,
                entry: entry,
                contact: payment.donor,
                sendsReceipt: mailsDonor
            )
            if isTheirs, person.email != nil { draft.giver = person.promiser.user }
            let organization = event.organizationID
            let gift = try await offlineGifts.record(draft, as: id, for: organization, by: key.caller, in: txn)
            if mailsAccount {
                try await offlineGifts.scheduleReceipt(of: gift, to: person.promiser.user, by: key.caller, in: txn)
            }
            var instalment = Instalment(.init(id, isOffline: true), amount: entry.amount, of: organization)
            instalment.settles = payment.settles
            var own = old
            own.apply(instalment, to: chosen.map(\.id))
            try await txn.store(own, replacing: old)
            return answer(gift)
        }
    }

    /// Returns whether the payment probably repeats an earlier offline payment. Money for a remainder that was written
    /// off is not a repetition, unless it would settle the commitment again or states no amount.
    private func isRepeated(
        _ payment: OfflinePayment,
        for chosen: [Commitment],
        of own: PartyCommitments,
        at event: Event
    ) async throws -> Bool {
        let closed = chosen.filter { $0.uncovered == 0 && $0.gifts.contains(where: \.isOffline) }
        if payment.settles || payment.amount == nil || closed.isEmpty { return !closed.isEmpty }
        let nets = try await services.database.snapshot().nets(of: [own], at: event)[0]
        return zip(own.commitments, own.balances(nets: nets).commitments)
            .allSatisfy { !chosen.contains($0) || $1.paid == $0.amount }
    }

    private static func party(
        paying payment: OfflinePayment,
        at event: EventID,
        in view: some RecordView
    ) async throws -> PartyCommitments {
        if let id = payment.promiser {
            if let own = try await view.commitments(of: id, at: event) { return own }
            throw DomainError.invalid("/promiserId", "unknown-promiser", "must have promised something at this event")
        }
        guard let first = payment.commitments.first,
            let own = try await view.commitments(with: first.rawValue, at: event)
        else { throw DomainError.unknownCommitments }
        _ = try own.choosing(payment.commitments)
        return own
    }
}

extension PartyCommitments {
    /// Returns the commitments with these ids. Without ids, those that are open, or else all that were not undone.
    func choosing(_ ids: [CommitmentID]) throws(DomainError) -> [Commitment] {
        var chosen = ids.isEmpty ? open : commitments.filter { ids.contains($0.id) }
        if ids.isEmpty, chosen.isEmpty { chosen = commitments.filter { $0.status != .undone } }
        guard !chosen.isEmpty, ids.isEmpty || chosen.count == Set(ids).count else { throw .unknownCommitments }
        return chosen
    }
}

extension DomainError {
    fileprivate static let unknownCommitments = DomainError.invalid(
        "/commitmentIds",
        "unknown-commitment",
        "must be commitments of one person"
    )
}
