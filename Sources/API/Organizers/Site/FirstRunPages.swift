import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The page that sets up a charity's site and its first cause. `galactl setup` prints the link to it.
struct FirstRunPages: PlatformPageGroup {
    private let platform: Platform
    private let firstRun: FirstRun

    init?(_ services: PageServices, _ platform: Platform) {
        guard let firstRun = services.api.firstRun else { return nil }
        self.platform = platform
        self.firstRun = firstRun
    }

    var routes: [PageRoute] {
        [
            PageRoute("/setup", for: .users, show: show, send: finish)
                .acceptingUpload(bytesLimit: PictureConverter.bytesLimit).inEnglish
        ]
    }

    private struct View: Sendable {
        let code: String
        let countries: [SelectOption]
    }

    private func token(_ call: PageCall) -> String { call.form.text("code") ?? call.query["token"] ?? "" }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        do {
            if let cause = try await firstRun.outcome(of: token(call), for: call.user()) {
                return .redirect(cause.pagePath)
            }
        } catch let error as DomainError where error == .setupLinkInvalid {
            return .page("setup-link-invalid", title: "This set-up link does not work", status: .forbidden)
        }
        var form = call.form
        form.suggest(Country.of(call.request)?.code, for: "country")
        form.suggest(OrganizationForm.defaultColor, for: "color")
        let view = View(code: token(call), countries: SelectOption.countries(chosen: form.text("country")))
        return .page("first-run", view, title: "Set up your charity’s site", form: form)
    }

    @Sendable private func finish(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        // The link is checked first, because converting the logo is expensive.
        _ = try await firstRun.outcome(of: token(call), for: actor.user)
        guard let draft = try call.read(read) else { throw Problem.internalError }
        let logo = try await call.convertedLogo()
        let cause = try await RetryPolicy().run { try await firstRun.finish(draft, token: token(call), actor) }
        if let logo {
            try await call.repeating { try await platform.profiles.setLogo(logo, of: cause.organizationID, actor) }
        }
        await platform.reloadSiteIdentity()
        return .redirect(cause.pagePath)
    }

    /// Returns nil only after it has refused a field.
    private func read(_ form: inout Form) -> FirstRun.Draft? {
        let charity = OrganizationForm.read(&form)
        var cause = EventDetails(name: form.required("cause", "Cause name", .text(1...200)))
        cause.description = form.optional("description", "Description", .text(1...5_000, lines: true))
        var profile = charity.draft
        let country = Country.named(profile.country)
        profile.taxYearStart = country?.taxYearStart ?? .january
        if form.faults.contains(where: { $0.name == "currency" }) { return nil }
        guard let currency = profile.currency ?? country?.currency else {
            form.refuse("currency", "Currency", "Please enter a currency, or choose your country.")
            return nil
        }
        if platform.payments.fault(in: Money(1, currency), onHostedPage: true)?.code == "unsupported-currency" {
            form.refuse("currency", "Currency", "This site cannot take card payments in \(currency.code).")
        }
        cause.goal = form.amount("goal", "Goal", in: currency)
        return FirstRun.Draft(name: charity.name, profile: profile, currency: currency, cause: cause)
    }
}
