import DomainAccounts
package import DomainCore
package import DomainDonations
import DomainEvents
import DomainNotifications
import DomainRecurringGifts
package import KVStore

/// Everything that staff see about one donor, except the list of gifts.
package struct DonorProfile: Sendable {
    package let summary: DonorSummary
    /// Whether an email to the delivery address has bounced.
    package let isBounced: Bool
    package let duplicates: [DonorDuplicate]
    /// The recurring gifts that have not ended and are not anonymous.
    package let recurringGifts: [ListedRecurringGift]
}

/// The operations of managers and owners on their organization's donors. ``DonorLists`` lists the donors.
package struct DonorDirectory: Sendable {
    package let context: DonorContext
    let recurring: RecurringGifts
    let bounces: Bounces

    package func profile(_ id: DonorID, of organization: OrganizationID, for user: UserID) async throws -> DonorProfile
    {
        let reader = DonorReader(of: organization, in: try await context.snapshot(for: user, of: organization))
        var summary = try await reader.summaries(of: [reader.requiredDonor(id)], reader.zone())[0]
        let tokens = MailTokens(context.notifications, secrets: context.secrets)
        let addresses = [summary.donor.email].compactMap(\.self)
        summary.donor.withdrawConsent(
            ifAmong: try await reader.snapshot.unsubscribed(among: addresses, from: organization, .events, tokens)
        )
        let series = try await reader.snapshot.shares(of: summary.recurringGifts.map(\.gift)) {
            $0.organizationID == organization
        }
        return DonorProfile(
            summary: summary,
            isBounced: try await isBounced(summary.whole, reader.snapshot),
            duplicates: try await reader.duplicates(of: summary.whole),
            recurringGifts: try await reader.snapshot.listed(series, of: organization)
        )
    }

    /// Returns whether the donor's email address bounces. Staff can type any address, so the bounce of a typed address
    /// is shown only after one of the organization's own emails to this donor has failed.
    package func isBounced(_ donor: Donor, _ snapshot: Snapshot) async throws -> Bool {
        guard let address = donor.details.email else { return false }
        for record in donor.records where record.details.email == address && !record.isEmailCorrected {
            if let user = record.user, try await bounces.isBlocked(address, of: user, in: snapshot) { return true }
        }
        guard try await snapshot.mailStatus(donor.mailTracking)?.fate.isFailure == true else { return false }
        return try await bounces.isBlocked(address, in: snapshot)
    }

    /// A page may be short or empty and still have a next page.
    package func duplicates(
        of organization: OrganizationID,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<DonorDuplicate> {
        try await DonorReader(of: organization, in: context.snapshot(for: user, of: organization)).duplicates(page)
    }

    /// Ends the organization's shares of a donor's recurring gift, and notifies the donor. Idempotent.
    package func stop(
        _ id: RecurringGiftID,
        from donor: DonorID,
        of organization: OrganizationID,
        by user: UserID
    ) async throws {
        let reader = DonorReader(of: organization, in: try await context.snapshot(for: user, of: organization))
        let summary = try await reader.summaries(of: [reader.requiredDonor(donor)], reader.zone())[0]
        guard let found = summary.recurringGifts.first(where: { $0.gift.id == id }) else { throw DomainError.notFound }
        try await stop(found.gift, amount: found.share, loggedAs: id.rawValue, organization, user)
    }
}

extension DonorReader {
    func requiredDonor(_ id: DonorID) async throws -> Donor {
        guard let donor = try await donors([id])[0] else { throw DomainError.notFound }
        return donor
    }
}
