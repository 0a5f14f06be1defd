package import DomainCore

/// The limits on the email that an account causes and the bytes that it stores, across all its organizations.
/// ``MailCause`` decides which emails count. Receipts for card payments, for example, do not.
///
/// Organizations, events and meetings cost nothing to create, so no quota is counted by them.
package struct Quotas: Hashable, Sendable {
    package enum Tier: String, CaseIterable, Sendable {
        /// A guest, or an account whose address is not confirmed.
        case unconfirmed
        case confirmed
        /// A manager or owner of an organization that an admin has approved.
        case approved

        /// How to get a larger quota, as the end of a sentence.
        package var remedy: String {
            switch self {
            case .unconfirmed: "confirm your e-mail address"
            case .confirmed: "ask an admin of this site to approve your organization"
            case .approved: "ask an admin of this site to raise the quota"
            }
        }
    }

    package struct Limits: Hashable, Sendable {
        @Adjustable package var mailsPerDay: Int
        @Adjustable package var storageMiB: Int

        package var storageBytes: Int { storageMiB << 20 }
    }

    package var unconfirmed = Limits(mailsPerDay: 20, storageMiB: 50)
    /// Anybody can sign up and confirm an address, and their emails come from the site's domain.
    package var confirmed = Limits(mailsPerDay: 200, storageMiB: 500)
    package var approved = Limits(mailsPerDay: 20_000, storageMiB: 10_240)
    /// The daily emails from an account that is not approved to one mailbox.
    @Adjustable package var mailsPerRecipient = 20
    /// False on a site without a mail server, where every account counts as confirmed. Guests still do not.
    package var canConfirmAddresses = true

    package init() {}

    package subscript(tier: Tier) -> Limits {
        switch tier {
        case .unconfirmed: unconfirmed
        case .confirmed: confirmed
        case .approved: approved
        }
    }

    /// - Parameter organization: The organization for which the user acted. Its approval counts even if they have left.
    package func tier(
        of user: UserID,
        for organization: OrganizationID? = nil,
        in view: some RecordView
    ) async throws -> Tier {
        if user.isGuest { return .unconfirmed }
        if let organization, try await view.get(DomainKey.approval(of: organization).bytes) != nil { return .approved }
        let managed = try await view.memberships(of: user).filter { $0.role >= .manager }.map(\.organization)
        for id in [.personal(user)] + managed where try await view.get(DomainKey.approval(of: id).bytes) != nil {
            return .approved
        }
        // Operators, and accounts older than confirmation, have no status.
        return try await view.user(user)?.emailStatus == .unconfirmed && canConfirmAddresses ? .unconfirmed : .confirmed
    }
}

extension Table {
    /// Declared and written by the events capability.
    package static let organizerApprovals = Table(0x4E)
}

extension DomainKey {
    /// In the bucket of the event lists, so that one read serves a list of events.
    package static let approvals = DomainKey(.organizerApprovals, in: Bucket(of: "events"))

    package static func approval(of organization: OrganizationID) -> DomainKey { approvals.appending(organization) }
}
