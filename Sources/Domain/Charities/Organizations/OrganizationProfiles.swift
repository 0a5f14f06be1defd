package import DomainAccounts
package import DomainCore
import DomainDonors
import DomainEvents
import DomainNotifications
import KVStore

/// The profile, logo and bank account of organizations. Only owners and admins change them, and a personal organization
/// has none. A user without the required role gets `forbidden`, whether or not they are a member.
package struct OrganizationProfiles: Sendable {
    let services: Services
    let quotas: Quotas

    /// A profile with its long texts. All of it is public.
    package struct Details: Sendable {
        package let identity: OrganizationIdentity
        package let texts: OrganizationTexts
    }

    /// The number of former slugs that stay reserved. Older slugs are released, so that one organization cannot collect
    /// names.
    private static let formerSlugLimit = 5

    init(_ services: Services, quotas: Quotas) {
        self.services = services
        self.quotas = quotas
    }

    // MARK: Profile

    /// - Throws: `not-found`.
    package func details(of id: OrganizationID) async throws -> Details {
        let snapshot = try await services.database.snapshot()
        guard let identity = try await snapshot.identity(of: id) else { throw DomainError.notFound }
        let texts = try await snapshot.record(OrganizationTexts.self, at: OrganizationTexts.key(id))?.record
        return Details(identity: identity, texts: texts ?? OrganizationTexts())
    }

    /// Throws `not-found` if the organization is hidden, or all of its managers and owners are blocked. Its members and
    /// admins still see it.
    ///
    /// - Parameter actor: Nil for a visitor who has not signed in.
    package func requireVisible(_ id: OrganizationID, to actor: Actor?) async throws {
        let snapshot = try await services.database.snapshot()
        guard try await snapshot.isSuspended(id), actor?.isAdmin != true else { return }
        guard let actor, try await snapshot.effectiveRole(of: actor.user, in: id) != nil else {
            throw DomainError.notFound
        }
    }

    /// Returns the organization with this id, slug or former slug, or nil if there is none.
    package func find(_ name: String) async throws -> OrganizationIdentity? {
        let snapshot = try await services.database.snapshot()
        if let id = OrganizationID(name) { return try await snapshot.identity(of: id) }
        guard let slug = OrganizationSlug.text(name),
            let found = try await snapshot.record(OrganizationSlug.self, at: OrganizationSlug.key(slug))
        else { return nil }
        return try await snapshot.identity(of: found.record.organization)
    }

    /// Replaces the profile. Saving it unchanged has no effect.
    ///
    /// - Throws: `invalid`, `not-found`, `forbidden`, or a store error.
    package func save(_ draft: OrganizationProfileDraft, of id: OrganizationID, _ actor: Actor) async throws -> Details
    {
        let draft = try draft.validated()
        return try await services.database.transact { try await save(validated: draft, of: id, actor, in: $0) }.value
    }

    func save(
        validated draft: OrganizationProfileDraft,
        of id: OrganizationID,
        _ actor: Actor,
        in txn: Transaction
    ) async throws -> Details {
        try await services.requireOwner(of: id, actor, txn)
        let name = try await txn.organization(id)?.name ?? ""
        let old = try await txn.profile(of: id)
        let oldTexts = try await txn.record(OrganizationTexts.self, at: OrganizationTexts.key(id))?.record
        var profile = old ?? OrganizationProfile()
        var texts = oldTexts ?? OrganizationTexts()
        profile.legalName = draft.legalName
        profile.address = draft.address
        profile.registrationNumber = draft.registrationNumber
        profile.contactEmail = draft.contactEmail
        profile.timeZone = draft.timeZone
        profile.taxYearStart = draft.taxYearStart
        profile.hasPrivacyNotice = draft.privacyNotice != nil
        profile.hasTerms = draft.terms != nil
        texts.privacyNotice = draft.privacyNotice
        texts.terms = draft.terms
        profile.hasRefundPolicy = draft.refundPolicy != nil
        texts.refundPolicy = draft.refundPolicy
        profile.color = draft.color
        profile.country = draft.country
        profile.currency = draft.currency
        profile.language = draft.language?.rawValue
        if let slug = draft.slug {
            guard try await take(slug, for: id, &profile, txn) else { throw DomainError.slugOfOtherOrganization }
        } else if profile.slug == nil, let stem = OrganizationSlug.text(String(name.prefix(50))) {
            for slug in [stem] + (2...9).map({ "\(stem)-\($0)" }) where slug.count <= OrganizationSlug.maxLength {
                if try await take(slug, for: id, &profile, txn) { break }
            }
        }
        if profile != old || texts != oldTexts {
            store(profile, of: id, txn)
            txn.put(texts, at: OrganizationTexts.key(id))
            try await services.recordActivity(.profileChanged, by: actor.user, for: id, in: txn)
        }
        return Details(identity: OrganizationIdentity(id: id, name: name, profile: profile), texts: texts)
    }

    /// Reserves a slug for the organization, and sets it in the profile. Returns false if another organization has the
    /// slug.
    private func take(
        _ slug: String,
        for id: OrganizationID,
        _ profile: inout OrganizationProfile,
        _ txn: Transaction
    ) async throws -> Bool {
        if slug == profile.slug { return true }
        let holder = try await txn.record(OrganizationSlug.self, at: OrganizationSlug.key(slug))?.record.organization
        guard holder == nil || holder == id else { return false }
        txn.put(OrganizationSlug(id), at: OrganizationSlug.key(slug))
        profile.formerSlugs = profile.formerSlugs.filter { $0 != slug } + [profile.slug].compactMap(\.self)
        profile.slug = slug
        if profile.formerSlugs.count > Self.formerSlugLimit {
            txn.delete(OrganizationSlug.key(profile.formerSlugs.removeFirst()))
        }
        return true
    }

    /// Stores a profile, and subscribes the organization to the digests of its income (``OrganizerDigest``).
    private func store(_ profile: OrganizationProfile, of id: OrganizationID, _ txn: Transaction) {
        txn.put(profile, at: OrganizationProfile.key(id))
        txn.put(OrganizerNews.Subscription(), at: OrganizerNews.Subscription.key(id))
    }

    // MARK: Logo

    /// Throws unless the caller may change the organization. Converting a picture is expensive, so check this first.
    package func requireOwner(of id: OrganizationID, _ actor: Actor) async throws {
        if id == .personal(actor.user) { throw DomainError.notFound }
        try await services.require(.owner, in: id, actor, services.database.snapshot())
    }

    /// Returns the logo as a PNG file. Logos are public, but the caller must check ``requireVisible(_:to:)``.
    ///
    /// - Parameter version: The version of a former logo. An unknown version returns the current logo.
    /// - Throws: `not-found`.
    package func logo(of id: OrganizationID, version: UInt64? = nil) async throws -> [UInt8] {
        let snapshot = try await services.database.snapshot()
        if let version, let png = try await snapshot.logo(LogoVersion(version, of: id)) { return png }
        let found = try await snapshot.record(OrganizationLogo.self, at: OrganizationLogo.key(id))
        guard let found else { throw DomainError.notFound }
        return found.record.png
    }

    /// Replaces or removes the logo.
    ///
    /// - Parameter png: A picture that the platform has encoded itself, because it is served as it is.
    package func setLogo(_ png: [UInt8]?, of id: OrganizationID, _ actor: Actor) async throws {
        _ = try await services.database.transact { txn in
            if png == nil { txn.allowDiskReserve() }
            try await services.requireOwner(of: id, actor, txn)
            guard try await txn.record(OrganizationLogo.self, at: OrganizationLogo.key(id))?.record.png != png else {
                return
            }
            let found = try await txn.record(OrganizationProfile.self, at: OrganizationProfile.key(id))
            var profile = found?.record ?? OrganizationProfile()
            if let old = profile.logo {
                // Issued documents keep the old logo. From now on, it counts against this user's quota.
                try await OrganizationLogo.retire(LogoVersion(old, of: id), by: actor.user, quotas, in: txn)
            }
            if let png {
                try await quotas.charge(png.count, at: OrganizationLogo.key(id), to: actor.user, in: txn)
                profile.logo = try await txn.startTimestamp().rawValue
                txn.put(OrganizationLogo(png: png), at: OrganizationLogo.key(id))
            } else {
                profile.logo = nil
                txn.delete(OrganizationLogo.key(id))
                try await txn.releaseStorage(at: OrganizationLogo.key(id))
            }
            store(profile, of: id, txn)
            try await services.recordActivity(.logoChanged, by: actor.user, for: id, in: txn)
        }
    }

    // MARK: Bank account

    /// Returns the saved account, if there is one. Requires a manager.
    package func bankAccount(of id: OrganizationID, _ actor: Actor) async throws -> SavedBankAccount? {
        let snapshot = try await services.database.snapshot()
        try await services.require(.manager, in: id, actor, snapshot)
        return try await snapshot.record(SavedBankAccount.self, at: SavedBankAccount.key(id))?.record
    }

    /// Saves or removes the bank account. All owners are notified of both, because payout requests default to the
    /// account. `recordSensitive` sends the notice of a removal. It also requires a recent login, and a second factor
    /// and an owner's role that are a day old.
    package func setBankAccount(_ account: String?, of id: OrganizationID, _ actor: Actor) async throws {
        var faults = ValidationErrorCollector()
        if let account { faults.check("/bankAccount", account, characters: 1...100) }
        try faults.finish()
        _ = try await services.database.transact { txn in
            try await services.requireOwner(of: id, actor, txn)
            let key = SavedBankAccount.key(id)
            guard try await txn.record(SavedBankAccount.self, at: key)?.record.account != account else { return }
            let action: SensitiveAction = account == nil ? .bankAccountRemoved : .bankAccountChanged
            try await services.recordSensitive(action, by: actor.user, for: id, in: txn)
            guard let account else { return txn.delete(key) }
            txn.put(SavedBankAccount(account, savedAt: try await txn.now()), at: key)
            let name = try await txn.organization(id)?.name ?? ""
            let ending = String(account.filter { !$0.isWhitespace }.suffix(4))
            try await txn.notifyOwners(
                of: id,
                Notices.bankAccountChanged,
                about: NoticeSubject("organization", id.rawValue),
                facts: [NoticeArgument("organization", .text(name)), NoticeArgument("account", .text(ending))],
                at: services.now
            )
        }
    }
}

extension ActivityAction {
    fileprivate static let profileChanged = ActivityAction("profile-changed", "changed the profile")
    fileprivate static let logoChanged = ActivityAction("logo-changed", "changed the logo")
}

extension DomainError {
    package static let slugOfOtherOrganization = DomainError.invalid(
        "/slug",
        "taken",
        "must not be in use by another organization"
    )
}
