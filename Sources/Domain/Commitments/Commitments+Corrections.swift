import DomainAccounts
package import DomainCore
package import DomainDonors
import DomainEvents
import DomainTickets
package import KVStore

/// An instalment whose gift is void. It applies again if that is corrected.
struct SuspendedInstalment: Record, Hashable {
    let instalment: Instalment
    let commitments: [CommitmentID]
    var unknownFields = UnknownFields()

    init(_ instalment: Instalment, for commitments: [CommitmentID]) {
        self.instalment = instalment
        self.commitments = commitments
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        instalment = try reader.record(1)
        commitments = try reader.numbers(2).map { CommitmentID($0) }
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, instalment)
        writer.numbers(2, commitments.map(\.rawValue))
    }
}

extension PartyCommitments {
    /// Updates these commitments after a change of an offline gift that pays, or has paid, some of them.
    ///
    /// - Parameter new: Nil if the gift is deleted.
    package mutating func follow(_ old: OfflineGift, to new: OfflineGift?) {
        guard old.differsForCommitments(from: new) else { return }
        let gift = Commitment.GiftReference(old.id, isOffline: true)
        let waiting = suspended.first { $0.instalment.gift == gift }
        var instalment = waiting?.instalment ?? instalments.first { $0.gift == gift } ?? Instalment(settling: old)
        var chosen = waiting?.commitments ?? commitments.filter { $0.gifts.contains(gift) }.map(\.id)
        // A higher amount also reaches the commitments that the mistyped one fell short of.
        if let new, new.money.amount > old.money.amount, !instalment.settles { chosen += open.map(\.id) }
        suspended.removeAll { $0.instalment.gift == gift }
        remove(gift)
        guard let new, new.event == event else { return }
        instalment.amount = max(1, instalment.amount + new.money.amount - old.money.amount)
        if new.isVoid {
            suspended.append(SuspendedInstalment(instalment, for: chosen))
        } else {
            apply(instalment, to: chosen)
        }
    }

    /// Returns whether staff have given up a part of a commitment, as opposed to refunding it.
    package func hasWriteOff(_ entry: Commitment, _ balance: CommitmentBalance) -> Bool {
        var reopened = self
        reopened.reopen(entry)
        let hasOldGift = gifts.contains { $0.instalment == nil && $0.reference.isOffline }
        return balance.writtenOff > 0 && (reopened.due != due || hasOldGift)
    }

    /// Returns whether removing a gift would increase an amount that staff have written off.
    func hasWriteOff(after gift: Commitment.GiftReference) -> Bool {
        let settling = settlingGifts.filter { $0 != gift }
        // The other gifts of a commitment would make up for the gift, and then cover less of their later commitments.
        var affected: Set = [gift]
        for entry in commitments where entry.gifts.contains(where: affected.contains) {
            if entry.decision == .writtenOff || entry.gifts.contains(where: settling.contains) { return true }
            affected.formUnion(entry.gifts)
        }
        return false
    }

    /// Makes the written-off rest of one commitment due again, also if a payment had settled it together with others.
    fileprivate mutating func reopen(_ entry: Commitment) {
        let closed = commitments.filter { $0.uncovered == 0 }.map(\.id)
        for index in instalments.indices where entry.gifts.contains(instalments[index].gift) {
            instalments[index].settles = false
        }
        rebalance()
        update(closed) { if $0.uncovered > 0 { $0.decision = .writtenOff } }
        update([entry.id]) { $0.decision = .open }
    }
}

extension Instalment {
    /// Stands for a gift from before instalments, which has settled its commitments.
    fileprivate init(settling gift: OfflineGift) {
        self.init(.init(gift.id, isOffline: true), amount: gift.money.amount, of: gift.organization)
        settles = true
    }
}

extension OfflineGift {
    fileprivate func differsForCommitments(from new: OfflineGift?) -> Bool {
        new.map { ($0.isVoid, $0.event, $0.money) != (isVoid, event, money) } ?? true
    }
}

extension Transaction {
    /// Applies a gift that this transaction has recorded to a person's open commitments. The remainder stays due.
    func applyToCommitments(_ gift: OfflineGift, of id: PromiserID) async throws {
        guard let old = try await commitments(of: id, at: gift.event) else { throw DomainError.notFound }
        let instalment = Instalment(.init(gift.id, isOffline: true), amount: gift.money.amount, of: gift.organization)
        var own = old
        own.apply(instalment, to: try old.choosing([]).map(\.id))
        try await store(own, replacing: old)
    }

    func updateCommitments(after change: DonorBookChange) async throws {
        var changed: [(old: OfflineGift, new: OfflineGift?)] = []
        for case (let old?, let new) in change.offlineGifts where old.differsForCommitments(from: new) {
            changed.append((old, new))
        }
        if changed.isEmpty { return }
        // An import's batch has too many gifts to look each one up in the transaction.
        let keys = changed.map { CommitmentKeys.reference($0.old.id.rawValue, of: $0.old.event) }
        for (gift, reference) in zip(changed, try await change.snapshot.entries(at: keys)) {
            guard reference != nil || gift.old.importID == nil,
                let old = try await commitments(with: gift.old.id.rawValue, at: gift.old.event)
            else { continue }
            var own = old
            own.follow(gift.old, to: gift.new)
            try await store(own, replacing: old)
        }
    }
}

extension Snapshot {
    /// Returns the commitments that a gift pays, or paid until it became void.
    package func commitments(paidBy gift: OfflineGift) async throws -> PartyCommitments? {
        try await commitments(with: gift.id.rawValue, at: gift.event)
    }
}

extension Commitments {
    /// Undoes a write-off. A refunded amount stays written off. For organizers. Idempotent.
    ///
    /// - Throws: ``DomainError`` `not-found`, or `illegal-transition` for an undone commitment.
    package func reopen(_ id: CommitmentID, at eventID: EventID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            let event = try await self.event(eventID, for: user, as: .organizer, in: txn)
            guard let old = try await txn.commitments(with: id.rawValue, at: eventID),
                let entry = old.commitments.first(where: { $0.id == id })
            else { throw DomainError.notFound }
            if entry.status == .undone { throw DomainError.illegalTransition(from: entry.status.name, possible: []) }
            var own = old
            for (gift, instalment) in old.gifts.reversed() where gift.isOffline && instalment == nil {
                let key = OfflineGift.key(OfflineGiftID(gift.id), of: event.organizationID)
                guard let found = try await txn.record(OfflineGift.self, at: key)?.record else { continue }
                own.instalments.insert(Instalment(settling: found), at: 0)
            }
            own.reopen(entry)
            // A write-off that money has covered since would apply again after a bounce.
            guard own.due != old.due || entry.decision == .writtenOff else { return }
            try await txn.store(own, replacing: old)
            let action = ActivityAction("commitment-reopened", "undid the write-off of a commitment")
            let amount = Money(own.due.amount - old.due.amount, own.currency)
            try await record(action, id.rawValue, amount, event, by: user, in: txn)
        }
    }
}
