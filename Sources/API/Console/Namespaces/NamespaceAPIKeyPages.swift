internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import APIStore
internal import KVService
internal import KVStore

/// A namespace's API keys.
struct NamespaceAPIKeyPages: PageGroup {
    private static let section = "/api-keys"
    private static let scopes: [String: [APIKeyScope]] = ["both": [.read, .write], "read": [.read], "write": [.write]]

    private let platform: Platform
    private let keys: NamespaceAPIKeys

    init?(_ services: PageServices) {
        guard let platform = services.platform, let keys = NamespaceAPIKeys(services.api.core) else { return nil }
        self.platform = platform
        self.keys = keys
    }

    var routes: [PageRoute] {
        let path = NamespacePages.pattern + Self.section
        return [
            PageRoute(path, for: .admins, show: show, send: create),
            PageRoute(sendingTo: path + "/{key}/revoke", for: .admins, revoke),
        ]
    }

    private struct Row: Sendable {
        let id: String
        let name: String
        let scopes: String
        let prefix: String?
        let createdAt: String
        let expiry: String

        init(_ key: APIKey, now: Instant) {
            id = key.id.description
            name = key.name
            scopes = key.scopes.map(\.rawValue).joined(separator: " and ")
            prefix = key.prefix.isEmpty ? nil : ByteText.escaped(Array(key.prefix.utf8))
            createdAt = key.createdAt.consoleText
            expiry = key.expiresAt.map { "\($0 > now ? "Expires" : "Expired") \($0.consoleText)" } ?? "Does not expire"
        }
    }

    private struct View: Sendable {
        let namespace: String
        let rows: [Row]
        let fields: [LabelledField]
    }

    private struct Secret: Sendable {
        let namespace: String
        let name: String
        let secret: String
        let origin: String
    }

    private func open(_ call: PageCall) async throws -> (namespace: String, path: String, keys: [APIKey]) {
        let namespace = try await platform.namespaces.namespace(call.part("namespace"))
        let page = try await keys.list(in: namespace.name, PageRequest(limit: APIKeys.limit), call.actor())
        return (namespace.name, NamespacePages.enter(namespace, section: Self.section), page.items)
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let (namespace, _, found) = try await open(call)
        let form = call.form
        let fields = [
            LabelledField("name", "Name", hint: "The program that will use it.", in: form),
            LabelledField("prefix", "Prefix", hint: "Optional. It limits keys, locks and leases.", in: form),
            LabelledField("days", "Days until it expires", hint: "Optional.", mode: "numeric", in: form),
        ]
        let view = View(namespace: namespace, rows: found.map { Row($0, now: platform.services.now) }, fields: fields)
        return PageReply.page("console-namespace-api-keys", view, title: "API keys of \(namespace)").uncached
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let (namespace, _, others) = try await open(call)
        let now = try await platform.services.database.snapshot().timestamp.instant
        let draft = try call.read { form in
            let name = form.required("name", "Name", .text(1...APIKey.nameLength))
            // This also keeps a reload of the page with the secret from creating a second key.
            if others.contains(where: { $0.name == name }) {
                form.refuse("name", "Name", "Another key has this name. Revoke it, or choose another name.")
            }
            let scopes = Self.scopes[form.text("access") ?? ""]
            if scopes == nil { form.refuse("access", "Access", "Choose one.") }
            let days = form.number("days", "Days until it expires", 1...3_650)
            return APIKey.Draft(
                name: name,
                scopes: scopes ?? [],
                prefix: form.text("prefix") ?? "",
                expiresAt: days.map { now.advanced(by: .seconds($0 * 86_400)) }
            )
        }
        let secret = try await keys.create(draft, in: namespace, call.actor()).secret
        let view = Secret(namespace: namespace, name: draft.name, secret: secret, origin: call.site(or: platform.site))
        return PageReply.page("console-namespace-api-key", view, title: "New API key of \(namespace)").uncached
    }

    @Sendable private func revoke(_ call: PageCall) async throws -> PageReply {
        let (_, path, found) = try await open(call)
        let id: APIKeyID = try call.id("key")
        if found.contains(where: { $0.id == id }) { try await keys.revoke(id, call.actor()) }
        return .redirect(path)
    }
}
