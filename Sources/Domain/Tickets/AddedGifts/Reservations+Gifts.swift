package import DomainCore
package import DomainDonations
import DomainEvents
import DomainPayments
import KVStore

extension Reservation {
    /// The added gift in minor units, if one payment covers both the gift and the places.
    package var includedGift: Int64? { includesGift ? addedGift : nil }

    package var taxDetailsOfGift: TaxDetails? { giftTaxDetails.first }

    /// Returns the price of the places plus `gift`, which is in minor units.
    package func total(withGift gift: Int64?) -> Money { Money(total.amount + (gift ?? 0), currency) }

    /// The amount that the payment for the places charges, including ``includedGift``.
    package var charge: Money { total(withGift: includedGift) }

    func gift(of amount: Int64) -> Gift {
        var gift = Gift(donor: holder, allocations: [.init(event: event, amount: amount)], currency: currency)
        gift.guest = guest
        gift.options.taxDetails = taxDetailsOfGift
        return gift
    }

    /// Removes the links to the transfer and the donation of a card payment that has bought nothing.
    mutating func voidSale() {
        sale = nil
        if includesGift { addedDonation = nil }
    }
}

/// Gifts that are paid together with places. The purchase and the gift both succeed, or both fail.
extension Reservations {
    /// Returns the donation for the reservation's next payment, or nil if that includes no gift.
    func includedDonation(of held: Reservation) async throws -> Donation? {
        guard let amount = held.includedGift else { return nil }
        return Donation(
            try await services.ids.mint(at: [Home(of: held.holder), Home(of: held.event)]),
            held.gift(of: amount)
        )
    }

    /// Makes the donation from the wallet if `payment` is nil, or else holds it until that card payment is decided.
    func include(
        _ donation: Donation,
        in reservation: inout Reservation,
        paidBy payment: Payment?,
        in txn: Transaction
    ) async throws {
        guard try await txn.isOpenCause(reservation.event, in: reservation.currency) else {
            throw DomainError.noDonations(to: reservation.event)
        }
        let donations = Donations(services)
        if let payment {
            try donations.hold(donation, paidBy: payment, in: txn)
        } else {
            try donations.write(donation, in: txn)
        }
        reservation.addedDonation = donation.id
    }
}

extension DomainError {
    static func noDonations(to event: EventID) -> DomainError {
        DomainError(.conflict, "event-closed", "Event \(event) accepts no donations.")
    }
}
