import APIPageFramework
import APIRequestHandling
import APISiteServices
import Hummingbird
import KVStore

/// An organization's webhooks and their deliveries.
struct WebhookPages: SimplePageGroup {
    let platform: Platform
    private var webhooks: Webhooks { platform.notifications.webhooks }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organizations/{organization}/webhooks",
                for: .users,
                performing: [.post("/v1/organizations/{id}/webhooks")],
                show: showAll,
                send: add
            ),
            PageRoute(
                "/organizations/{organization}/webhooks/{webhook}",
                for: .users,
                performing: [
                    .patch("/v1/webhooks/{webhook}"), .delete("/v1/webhooks/{webhook}"),
                    .post("/v1/webhooks/{webhook}/secret"), .post("/v1/webhooks/{webhook}/test"),
                    .post("/v1/webhooks/{webhook}/deliveries/{delivery}/redeliver"),
                ],
                show: showOne,
                send: change
            ),
            PageRoute("/webhooks/{webhook}", for: .users, show: open),
        ]
    }

    private struct Row: Sendable {
        let link: String
        let url: String
        let added: String
        let isActive: Bool
        /// Whether the webhook was disabled because the user who last set its URL or enabled it ceased to be a manager
        /// or an owner. It stays so until somebody enables it.
        let isPaused: Bool
        /// Whether that user's account was recovered since.
        let hasEnded: Bool

        init(_ webhook: Webhook) {
            link = webhook.pagePath
            url = webhook.url
            added = webhook.createdAt.consoleText
            isActive = webhook.effectiveStatus == .active
            isPaused = webhook.pausedAt != nil
            hasEnded = webhook.endedAt != nil
        }
    }

    // MARK: Fields

    private struct TypeChoice: Sendable {
        let name: String
        let isTicked: Bool

        /// Shows all types as ticked if none is, because that means the same.
        static func all(in form: Form) -> [TypeChoice] {
            let ticked = WebhookPages.tickedTypes(in: form) ?? WebhookEvent.allCases
            return WebhookEvent.allCases.map { TypeChoice(name: $0.name, isTicked: ticked.contains($0)) }
        }
    }

    /// Returns the ticked event types, or nil if none or all are ticked.
    private static func tickedTypes(in form: Form) -> [WebhookEvent]? {
        let types = WebhookEvent.allCases.filter { form.isTicked($0.name) }
        return types.isEmpty || types == WebhookEvent.allCases ? nil : types
    }

    private static func read(_ form: inout Form) -> (url: String, types: [WebhookEvent]?) {
        (form.required("url", "URL", .text(1...2_000)), tickedTypes(in: form))
    }

    private static func suggest(_ webhook: Webhook, in form: inout Form) {
        form.suggest(webhook.url, for: "url")
        form.describe("url", label: "URL")
        for type in webhook.events ?? WebhookEvent.allCases { form.suggest("on", for: type.name) }
    }

    // MARK: Listing and adding

    private struct All: Sendable {
        let webhooks: [Row]
        let types: [TypeChoice]
    }

    private func all(_ call: PageCall) async throws -> [Webhook] {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        return try await ListCursor { try await webhooks.list(of: visit.id, by: visit.actor.user, $0) }.collect()
            .map(\.record)
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let view = All(webhooks: try await all(call).map(Row.init), types: TypeChoice.all(in: call.form))
        return .page("webhooks", view, title: "Webhooks")
    }

    @Sendable private func add(_ call: PageCall) async throws -> PageReply {
        let known = try await all(call)
        let (url, types) = try call.read(Self.read)
        // The reply shows the secret and is not a redirect, so a reload submits the form again.
        guard !known.contains(where: { $0.url == url }) else {
            let detail = "A webhook already has this URL. Open it to change it or to get a new secret."
            throw call.form.rejecting("url", "URL", detail, status: 409)
        }
        return secret(
            of: try await webhooks.make(url: url, events: types, for: call.id("organization"), by: call.user())
        )
    }

    private struct Secret: Sendable {
        let webhook: Row
        let secret: String
    }

    private func secret(of stored: Stored<Webhook>) -> PageReply {
        let view = Secret(webhook: Row(stored.record), secret: stored.record.secret)
        return PageReply.page("webhook-secret", view, title: "Signing secret").uncached
    }

    // MARK: One webhook

    private struct One: Sendable {
        let webhook: Row
        let version: String
        let wasSaved: Bool
        let types: [TypeChoice]
        let deliveries: [DeliveryRow]
        let more: String?
    }

    private func find(_ call: PageCall) async throws -> Stored<Webhook> {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let stored = try await webhooks.webhook(call.id("webhook"), by: visit.actor.user)
        guard stored.record.organization == visit.id else { throw Problem.notFound() }
        return stored
    }

    /// Notifications link here, because their subject does not name the webhook's organization.
    @Sendable private func open(_ call: PageCall) async throws -> PageReply {
        .redirect(try await webhooks.webhook(call.id("webhook"), by: call.user()).record.pagePath)
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let stored = try await find(call)
        let form = call.form.editing(version: stored.version) { Self.suggest(stored.record, in: &$0) }
        let page = try await webhooks.deliveries(to: stored.record.id, nil, by: call.user(), call.page(limit: 20))
        let view = One(
            webhook: Row(stored.record),
            version: "\(stored.version.rawValue)",
            wasSaved: call.query["saved"] != nil,
            types: TypeChoice.all(in: form),
            deliveries: page.items.map(DeliveryRow.init),
            more: call.next(page)
        )
        return .page("webhook", view, title: "Webhook", form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let stored = try await find(call)
        let user = try call.user()
        let id = stored.record.id
        switch call.form.text("step") {
        case "test": _ = try await webhooks.test(id, by: user)
        case "resend": try await DeliveryRow.resend(call) { try await webhooks.redeliver($0, to: id, by: user) }
        case "save": return try await call.savingChanges { try await save(call) }
        default: return try await edit(stored, call)
        }
        return .redirect(stored.record.pagePath + "#deliveries")
    }

    private func save(_ call: PageCall) async throws -> PageReply {
        let stored = try await find(call)
        let (url, types) = try call.merging { Self.suggest(stored.record, in: &$0) }.read(Self.read)
        var change = Webhooks.Change()
        change.url = url
        change.events = .some(types)
        _ = try await webhooks.change(stored.record.id, change, ifVersion: stored.version, by: call.user())
        return .redirect(stored.record.pagePath + "?saved=1")
    }

    private func edit(_ stored: Stored<Webhook>, _ call: PageCall) async throws -> PageReply {
        // The version check also keeps a reload from replacing the secret twice, which would end the overlap with the
        // secret in use.
        guard call.form.text("version") == "\(stored.version.rawValue)" else { throw DomainError.stale }
        let webhook = stored.record
        let user = try call.user()
        var change = Webhooks.Change()
        switch call.form.text("step") {
        case "enable": change.status = .active
        case "disable": change.status = .disabled
        case "secret": return secret(of: try await webhooks.replaceKey(of: webhook.id, by: user))
        case "delete":
            try await webhooks.remove(webhook.id, ifVersion: stored.version, by: user)
            return .redirect("/organizations/\(webhook.organization)/webhooks")
        default: throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        _ = try await webhooks.change(webhook.id, change, ifVersion: stored.version, by: user)
        return .redirect(webhook.pagePath + "?saved=1")
    }
}

extension Webhook {
    fileprivate var pagePath: String { "/organizations/\(organization)/webhooks/\(id)" }
}
