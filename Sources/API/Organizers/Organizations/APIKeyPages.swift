import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

extension APIKeysCapability: PageProvider {
    static let menuEntries = [MenuEntry("API keys", APIKeyPages.path, in: .team, rank: 20).admittingAdmins]
}

/// An organization's API keys. Signing out ends none of them. A user's keys end when their account is recovered.
struct APIKeyPages: OrganizerPageGroup {
    static let path = "/organizations/{organization}/api-keys"

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .users, performing: [.post("/v1/api-keys")], show: show, send: create),
            PageRoute(sendingTo: Self.path + "/{key}/revoke", performing: [.delete("/v1/api-keys/{id}")]) {
                try await revoke($0)
            },
        ]
    }

    private struct Row: Sendable {
        let id: String
        let name: String
        let rights: String
        let creator: String
        let status: String
        let lastUse: String
    }

    private struct Choice: Sendable {
        let name: String
        let label: String
        let isTicked: Bool
    }

    private struct View: Sendable {
        let rows: [Row]
        let choices: [Choice]
    }

    private struct Secret: Sendable {
        let name: String
        let secret: String
        let example: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let keys = try await keys(of: visit)
        let creators = try await lookup.names(keys.map { .acting($0.creator) })
        let clock = EventTimeFormatter(zone: visit.identity?.profile.timeZone, now: platform.services.now)
        var rows: [Row] = []
        for key in keys {
            rows.append(
                Row(
                    id: key.id.description,
                    name: key.name,
                    rights: key.scopes.map(Self.label).joined(separator: ". "),
                    creator: creators[key.creator] ?? "a former member",
                    status: try await status(of: key, clock),
                    lastUse: key.lastUsedAt.map { "Last used around \(clock.text($0))." } ?? "No use is recorded."
                )
            )
        }
        let choices = APIKeyScope.ofOrganizations.map {
            Choice(name: $0.rawValue, label: Self.label($0), isTicked: call.form.isTicked($0.rawValue))
        }
        let view = View(rows: rows, choices: choices)
        return PageReply.page("organization-api-keys", view, title: "API keys: " + visit.name, form: call.form).uncached
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let names = try await keys(of: visit).map(\.name)
        let now = try await platform.services.database.snapshot().timestamp.instant
        let draft = try call.read { form in
            let name = form.required("name", "Name", .text(1...APIKey.nameLength))
            // This also keeps a reload of the page with the secret from creating a second key.
            if names.contains(name) {
                form.refuse("name", "Name", "Another key has this name. Revoke it, or choose another name.")
            }
            let scopes = APIKeyScope.ofOrganizations.filter { form.isTicked($0.rawValue) }
            if scopes.isEmpty { form.refuse("scopes", "Rights", "Choose at least one.") }
            let days = form.number("days", "Days until it expires", 1...3_650)
            return APIKey.Draft(
                name: name,
                scopes: scopes,
                expiresAt: days.map { now.advanced(by: .days($0)) }
            )
        }
        let issued = try await platform.apiKeys.create(draft, of: .organization(visit.id), visit.actor)
        let gifts = "\(call.site(or: platform.site))/v1/organizations/\(visit.id)/gifts"
        let view = Secret(
            name: draft.name,
            secret: issued.secret,
            example: draft.scopes.contains(.readGifts) ? gifts : nil
        )
        return PageReply.page("organization-api-key", view, title: "New API key: " + visit.name).uncached
    }

    private func revoke(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let id: APIKeyID = try call.id("key")
        try await call.repeating {
            // Each request reads an organization's key, so no node has to be notified.
            if try await keys(of: visit).contains(where: { $0.id == id }) {
                _ = try await platform.apiKeys.revoke(id, visit.actor)
            }
        }
        return .redirect(visit.home + "/api-keys")
    }

    private func keys(of visit: OrganizationVisit) async throws -> [APIKey] {
        try await ListCursor { try await platform.apiKeys.list(of: .organization(visit.id), $0, visit.actor) }.collect()
    }

    private func status(of key: APIKey, _ clock: EventTimeFormatter) async throws -> String {
        if let expiry = key.expiresAt, expiry <= platform.services.now { return "Expired on \(clock.text(expiry))." }
        guard try await platform.apiKeys.standing(of: key.id) == .valid else {
            return "It does not work, because its creator was removed, blocked or signed out, or reset their password."
        }
        return key.expiresAt.map { "Valid until \(clock.text($0))." } ?? "It does not expire."
    }

    private static func label(_ scope: APIKeyScope) -> String {
        switch scope {
        case .readGifts: "Read gifts and donors"
        case .readTickets: "Read tickets and guest lists"
        case .recordGifts: "Record offline gifts"
        case .checkIn: "Check guests in"
        case .read, .write, .metrics, .backup, .cluster: scope.rawValue
        }
    }
}
