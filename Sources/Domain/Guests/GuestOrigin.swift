package import DomainAccounts
package import DomainCore
import DomainDonations
import DomainLedger
import DomainNotifications
import DomainPayments
import DomainRecurringGifts
import DomainTickets
package import KVStore

extension GuestObject {
    init?(_ subject: NoticeSubject) {
        guard let kind = Kind.allCases.first(where: { $0.name == subject.type }) else { return nil }
        self.init(kind, subject.id)
    }

    fileprivate init?(_ purpose: Payment.Purpose) {
        switch purpose.kind {
        case .donation: self.init(.donation, purpose.id)
        case .reservation: self.init(.reservation, purpose.id)
        case .topUp, .order: return nil
        }
    }
}

/// The record that a guest user's object belongs to, which decides the passes that open the object.
///
///     payment, refund, transaction ─▶ donation ─▶ recurring gift
///     payment, refund, ticket ──────▶ reservation
///     promiser ─────────────────────▶ ticket, while they hold it
package struct GuestOrigin: Sendable {
    /// What a link opens: a recurring gift, a single donation, a reservation, a ticket that somebody else bought, or
    /// the promises of a guest who holds no ticket for them.
    package let root: GuestObject
    /// The nearest record that has a page.
    package let shown: GuestObject
    /// Nil if no visit made the record.
    let mark: GuestMark?
}

extension Snapshot {
    /// Returns whether a valid pass gives access to an object.
    package func opens(_ pass: GuestPass, _ object: GuestObject) async throws -> Bool {
        guard let origin = try await origin(of: object, guest: pass.user) else { return false }
        switch pass.scope {
        case .visit: return origin.mark?.visit == pass.mark.visit
        case .object(let root): if origin.root != root { return false }
        case .address: break
        }
        // The pass comes from an email, which staff may since have found to have gone to the wrong address.
        return try await !isWithheld(object, shownAt: origin.shown, from: pass)
    }

    /// Returns nil unless the object belongs to the guest user.
    package func origin(of object: GuestObject, guest: UserID) async throws(TransactionError) -> GuestOrigin? {
        switch object.kind {
        case .donation:
            guard let donation = try await donation(DonationID(object.id), of: guest)?.record else { return nil }
            let root = donation.recurringGift.map { GuestObject(.recurringGift, $0.rawValue) } ?? object
            return GuestOrigin(root: root, shown: object, mark: donation.guest)
        case .recurringGift:
            let gift = try await recurringGift(RecurringGiftID(object.id), of: guest)?.record
            return gift.map { GuestOrigin(root: object, shown: object, mark: $0.gift.guest) }
        case .reservation:
            let reservation = try await reservation(ReservationID(object.id), of: guest)
            return reservation.map { GuestOrigin(root: object, shown: object, mark: $0.guest) }
        case .ticket:
            guard let ticket = try await ticket(TicketID(object.id), heldBy: guest) else { return nil }
            let bought = try await origin(of: GuestObject(.reservation, ticket.reservation.rawValue), guest: guest)
            return bought ?? GuestOrigin(root: object, shown: object, mark: nil)
        case .promiser:
            guard let promiser = try await promiser(PromiserID(object.id), of: guest) else {
                return try await origin(of: GuestObject(.ticket, object.id), guest: guest)
            }
            var above: GuestOrigin?
            if let place = promiser.place { above = try await origin(of: place, guest: guest) }
            return GuestOrigin(root: above?.root ?? object, shown: object, mark: above?.mark)
        case .payment, .refund, .transaction:
            guard let parent = try await parent(of: object, guest) else { return nil }
            return try await origin(of: parent, guest: guest)
        }
    }

    private func parent(of object: GuestObject, _ guest: UserID) async throws(TransactionError) -> GuestObject? {
        switch object.kind {
        case .payment:
            return try await payment(PaymentID(object.id), of: guest).flatMap { GuestObject($0.record.purpose) }
        case .refund:
            return try await refund(RefundID(object.id), of: guest).flatMap { GuestObject($0.record.purpose) }
        default:
            let transfer = try await transfer(TransferID(object.id))?.record
            guard let transfer, transfer.kind == .donation, transfer.payer == guest else { return nil }
            return GuestObject(.donation, transfer.reference)
        }
    }
}
