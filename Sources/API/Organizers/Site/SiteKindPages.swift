import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The console page that makes the site one charity's (`site.organization`) or a platform (`site.operator`).
struct SiteKindPages: PlatformPageGroup {
    private static let path = "/console/site"

    private let platform: Platform
    private let firstRun: FirstRun

    init?(_ services: PageServices, _ platform: Platform) {
        guard let firstRun = services.api.firstRun else { return nil }
        self.platform = platform
        self.firstRun = firstRun
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .admins,
                performing: [.put("/v1/config/{name}"), .delete("/v1/config/{name}")],
                show: show,
                send: change
            ),
            PageRoute(sendingTo: Self.path + "/first-run", performing: [.post("/v1/site/setup-link")]) { call in
                .redirect(try await firstRun.makeLink(call.actor()).path)
            },
        ]
    }

    private struct View: Sendable {
        let ownerName: String?
        let profile: String?
        let isCharity: Bool
        let isSaved: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let site = try await platform.services.database.snapshot().site()
        let form = try await call.editing(suggestStored)
        let view = View(
            ownerName: site.owner?.name,
            profile: site.owner.map { "/organizations/\($0.id)/profile" },
            isCharity: site.isCharity,
            isSaved: call.query["saved"] != nil
        )
        return .page("console-site", view, title: "Site owner", form: form)
    }

    @Sendable private func suggestStored(in form: inout Form) async throws {
        let site = try await platform.services.database.snapshot().site()
        form.suggest(site.isCharity ? "charity" : "platform", for: "kind")
        form.suggest(site.owner?.path, for: "organization")
        form.couple(["kind", "organization"])
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges(to: suggestStored, save)
    }

    private func save(_ call: PageCall) async throws -> PageReply {
        let kind = call.form.text("kind")
        let typed = call.form.text("organization")
        let owner = try await platform.profiles.find(String(typed?.split(separator: "/").last ?? ""))?.id
        try call.read { form in
            if kind != "charity", kind != "platform" { form.refuse("kind", "Kind of site", "Please choose one.") }
            if owner == nil, typed != nil || kind == "charity" {
                form.refuse("organization", "Organization", "Please enter the address of an organization’s page.")
            }
        }
        // The setting that can be refused comes first.
        try await set(.siteOrganization, to: kind == "charity" ? owner : nil, call)
        if kind == "platform" { try await set(.siteOperator, to: owner, call) }
        return .redirect(Self.path + "?saved")
    }

    private func set(_ setting: Setting<String>, to owner: OrganizationID?, _ call: PageCall) async throws {
        let store = platform.configuration
        let value = owner.map { SettingValue.text($0.description) }
        try await call.repeating {
            let current = try await store.status(of: setting.name)
            guard current.value != value ?? setting.encodedDefault else { return }
            _ = try await store.set(
                setting.name,
                to: value,
                ifTag: current.tag,
                by: ConfigurationAuthor(call.optionalUser)
            )
        }
    }
}
