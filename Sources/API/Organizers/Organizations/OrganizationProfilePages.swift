import APIAccounts
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Creates an organization, and lets its owners and the site's admins edit its profile.
struct OrganizationProfilePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    private var organizations: Organizations { Organizations(platform.services) }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organizations/new",
                for: .users,
                performing: [
                    .createOrganization, .put("/v1/organizations/{id}/profile"), .put("/v1/organizations/{id}/logo"),
                    .put("/v1/organizations/{id}/bank-account"),
                ],
                show: showNew,
                send: create
            )
            .acceptingUpload(bytesLimit: PictureConverter.bytesLimit),
            PageRoute(
                "/organizations/{organization}/profile",
                for: .users,
                performing: [
                    .patch("/v1/organizations/{id}"), .put("/v1/organizations/{id}/profile"),
                    .put("/v1/organizations/{id}/logo"), .delete("/v1/organizations/{id}/logo"),
                    .put("/v1/organizations/{id}/bank-account"),
                ],
                show: show,
                send: save
            )
            .acceptingUpload(bytesLimit: PictureConverter.bytesLimit),
        ]
    }

    private struct View: Sendable {
        let months: [OrganizationForm.Month]
        let countries: [SelectOption]
        let site: String
        let logo: String?
        let isNew: Bool
        let isSaved: Bool
    }

    // MARK: Creating

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        var form = call.form
        form.suggest("1", for: "taxYearDay")
        form.suggest(OrganizationForm.defaultColor, for: "color")
        let months = OrganizationForm.months(form)
        let view = View(
            months: months,
            countries: SelectOption.countries(chosen: form.text("country")),
            site: platform.site,
            logo: nil,
            isNew: true,
            isSaved: false
        )
        return .page("organization-new", view, title: "Set up an organization", form: form)
    }

    /// The form has no slug, so nothing that the user typed can fail once the organization exists.
    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let input = try call.read(OrganizationForm.read)
        let actor = try call.actor()
        if input.bankAccount != nil {
            var form = call.form
            form.refuse("bankAccount", "Bank account", "Please leave this empty, and add it to the profile afterwards.")
            throw FormRejection(form: form)
        }
        let logo = try await call.convertedLogo()
        let key = try call.key(for: .createOrganization, choosing: .string(input.name))
        let answer = try await call.runIdempotent {
            try await organizations.create(name: input.name, actor, once: key, answer: OrganizationSchemas.created)
        }
        let id = try answer.made(OrganizationID.self)
        try await store(input, logo, of: id, call)
        return .redirect("/organizations/\(id)")
    }

    // MARK: Editing

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .owner, platform)
        let details = try await platform.profiles.details(of: visit.id)
        let account = try await platform.profiles.bankAccount(of: visit.id, visit.actor)
        let form = call.form.editing { OrganizationForm.suggest(details, account, in: &$0) }
        let view = View(
            months: OrganizationForm.months(form),
            countries: SelectOption.countries(chosen: form.text("country")),
            site: platform.site,
            logo: OrganizerByline(details.identity).logo,
            isNew: false,
            isSaved: call.query["saved"] != nil
        )
        return .page("organization-profile", view, title: "Profile of " + visit.name, form: form)
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .owner, platform)
        guard visit.identity != nil else { throw Problem.notFound() }
        let stored: PageCall.StoredFields = { [profiles = platform.profiles] form in
            let account = try await profiles.bankAccount(of: visit.id, visit.actor)
            OrganizationForm.suggest(try await profiles.details(of: visit.id), account, in: &form)
        }
        try await call.savingChanges(to: stored) { call in
            try await store(call.read(OrganizationForm.read), call.convertedLogo(), of: visit.id, call)
        }
        await platform.reloadSiteIdentity()
        return .redirect(visit.home + "/profile?saved=1")
    }

    /// Saves the profile, the name, the logo and the bank account, each only if it has changed. The bank account comes
    /// last, because the form may be sent again after a new login, and then lacks its logo file.
    private func store(
        _ input: OrganizationForm,
        _ logo: [UInt8]?,
        of id: OrganizationID,
        _ call: PageCall
    ) async throws {
        let profiles = platform.profiles
        let actor = try call.actor()
        do {
            try await call.repeating { _ = try await profiles.save(input.draft, of: id, actor) }
        } catch let error as DomainError where error.kind == .invalid {
            var form = call.form
            OrganizationForm.refuse(error, in: &form)
            throw FormRejection(form: form)
        }
        try await call.repeating {
            let stored = try await organizations.organization(id, actor)
            guard call.form.isChanged("name"), stored.record.name != input.name else { return }
            _ = try await organizations.rename(id, to: input.name, ifVersion: stored.version, actor)
        }
        if logo != nil || call.form.isTicked("removeLogo") {
            try await call.repeating { try await profiles.setLogo(logo, of: id, actor) }
        }
        guard call.form.isChanged("bankAccount") else { return }
        do {
            try await call.repeating { try await profiles.setBankAccount(input.bankAccount, of: id, actor) }
        } catch let error as DomainError where error.matches(.secondFactorNeeded) || error.matches(.waitingPeriod) {
            throw DomainError(
                error.kind,
                error.code,
                "The profile is saved, except for the bank account. " + error.detail
            )
        }
    }
}
