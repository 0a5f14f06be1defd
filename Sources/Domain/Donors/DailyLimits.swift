import DomainAccounts
import DomainCore

extension Allowance {
    /// Paces an organization's messages, so that they leave some of their author's quota for other emails.
    static func mails(of organization: OrganizationID, perDay limit: Int) -> Allowance {
        Allowance(key: DonorKeys.mails(of: organization), limit: limit)
    }
}
