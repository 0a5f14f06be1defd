package import DomainCore

extension AccountsCapability: RightsProvider {
    package static let grants = [
        Grant("sessions", endsWith: [.block]),
        Grant("roles", endsWith: [.block, .removal]),
    ]

    package static let unconditionalJobs: [JobKind] = [
        EmailConfirmationRequested.kind, EmailWasChanged.kind, FormerAddressExpired.kind, ResetByAddressRequested.kind,
        RoleChanged.kind, RightsChanged.kind, SecondFactorAdded.kind, SecondFactorRemoved.kind,
        PasswordResetRequested.kind, UserSignedUp.kind, PasswordWasChanged.kind, SecurityChange.kind, AddressTaken.kind,
    ]
}
