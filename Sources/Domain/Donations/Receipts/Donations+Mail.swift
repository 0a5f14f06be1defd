import DomainAccounts
package import DomainCore
import DomainEvents
package import DomainNotifications
package import KVStore

extension DonationsCapability: NoticeOriginProvider {
    package static func origin(
        of subject: NoticeSubject,
        for user: UserID,
        _ snapshot: Snapshot
    ) async throws -> NoticeOrigin? {
        guard subject.type == "donation", let found = try await snapshot.donation(DonationID(subject.id), of: user)
        else { return nil }
        return try await snapshot.noticeOrigin(of: found.record.legs.map(\.event))
    }
}

extension DonationsCapability: MailDecorator {
    /// Adds a greeting with the donor's name, and the organizers' thank-you texts, to the email with a receipt.
    package static func decorate(_ content: inout MailContent, for mail: MailContext) async throws {
        guard let donation = try await mail.receiptedDonation() else { return }
        // The address need not be confirmed: only a payment causes this email, and its receipt has the name anyway.
        let account = try await mail.snapshot.disclose(.acting(donation.donor))
        if let name = donation.guest?.name ?? account.name { content.greeting = .named(name) }
        var thanks: [String] = []
        for case let event? in try await mail.snapshot.events(donation.legs.map(\.event)) where !event.isHidden {
            if let text = event.details.thankYou, !thanks.contains(text) { thanks.append(text) }
        }
        content.arguments["thanks"] = thanks.map { "\n\n" + $0 }.joined()
    }
}

extension MailContext {
    /// Returns the donation if this email carries its receipt, and otherwise nil. It has only the email's shares.
    package func receiptedDonation() async throws -> Donation? {
        guard notice.rawValue == Notices.donationReceipt.rawValue, let user else { return nil }
        let donation = try await snapshot.donation(DonationID(subject.id), of: user)?.record
        guard let donation, let part else { return donation }
        return donation.without(Set(donation.legs.map(\.event)).subtracting(part.events))
    }
}
