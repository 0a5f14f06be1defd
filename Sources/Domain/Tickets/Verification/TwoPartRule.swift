import DomainCore
import DomainDonations
import DomainPayments

/// Checks that one payment for tickets and a gift has resulted in both or in neither, and that the refunds of the two
/// parts add up to the payment's refunds.
struct TwoPartRule: VerificationRule {
    /// The payments with a gift, by reservation id. The scan reaches a reservation's payments before the reservation,
    /// in its holder's bucket.
    private var payments: [UInt64: [Payment]] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if item.table == .payments {
            let payment: Payment = try item.record()
            if payment.giftPart != nil { payments[payment.purpose.id, default: []].append(payment) }
            return []
        }
        guard item.table == .reservations else { return nil }
        let reservation: Reservation = try item.record()
        let parts = (payments.removeValue(forKey: reservation.id.rawValue) ?? []).map { Self.gift(in: $0, reservation) }
        return reservation.includesGift && reservation.sale != nil ? parts + [Self.gift(of: reservation)] : parts
    }

    private static func gift(in payment: Payment, _ reservation: Reservation) -> Expectation {
        let key = DonationKeys.donation(DonationID(payment.donationID ?? 0), of: payment.payer)
        return Expectation("payment", key, "the gift in payment \(payment.id)") { (gift: Donation) in
            guard gift.payment == payment.id, gift.total.amount == payment.giftPart?.amount else { return false }
            guard reservation.payment == payment.id, reservation.sale != nil else { return gift.status == .declined }
            return reservation.addedDonation == gift.id
                && reservation.refunded.amount + gift.refunded == payment.refunded
        }
    }

    private static func gift(of reservation: Reservation) -> Expectation {
        let key = DonationKeys.donation(reservation.addedDonation ?? DonationID(0), of: reservation.holder)
        return Expectation("payment", key, "the gift of reservation \(reservation.id)") { (gift: Donation) in
            gift.payment == reservation.payment && gift.total.amount == reservation.addedGift
                && gift.status == (reservation.isSold ? .succeeded : .processing)
        }
    }
}
