import DomainAccounts
import DomainCore
import DomainDonations
import DomainNotifications
import KVStore

extension DonorContext {
    /// Returns the writes that lift the opt-outs of donors who have ticked the box for messages again.
    ///
    /// Anybody can type an address, so only a donor who has proved theirs counts. A recurring gift repeats an old
    /// consent, and does not count either.
    func renewConsents(
        in changes: [ReceivedGiftChange],
        to organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> JobChanges {
        var consents: [(user: User, time: Instant)] = []
        for change in changes where change.isSettlement {
            let gift = change.donation.record
            guard gift.options.allowsContact, gift.recurringGift == nil, let user = try await snapshot.user(gift.donor),
                gift.guest?.isConfirmed ?? user.isEmailConfirmed
            else { continue }
            consents.append((user, change.donation.paidAt))
        }
        let renewed = consents
        return { txn in
            for (user, time) in renewed {
                let tokens = MailTokens(self.notifications, secrets: self.secrets)
                try await txn.renewConsent(of: user, to: organization, at: time, tokens)
            }
        }
    }
}
