import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Edits the picture, words and sponsors of an organization's start page.
struct StartPageEditor: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organizations/{organization}/home-page", for: .users, show: show, send: change)
                .acceptingUpload(bytesLimit: PictureConverter.bytesLimit)
        ]
    }

    private struct View: Sendable {
        let current: StartPageView
        let causes: [SelectOption]
        let publicPage: String
        let headlineLimit = StartPage.headlineLimit
        let textLimit = StartPage.textLimit
        let isSaved: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .owner, platform)
        guard let identity = visit.identity else { throw Problem.notFound() }
        let page = try await platform.services.database.snapshot().startPage(of: visit.id)
        let causes = try await causes(of: visit.id)
        let form = call.form.editing { Self.suggest(page, causes, in: &$0) }
        let view = View(
            current: try await StartPageView(page, of: identity, platform.events),
            causes: causes.map {
                SelectOption(value: "\($0.id)", text: $0.details.name, isChosen: "\($0.id)" == form.text("cause"))
            },
            publicPage: PageScope.current.site.owner?.id == visit.id ? "/" : identity.path,
            isSaved: call.query["saved"] != nil
        )
        return .page("start-page-editor", view, title: "Home page of " + visit.name, form: form)
    }

    private func causes(of organization: OrganizationID) async throws -> [Event] {
        var filter = Events.Filter()
        filter.organizations = [organization]
        return try await platform.events.openCauses(limit: 100, filter)
    }

    private static func suggest(_ page: StartPage, _ causes: [Event], in form: inout Form) {
        form.suggest(page.headline, for: "headline")
        form.suggest(page.text, for: "text")
        let cause = causes.first { $0.id == page.cause }
        form.suggest(cause?.id.description, for: "cause")
        form.describe("cause", label: "Cause", text: cause?.details.name)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        // The role is checked first, because converting a picture is expensive.
        let visit = try await OrganizationVisit(call, as: .owner, platform)
        guard visit.identity != nil else { throw Problem.notFound() }
        if let name = call.form.text("remove") {
            try await call.repeating { try await platform.profiles.removeSponsor(name, from: visit.id, visit.actor) }
        } else if call.form.text("step") == "sponsor" {
            try await addSponsor(visit, call)
        } else {
            let stored: PageCall.StoredFields = { form in
                let page = try await platform.services.database.snapshot().startPage(of: visit.id)
                Self.suggest(page, try await causes(of: visit.id), in: &form)
            }
            try await call.savingChanges(to: stored) { try await saveWelcome(visit, $0) }
        }
        return .redirect(visit.home + "/home-page?saved=1")
    }

    private func saveWelcome(_ visit: OrganizationVisit, _ call: PageCall) async throws {
        var form = call.form
        let headline = form.optional("headline", "Headline", .text(1...StartPage.headlineLimit))
        let text = form.optional("text", "Text", .text(1...StartPage.textLimit))
        // The list offers only open causes, so it may lack the stored one.
        let stored = try await platform.services.database.snapshot().startPage(of: visit.id).cause
        let isOwn =
            if let stored { try await platform.events.event(stored).record.organizationID == visit.id } else { false }
        let cause = isOwn && !form.isChanged("cause") ? stored : form.text("cause").flatMap { EventID($0) }
        var picture: NewEventPicture?
        if let upload = call.uploads.first(where: { !$0.content.isEmpty }), form.faults.isEmpty {
            picture = try await StoryPages.convert(upload, &form)
        }
        try form.finish()
        let profiles = platform.profiles
        try await call.repeating {
            try await profiles.setStartPage(headline: headline, text: text, cause: cause, of: visit.id, visit.actor)
        }
        guard picture != nil || form.isTicked("removePicture") else { return }
        try await call.repeating { try await profiles.setStartPicture(picture, of: visit.id, visit.actor) }
    }

    private func addSponsor(_ visit: OrganizationVisit, _ call: PageCall) async throws {
        let name = try call.read { $0.required("sponsor", "Sponsor’s name", .text(1...100)) }
        guard let png = try await call.convertedLogo() else {
            var form = call.form
            form.refuse("logo", "Logo", "Please choose a JPEG, PNG or WebP file.")
            throw FormRejection(form: form)
        }
        try await call.repeating {
            try await platform.profiles.addSponsor(
                name,
                png: png,
                digest: PictureConverter.digest(png),
                to: visit.id,
                visit.actor
            )
        }
    }
}
