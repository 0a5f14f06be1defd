package import DomainAccounts
package import DomainCore

/// Declares what stops when a user is blocked or loses a role, or an organization is hidden. The declarations enforce
/// nothing: each job or request makes its own check. The unconditional jobs run even after a right has ended.
extension CharitiesCapability: RightsProvider {
    package static let grants = [
        Grant("team-invitations", endsWith: [.block, .removal, .hiding, .recovery], jobs: [TeamInvitationJob.kind]),
        Grant("organization-pages", endsWith: [.block, .hiding]),
        Grant("income-digests", endsWith: [.block, .removal], jobs: [OrganizerDigest.kind]),
        Grant(
            "statement-mailings",
            endsWith: [.block, .removal, .hiding],
            jobs: [StatementMailingStep.kind, YearEndStep.kind]
        ),
        Grant("setup-links", endsWith: [.block, .removal, .recovery]),
        Grant("receipt-mails", endsWith: [.hiding], jobs: [ReceiptMail.kind, InvoiceMail.kind]),
    ]

    package static let unconditionalJobs: [JobKind] = [
        Rebooking.kind, DonorBookChanged.kind, DonorSeparated.kind, InvoiceReview.kind,
    ]
}
