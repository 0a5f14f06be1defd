package import DomainCore
package import DomainDonations
import DomainPayments
package import KVStore

extension RecurringGiftsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("recurringDonations", under: RecurringGiftKeys.gifts(of:)) { (recurring: RecurringGift) in
            let gift = recurring.gift
            let allocations = gift.allocations.map { allocation -> ExportValue in
                ["eventId": .init(allocation.event), "amount": .integer(allocation.amount)]
            }
            return [
                "id": .init(recurring.id), "status": .text(recurring.status.name), "total": .init(gift.total),
                "allocations": .list(allocations), "interval": .text(recurring.interval.name),
                "anonymous": .init(gift.isAnonymous), "message": .init(gift.message),
                "savedCard": .init(recurring.card?.method), "nextAt": .init(recurring.next),
                "createdAt": .init(recurring.made), "options": gift.options.exported,
            ]
        },
        // Ending one takes its own commit, and has the gateway delete its saved card.
        .each("recurring-donations", under: RecurringGiftKeys.gifts(of:)) { (stored: Stored<RecurringGift>, context) in
            guard stored.record.status != .ended, !context.withheld.contains(stored.record.id) else { return }
            try await context.registry[RecurringGifts.self].end(stored.record.id, by: context.user)
        },
        .each("recurring-details", under: RecurringGiftKeys.gifts(of:)) { (stored: Stored<RecurringGift>, context) in
            let recurring = stored.record.withoutDetails
            if context.withheld.contains(recurring.id) { return }
            guard recurring.status == .ended, recurring != stored.record else { return }
            context.replace(stored, with: recurring)
        },
    ]
}

extension RecurringGift {
    fileprivate var withoutDetails: RecurringGift {
        var erased = self
        erased.gift.message = nil
        erased.gift.options = gift.options.erased
        erased.gift.guest = gift.guest?.withoutName
        erased.card = nil
        return erased
    }
}

extension Transaction {
    /// Deletes what the donor typed with a recurring gift, unless the gift goes on for other organizations.
    package func eraseDetails(ofEnded id: RecurringGiftID, of donor: UserID) async throws {
        guard let old = try await recurringGift(id, of: donor)?.record, old.status == .ended else { return }
        if old.withoutDetails != old { try await save(old.withoutDetails, replacing: old) }
    }
}
