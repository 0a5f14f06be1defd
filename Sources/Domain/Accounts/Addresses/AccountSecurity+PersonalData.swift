import DomainCore

extension AccountsCapability {
    /// The export omits the TOTP secret and the recovery codes: a token alone is enough to request it.
    static let addressesAndSecondFactor: [PersonalDataPart] = [
        .export("emailConfirmation", at: DomainKey.user) { (user: User) in
            ["confirmed": .flag(user.isEmailConfirmed)]
        },
        .export("formerAddresses") { context in
            let former = try await FormerAddresses.read(of: context.user, context.snapshot)
            return (former.entries.map { ["email": .text($0.address), "changedAt": .init($0.changedAt)] }, nil)
        },
        .export("secondFactor", at: SecondFactor.key(of:)) { (factor: SecondFactor) in
            ["active": .flag(factor.isActive), "createdAt": .init(factor.createdAt)]
        },
        .begin { user, _ in { txn in try await AddressIndex.remove(user, txn) } },
        .delete(under: SecondFactor.key(of:)),
        .delete(under: Allowance.keys(of:)),
    ]
}
