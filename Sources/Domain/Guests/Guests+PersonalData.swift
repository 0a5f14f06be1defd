import DomainAccounts
package import DomainCore
import DomainDonations
import DomainRecurringGifts
import DomainTickets
import KVStore

/// Exports and erases the names that guests typed, which are stored in their gifts and reservations.
extension GuestsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        names("guestDonations", "donationId", under: DonationKeys.history(of:)) { (gift: Donation) in
            (gift.id.rawValue, gift.guest)
        },
        names("guestReservations", "reservationId", under: Reservation.keys(of:)) { (reservation: Reservation) in
            (reservation.id.rawValue, reservation.guest)
        },
        .begin { id, _ in
            { txn in
                guard id.isGuest, let user = try await txn.user(id) else { return }
                try await txn.unlink(guest: user)
                txn.delete(GuestSignIns.key(of: id))
            }
        },
        eraseNames("guest-donations", under: DonationKeys.history(of:)) { (stored: Stored<Donation>, context) in
            var gift = stored.record
            // In a partial erasure, the name must still select the gift's donor record. `DonorEraser` removes both.
            let hasRecord = !gift.isAnonymous && gift.status == .succeeded
            if context.withheld.contains(gift) || context.erasure.isPartial && hasRecord { return }
            guard gift.guest.take() != nil else { return }
            context.replace(DonationKeys.donation(gift.id, of: gift.donor), version: stored.version, with: gift)
        },
        eraseNames("guest-recurring-gifts", under: RecurringGiftKeys.gifts(of:)) {
            (stored: Stored<RecurringGift>, context) in
            var gift = stored.record
            if !context.withheld.contains(gift.id), gift.removeGuest() != nil { context.replace(stored, with: gift) }
        },
        eraseNames("guest-reservations", under: Reservation.keys(of:)) { (stored: Stored<Reservation>, context) in
            var reservation = stored.record
            if reservation.guest.take() != nil { context.replace(stored, with: reservation) }
        },
    ]

    /// Exports the names under which a guest made their records.
    private static func names<R: Record>(
        _ section: String,
        _ member: String,
        under prefix: @escaping @Sendable (UserID) -> DomainKey,
        _ mark: @escaping @Sendable (R) -> (id: UInt64, guest: GuestMark?)
    ) -> PersonalDataPart {
        .export(section) { context in
            guard context.user.isGuest else { return ([], nil) }
            let page: Page<Stored<R>> = try await context.snapshot.records(under: prefix(context.user), context.page)
            let rows = page.items.map { mark($0.record) }.compactMap { id, guest -> ExportValue? in
                guest.map { [member: .text(String(id)), "name": .text($0.name), "language": .init($0.language)] }
            }
            return (rows, page.next)
        }
    }

    private static func eraseNames<R: Record>(
        _ step: String,
        under prefix: @escaping @Sendable (UserID) -> DomainKey,
        _ erase: @escaping @Sendable (Stored<R>, inout ErasureContext) -> Void
    ) -> PersonalDataPart {
        .step(step) { context in
            guard context.user.isGuest else { return nil }
            return try await context.visit(under: prefix(context.user), after: context.cursor) { item, context in
                erase(try Stored(item.entry, at: item.key), &context)
            }
        }
    }
}
