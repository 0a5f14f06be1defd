/// The parts of the protection against abuse that differ between sites. The rules for logins are not among them:
/// see `StaffLogins`.
package struct SecurityPolicy: Hashable, Sendable {
    /// Declined cards per user in ten minutes, or nil for the default: 10, and no limit in test mode.
    @Adjustable package var declinesPerUser: Int?
    /// Declined cards per client address in ten minutes, or nil for the default: 50, and no limit in test mode.
    @Adjustable package var declinesPerAddress: Int?
    /// Notifications per day to an unconfirmed address or phone number, apart from those that are always sent or count
    /// against a user's own quota.
    package var unconfirmedPerDay = 10
    /// Whether a session has the admin role only if it has passed a second factor. This is no setting: in a platform's
    /// policy, it is true while the ledger is live. An admin without a second factor can still sign in, without that
    /// role. Operator accounts have no second factor, and keep the role.
    @Adjustable package var requiresAdminSecondFactor = false
    /// Whether only approved organizers appear on the start page and in its search. Only their dispatch services can
    /// then be listed and requested.
    @Adjustable package var listsApprovedOnly = true

    package init() {}
}
