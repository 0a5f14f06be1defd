package import DomainCore
package import DomainNotifications
package import DomainPayments
import KVStore

// The ids of a donation and of its payment encode the donor's home, so a response that merely confirms one of them
// narrows the donor down. Others know an anonymous donation only by its transfers, whose ids encode the event's home.

extension Donation {
    /// Returns whether a user may learn that a donation with this id exists.
    func isKnown(to user: UserID) -> Bool { !isAnonymous || donor == user }
}

extension Donations {
    /// Throws `not-found` if the payment is for another user's anonymous donation.
    package func requireVisible(_ payment: Payment, to user: UserID) async throws {
        guard payment.payer != user else { return }
        if try await services.database.snapshot().isAnonymous(payment.purpose, of: payment.payer) {
            throw DomainError.notFound
        }
    }

    /// Removes the messages about anonymous donations from one user's deliveries. Their times would match the user to
    /// an event's public list of donations.
    package func withoutAnonymous(_ page: Page<Delivery>) async throws -> Page<Delivery> {
        let snapshot = try await services.database.snapshot()
        var kept: [Int] = []
        for (index, delivery) in page.items.enumerated() where try await !snapshot.isAboutAnonymousDonation(delivery) {
            kept.append(index)
        }
        return Page(items: kept.map { page.items[$0] }, places: kept.map { page.places[$0] }, next: page.next)
    }
}

extension Snapshot {
    fileprivate func isAnonymous(_ purpose: Payment.Purpose, of payer: UserID) async throws -> Bool {
        guard purpose.kind == .donation else { return false }
        return try await isAnonymous(DonationID(purpose.id), of: payer)
    }

    private func isAnonymous(_ id: DonationID, of donor: UserID) async throws -> Bool {
        try await record(Donation.self, at: DonationKeys.donation(id, of: donor))?.record.isAnonymous ?? false
    }

    fileprivate func isAboutAnonymousDonation(_ delivery: Delivery) async throws -> Bool {
        guard case .user(let user, let id, _) = delivery.target,
            let subject = try await notification(id, of: user)?.subject
        else { return false }
        let purpose: Payment.Purpose?
        switch subject.type {
        case "donation": return try await isAnonymous(DonationID(subject.id), of: user)
        case "recurring-gift":
            // Its first donation is made at once, and all its donations are equally anonymous.
            return try await ListCursor(pageSize: PageRequest.usualLimit) { try await donations(of: user, $0) }
                .first { $0.record.recurringGift?.rawValue == subject.id }?.record.isAnonymous ?? false
        case "refund":
            purpose = try await refund(RefundID(subject.id), of: user)?.record
                .purpose
        case "payment":
            purpose = try await payment(PaymentID(subject.id), of: user)?.record
                .purpose
        default: purpose = nil
        }
        guard let purpose else { return false }
        return try await isAnonymous(purpose, of: user)
    }
}
