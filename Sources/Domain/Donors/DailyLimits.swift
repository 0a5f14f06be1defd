internal import DomainAccounts
internal import DomainCore

extension Allowance {
    /// An organization's mails to its donors and attendees.
    static func mails(of organization: OrganizationID, perDay limit: Int) -> Allowance {
        Allowance(key: DonorKeys.mails(of: organization), limit: limit)
    }
}

extension DomainError {
    static func dailyLimitReached(_ detail: String) -> DomainError {
        DomainError(.conflict, "daily-limit-reached", detail)
    }
}
