package import DomainCore

/// Who a caller is and what they may do: users, sessions, organizations and roles.
///
/// - A ``User`` is an account. Its password hash is stored apart, in ``Credentials``. A *guest user* also has a
///   ``User`` record, but stands for an email address without an account, and cannot log in. A ``UserID`` can be
///   either; an ``AccountID`` is always an account.
/// - A *session* lasts from a login until it is ended or expires. It issues access tokens in exchange for a
///   ``RefreshToken`` or, to a browser, for a ``SessionKey``. A login may also need a ``SecondFactor``.
/// - An ``Actor`` is the authenticated caller of a service.
/// - An ``Organization`` owns events, meetings and reports. Every user also has a *personal organization*, which has
///   the user's id and no record.
/// - ``Roles`` apply to the whole site. An ``OrganizationRole`` belongs to one ``Membership``. Access depends on the
///   ``EffectiveRole``, which may be lower. An organization's *organizers* are its managers and owners.
/// - ``Quotas`` limit the emails that an account causes and the bytes that it stores.
///
/// Nodes verify access tokens without reading the store. Ending a session or changing site roles therefore also writes
/// a ``Revocation`` to the ``RevocationLog``, which every node polls.
///
/// A username belongs to one user, and an email address is confirmed for at most one. A ``SensitiveAction``, such as
/// granting a role, is written to the ``SecurityLog``, and needs a recent login.
///
/// A request is authorized when it arrives. Whatever outlives the request, such as a link or a schedule, is a ``Grant``
/// and is authorized again at each use. After a right has ended, a ``RightsSweep`` updates the records that depended on
/// it, one page for each commit. Emails about accounts are sent by jobs, whose handlers are in `DomainNotifications`.
///
/// A required second factor is a condition of a role and not of the login, so one rule covers new admins, existing
/// sessions and lost factors.
///
/// Idempotency records hold no secrets, so logins and refreshes ignore the `Idempotency-Key`. The digest of a sign-up
/// request omits the password, and its response is replayed only if the password matches the new user's.
package enum AccountsCapability: Capability {
    package static func register(in registry: inout ServiceRegistry) {
        registry.add(Organizations(registry.services))
    }

    package static func verificationRules() -> [any VerificationRule] {
        [AddressRule(), UserBlockRule(), ErasureRule(), StorageUsageRule()]
    }

    package static let requestSubjects = [
        RequestSubjectRule(.user, named: "user", record: User.self) { id, _ in .user(id) },
        RequestSubjectRule(.organization, named: "organization", record: Organization.self) { id, _ in
            .organization(id)
        },
    ]
}

extension RequestSubject.Kind {
    package static let user = RequestSubject.Kind(4)
    package static let organization = RequestSubject.Kind(5)
}
