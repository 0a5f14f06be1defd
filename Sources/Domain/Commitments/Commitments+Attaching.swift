import DomainAccounts
package import DomainCore
import DomainDonations
package import DomainDonors
import DomainEvents
package import DomainTickets
import KVStore

/// A guest may pay a promise with an ordinary gift, which then counts twice until staff attach it. For organizers.
extension Commitments {
    private static let giftsSearched = 500
    private static let giftsSuggested = 5

    /// Applies a gift to the chosen commitments of a person, or else to their oldest open ones. Idempotent.
    ///
    /// - Parameter giftID: The id of a transaction or an offline gift.
    /// - Throws: ``DomainError`` `invalid` or `already-attached`.
    package func attach(
        _ giftID: UInt64,
        to chosen: [CommitmentID],
        of id: PromiserID,
        at eventID: EventID,
        by user: UserID
    ) async throws {
        let snapshot = try await services.database.snapshot()
        let event = try await event(eventID, for: user, as: .organizer, in: snapshot)
        let found = try await reader(of: event, in: snapshot).gift(giftID)
        // The refusal is the same for an anonymous gift, which is never matched with a person.
        guard let instalment = found.flatMap({ Self.instalment($0, at: event) }) else { throw Self.unknownGift }
        _ = try await services.database.transact { txn in
            guard let old = try await txn.commitments(of: id, at: eventID) else { throw DomainError.notFound }
            if old.gifts.contains(where: { $0.reference == instalment.gift }) { return }
            guard found?.paysCommitments == false,
                try await txn.commitments(with: instalment.gift.id, at: eventID) == nil
            else { throw DomainError(.conflict, "already-attached", "This gift already pays somebody’s promise.") }
            if instalment.gift.isOffline {
                let key = OfflineGift.key(OfflineGiftID(giftID), of: event.organizationID)
                let gift = try await txn.record(OfflineGift.self, at: key)?.record
                guard let gift, !gift.isVoid, gift.event == eventID, gift.money == found?.money else {
                    throw Self.unknownGift
                }
                if gift.importID != nil { try await txn.serializeWithGifts(of: gift.organization) }
            }
            var own = old
            own.apply(instalment, to: try old.choosing(chosen).map(\.id))
            try await txn.store(own, replacing: old)
            try await record(.giftAttached, giftID, Money(instalment.amount, own.currency), event, by: user, in: txn)
        }
    }

    /// Makes an attached gift an ordinary one again, so that what only it has covered is due again. Idempotent.
    ///
    /// - Parameter giftID: The id of a donation or an offline gift.
    package func detach(_ giftID: UInt64, from id: PromiserID, at eventID: EventID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            let event = try await self.event(eventID, for: user, as: .organizer, in: txn)
            guard let old = try await txn.commitments(of: id, at: eventID) else { throw DomainError.notFound }
            guard let found = old.instalments.first(where: { $0.gift.id == giftID && $0.isAttached }) else { return }
            var own = old
            own.remove(found.gift)
            try await txn.store(own, replacing: old)
            try await record(.giftDetached, giftID, Money(found.amount, own.currency), event, by: user, in: txn)
        }
    }

    /// Suggests gifts to attach: the event's latest gifts with the person's email address or name, and then gifts whose
    /// amount equals an amount due.
    ///
    /// - Parameter search: Words of a donor's details. If there are any, the latest gifts that match them and pay no
    ///   promise are returned instead.
    package func likelyGifts(
        of id: PromiserID,
        at eventID: EventID,
        matching search: String = "",
        for user: UserID
    ) async throws -> [ReceivedGift] {
        let snapshot = try await services.database.snapshot()
        let event = try await event(eventID, for: user, as: .organizer, in: snapshot)
        guard let own = try await snapshot.commitments(of: id, at: eventID) else { throw DomainError.notFound }
        let person = try await snapshot.people(behind: [own], at: eventID)[0]
        let amounts = own.open.map(\.due) + [own.due.amount]
        func isSame(_ a: String?, _ b: String?) -> Bool { a != nil && a?.searchable == b?.searchable }
        func isTheirs(_ gift: ReceivedGift) -> Bool {
            isSame(person.email, gift.donor?.email) || isSame(person.name, gift.donor?.name)
        }
        var filter = ReceivedGiftFilter()
        filter.event = eventID
        filter.search = search
        let latest = try await reader(of: event, in: snapshot).page(filter, PageRequest(limit: Self.giftsSearched))
            .items
        let ofAmount = latest.filter { !isTheirs($0) && amounts.contains($0.money.amount - $0.coveredFee) }
        let candidates = (search.isEmpty ? latest.filter(isTheirs) + ofAmount : latest).filter { !$0.paysCommitments }
            .compactMap { gift in Self.instalment(gift, at: event).map { (gift: gift, id: $0.gift.id) } }
        let used = try await snapshot.entries(at: candidates.map { CommitmentKeys.reference($0.id, of: eventID) })
        let free = zip(candidates, used).filter { $1 == nil }.map(\.0.gift)
        return search.isEmpty ? Array(free.prefix(Self.giftsSuggested)) : free
    }

    private static let unknownGift = DomainError.invalid(
        "/giftId",
        "unknown-gift",
        "must be a gift to this event that has a donor, and is not void or wholly refunded"
    )

    private static func instalment(_ gift: ReceivedGift, at event: Event) -> Instalment? {
        guard gift.event == event.id, !gift.isAnonymous, gift.net.amount > 0 else { return nil }
        // Neither a fee that the donor has covered nor what has already gone back pays the promise.
        let amount = min(gift.net.amount, gift.money.amount - gift.coveredFee)
        var found: Instalment?
        if let offline = gift.offline {
            found = Instalment(.init(offline.id, isOffline: true), amount: amount, of: offline.organization)
        } else if let donation = gift.donation, let payer = gift.payer {
            found = Instalment(.init(donation, isOffline: false), amount: amount, of: payer)
        }
        found?.isAttached = true
        return found
    }

    private func reader(of event: Event, in snapshot: Snapshot) async throws -> GiftReader {
        try await GiftReader(of: event.organizationID, among: [event], in: snapshot, details: .donor)
    }
}

extension ActivityAction {
    fileprivate static let giftAttached = ActivityAction("commitment-gift-attached", "attached a gift to a commitment")
    fileprivate static let giftDetached = ActivityAction(
        "commitment-gift-detached",
        "detached a gift from a commitment"
    )
}
