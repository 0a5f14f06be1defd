/// An action that grants rights, moves money, or copies or erases much personal data.
///
/// A service passes it to `Services.recordSensitive`, which checks the caller's login and writes the logs. Pages and
/// routes call the same service, so neither can omit that. ``AdminWrite`` covers the other writes of admins.
///
/// The check is in the service's transaction, and not a mark on a route, because whether a request is sensitive can
/// depend on stored state: the profile form changes the bank account only if that field differs. A recent login is a
/// new session, so a copied cookie gains nothing. Operators must be able to sign in during an outage, so their token
/// carries the time of the login instead.
///
/// The actor is emailed along with the other owners or admins, because a sole owner's password may be the stolen one. A
/// new owner, like a new second factor, must wait a day to change the bank account, or a thief would promote an account
/// that has an old factor. Paged lists, such as the donors, need no recent login, so the rule for exports slows a thief
/// down without stopping them.
package struct SensitiveAction: Sendable {
    /// What the caller must have proved. An API key needs no proof, and an operator account needs only a recent login.
    enum Proof: Sendable {
        /// The action only completes one that was checked.
        case nothing
        /// The request carries the password. Only a user with a second factor also needs a recent login.
        case password
        case recentLogin
        /// A recent login, with a second factor and a role that have both passed their waiting period.
        case establishedFactor
    }

    /// A change that is mailed to the organization's owners or, if it concerns no organization, to the admins. The
    /// values are stored.
    package enum Announcement: String, Sendable, CaseIterable {
        case adminAppointed = "admin-appointed"
        case adminRemoved = "admin-removed"
        case adminBlocked = "admin-blocked"
        case adminUnblocked = "admin-unblocked"
        case agentAppointed = "agent-appointed"
        case secondFactorReset = "second-factor-reset"
        case secondFactorWaived = "second-factor-waived"
        case bankAccountRemoved = "bank-account-removed"
        case bankDetailsChanged = "bank-details-changed"
        case eventMoved = "event-moved"
        case apiKeyCreated = "api-key-created"
    }

    package let activity: ActivityAction
    let proof: Proof
    /// Nil if the action is not mailed, or if its capability sends a more detailed notification.
    let announcement: Announcement?
    /// Whether the organization's activity log gets an entry in addition to the security log.
    private(set) var isInActivityLog = true
    /// Whether the action is checked and logged only under an ``ActingLogin``, and not if a job or a guest makes it.
    private(set) var isOnlyUnderLogin = false

    private init(_ name: String, _ phrase: String, needs proof: Proof = .recentLogin, mails: Announcement? = nil) {
        activity = ActivityAction(name, phrase)
        self.proof = proof
        announcement = mails
    }

    private var securityLogOnly: Self {
        var action = self
        action.isInActivityLog = false
        return action
    }

    private var onlyUnderLogin: Self {
        var action = securityLogOnly
        action.isOnlyUnderLogin = true
        return action
    }

    /// One action for each name. `SensitiveActionTests` performs each on its page and through its route.
    package static let all: [Self] = [
        rolesChanged(from: [], to: []), roleSet(.owner), memberRemoved, invited(.owner), joined(.owner),
        adminBlocked, adminUnblocked,
        bankAccountChanged, bankDetailsChanged, eventMoved,
        payoutRequested, payoutApproved, payoutRejected, payoutPaid, payoutFailed,
        apiKeyCreated, apiKeyRevoked,
        secondFactorAdded, secondFactorRemoved, recoveryCodesReplaced, secondFactorReset, secondFactorRequired,
        secondFactorWaived,
        giftsExported, donorsExported, guestsExported, receiptsExported, booksExported, claimExported,
        commitmentsExported, lettersExported, reportExported, userExported,
        donorExported, donorErased,
        userErased, accountDeleted,
        associateEngaged, reportRequested, reportScheduled, queryChanged, webhookSaved,
        addressChanged(withPassword: false),
    ]

    // MARK: Roles

    static func rolesChanged(from old: Roles, to new: Roles) -> Self {
        let announcement: Announcement? =
            if old.contains(.admin) != new.contains(.admin) {
                new.contains(.admin) ? .adminAppointed : .adminRemoved
            } else {
                new.subtracting(old).contains(.agent) ? .agentAppointed : nil
            }
        return Self("user-roles-set", "set a user's roles to \(new.names.joined(separator: ", "))", mails: announcement)
    }

    /// A blocked admin or owner gets no announcements, so a block could hide another action from them.
    static let adminBlocked = Self("user-blocked", "blocked an admin", mails: .adminBlocked)
    static let adminUnblocked = Self("user-unblocked", "unblocked an admin", mails: .adminUnblocked)
    static let ownerBlocked = Self("user-blocked", "blocked an organization's owner")
    static let ownerUnblocked = Self("user-unblocked", "unblocked an organization's owner")

    static func roleSet(_ role: OrganizationRole) -> Self {
        Self("member-role-set", "gave the role \(role.title) to a member")
    }

    static let memberRemoved = Self("member-removed", "removed a member of the team")

    package static func invited(_ role: OrganizationRole) -> Self {
        Self("invitation-sent", "invited somebody as \(role.title)")
    }

    package static func joined(_ role: OrganizationRole) -> Self {
        Self("invitation-accepted", "joined the team as \(role.title)", needs: .nothing)
    }

    /// An associate sees the addresses of the clients whom they serve.
    package static let associateEngaged = Self("associate-engaged", "engaged an associate").onlyUnderLogin

    // MARK: Money

    package static let bankAccountChanged =
        Self("bank-account-changed", "changed the bank account", needs: .establishedFactor)
    package static let bankAccountRemoved =
        Self("bank-account-changed", "removed the bank account", needs: .establishedFactor, mails: .bankAccountRemoved)
    package static let bankDetailsChanged = Self(
        "bank-details-changed",
        "changed the bank details on invoices",
        needs: .establishedFactor,
        mails: .bankDetailsChanged
    ).securityLogOnly
    /// The event's links stay, and then raise money for the other organization.
    package static let eventMoved =
        Self("event-moved-out", "moved an event to another organization", mails: .eventMoved)
    package static let payoutRequested = Self("payout-requested", "asked for a payout")
    package static let payoutApproved = Self("payout-approved", "approved a payout")
    package static let payoutRejected = Self("payout-rejected", "rejected a payout")
    package static let payoutPaid = Self("payout-paid", "recorded a payout as paid")
    package static let payoutFailed = Self("payout-failed", "recorded a payout as failed")

    // MARK: Credentials

    package static let apiKeyCreated = Self("api-key-created", "created an API key", mails: .apiKeyCreated)
    package static let apiKeyRevoked = Self("api-key-revoked", "revoked an API key")
    static let secondFactorAdded = Self("second-factor-added", "added a second factor", needs: .nothing)
    static let secondFactorRemoved = Self("second-factor-removed", "removed their second factor")
    static let recoveryCodesReplaced = Self("recovery-codes-replaced", "replaced their recovery codes")
    static let secondFactorReset =
        Self("user-second-factor-reset", "removed a user's second factor", mails: .secondFactorReset)
    static let secondFactorRequired = Self("second-factor-required", "required a second factor of the team")
    static let secondFactorWaived =
        Self("second-factor-waived", "made the second factor optional", mails: .secondFactorWaived)

    // MARK: Personal data

    package static let giftsExported = Self("gifts-exported", "exported the list of gifts")
    package static let donorsExported = Self("donors-exported", "exported the list of donors")
    package static let guestsExported = Self("guests-exported", "exported the guest list")
    package static let receiptsExported = Self("receipts-exported", "exported the receipts")
    package static let booksExported = Self("books-exported", "exported the books")
    package static let claimExported = Self("gift-aid-exported", "exported a Gift Aid claim")
    package static let commitmentsExported = Self("commitments-exported", "exported the commitments").securityLogOnly
    package static let lettersExported = Self("letters-exported", "downloaded year-end letters").securityLogOnly
    package static let reportExported = Self("report-exported", "downloaded a report").securityLogOnly
    package static let donorExported = Self("donor-exported", "exported a donor's data")
    package static let donorErased = Self("donor-erased", "erased a donor")
    package static let userExported = Self("user-exported", "exported a user's data")
    package static let userErased = Self("user-erased", "erased a user")
    package static let accountDeleted = Self("account-deleted", "deleted their account", needs: .password)

    // MARK: Data that is sent later

    package static let reportRequested = Self("report-requested", "requested a report").onlyUnderLogin
    package static let reportScheduled = Self("report-scheduled", "saved a schedule of reports").onlyUnderLogin
    /// The query's schedules email the new result.
    package static let queryChanged = Self("query-changed", "changed a saved query").onlyUnderLogin
    package static let webhookSaved = Self("webhook-saved", "added or changed a webhook").onlyUnderLogin

    /// Scheduled reports, digests and announcements follow the address. Every user can have a schedule.
    package static func addressChanged(withPassword: Bool) -> Self {
        Self("email-changed", "changed their email address", needs: withPassword ? .password : .recentLogin)
            .onlyUnderLogin
    }
}
