package import DomainCore
import DomainEvents
package import DomainPayments
package import KVStore

extension Donation {
    /// The ``CardOrder/details`` of a new donation: the record without anything that the donor has typed.
    var memoDetails: [UInt8] {
        var plain = self
        plain.message = nil
        plain.guest = nil
        plain.options = options.erased
        return plain.encoded
    }

    /// Makes a rebuilt donation an ordinary one, because the promiser whose commitments it paid is lost.
    package mutating func leaveParty() { options.party = nil }
}

extension DonationPurpose: RebuildablePurpose, AssignablePurpose {
    package func rebuild(_ lost: LostCharge, _ snapshot: Snapshot) async throws -> RebuiltPurchase {
        let old = try lost.details(Donation.self)
        var gift = Gift(
            donor: lost.payer,
            allocations: old.legs.map { .init(event: $0.event, amount: $0.amount) },
            currency: old.currency,
            isAnonymous: old.isAnonymous
        )
        gift.options = old.options.erased
        guard (try? gift.validate()) != nil, gift.total == lost.money else { throw RebuildObstacle.damagedMemo }
        for event in gift.allocations.map(\.event) {
            if try await snapshot.isOpenCause(event, in: gift.currency) { continue }
            if gift.options.party != nil, try await snapshot.event(event)?.acceptsPromisedGifts == true { continue }
            let state = try await snapshot.event(event) == nil ? "is missing" : "accepts no gifts"
            throw RebuildObstacle("It was a gift to event \(event), which \(state).", event: event)
        }
        let isTaken = try await snapshot.get(DonationKeys.donor(of: old.id).bytes) != nil
        let ids = [old.id.rawValue] + old.legs.map(\.transfer.rawValue)
        var donation = isTaken ? try await Donations(services).place(gift, in: .none) : Donation(ids, gift)
        if let occurrence = lost.memo.occurrence, !occurrence.schedule.isEmpty {
            guard let series = RecurringGiftID(checking: occurrence.subject) else { throw RebuildObstacle.damagedMemo }
            donation.recurringGift = series
            donation.date = occurrence.date
        }
        return purchase(donation, of: (gift, lost.memo))
    }

    /// Books a charge as a gift to an event. The gift is anonymous, because the payer's choice is unknown.
    package func assign(
        _ money: Money,
        of payer: UserID,
        to event: EventID,
        _ snapshot: Snapshot
    ) async throws -> RebuiltPurchase {
        guard let found = try await snapshot.event(event) else {
            throw DomainError.invalid("/eventId", "unknown-event", "must be an event that exists")
        }
        guard found.currency == money.currency else {
            throw DomainError.invalid("/eventId", "currency-mismatch", "must be an event in \(money.currency)")
        }
        guard try await snapshot.isOpenCause(event, in: money.currency) else {
            throw DomainError(.conflict, "event-closed", "Event \(event) accepts no donations.")
        }
        let part = Gift.Allocation(event: event, amount: money.amount)
        let gift = Gift(donor: payer, allocations: [part], currency: money.currency, isAnonymous: true)
        return purchase(try await Donations(services).place(gift, in: .none))
    }

    /// Checks the event of a gift that has paid a promise. If its promiser is lost, the gift is an ordinary one.
    private static func requireAcceptance(of donation: Donation, in txn: Transaction) async throws {
        let event = try await txn.requiredEvent(donation.legs[0].event)
        if donation.options.party == nil ? event.acceptsDonations : event.acceptsPromisedGifts { return }
        throw RebuildObstacle("It was a gift to event \(event.id), which accepts no gifts.", event: event.id)
    }

    private func purchase(_ planned: Donation, of lost: (Gift, ChargeMemo)? = nil) -> RebuiltPurchase {
        RebuiltPurchase(.init(.donation, planned.id)) { payment, txn in
            var donation = planned
            if let (gift, memo) = lost {
                for observer in observers { try await observer.donationRebuilt(&donation, of: gift, memo, in: txn) }
            }
            if planned.options.party != nil { try await Self.requireAcceptance(of: donation, in: txn) }
            try Donations(services).hold(donation, paidBy: payment, in: txn)
        }
    }
}
