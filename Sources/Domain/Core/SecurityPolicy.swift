/// The operator's settings for protection against abuse. The defaults keep the behavior of earlier releases.
package struct SecurityPolicy: Hashable, Sendable {
    /// Declined cards per user in ten minutes, or nil for the default: 10, and no limit in test mode.
    @Adjustable package var declinesPerUser: Int?
    /// Declined cards per client address in ten minutes, or nil for the default: 50, and no limit in test mode.
    @Adjustable package var declinesPerAddress: Int?
    /// Whether `http.trustedProxies` is set, even to an empty list. Until then, all clients may share the address of a
    /// proxy, and a limit on declines per address could block every payer.
    package var knowsClientAddresses = false
    /// Notifications per day to an unconfirmed address or phone number, apart from those that are always sent or count
    /// against a user's own quota.
    package var unconfirmedPerDay = 10
    /// Whether the API refuses common passwords. The pages always do.
    @Adjustable package var refusesCommonPasswords = false
    /// Whether a session has the admin role only if it has passed a second factor. An admin without one can still sign
    /// in, without that role. Operator accounts have no second factor, and keep the role.
    package var requiresAdminSecondFactor = false
    /// Whether sensitive actions need a recent login, a new second factor or role waits a day before it can redirect
    /// money, and sessions of staff end after a day. See `StaffLogins`.
    package var hasStrictStaffLogins = false
    /// Whether only approved organizers appear on the start page and in its search. Only their dispatch services can
    /// then be listed and requested.
    @Adjustable package var listsApprovedOnly = false
    /// Whether `/metrics` requires an admin's token or an API key with the scope `metrics`.
    package var metricsRequireToken = false
    /// Whether an operator's password works only in a request that no proxy has forwarded.
    package var refusesProxiedOperators = false

    package init() {}
}
