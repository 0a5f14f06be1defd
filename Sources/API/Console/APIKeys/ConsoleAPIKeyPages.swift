import APIPageFramework
import APIRequestHandling
import APISiteServices
import APIStore
import KVService
import KVStore

/// The console's pages that list, create and revoke the API keys of a namespace or of the cluster.
struct ConsoleAPIKeyPages: PlatformPageGroup {
    private static let section = "/api-keys"
    private static let clusterPath = "/console/cluster" + section

    private let platform: Platform
    private let keys: NamespaceAPIKeys

    init?(_ services: PageServices, _ platform: Platform) {
        guard let keys = NamespaceAPIKeys(services.api.core) else { return nil }
        self.platform = platform
        self.keys = keys
    }

    var routes: [PageRoute] {
        [NamespacePages.pattern + Self.section, Self.clusterPath].flatMap { path in
            [
                PageRoute(path, for: .admins, performing: [.post("/v1/api-keys")], show: show, send: create),
                PageRoute(
                    sendingTo: path + "/{key}/revoke",
                    for: .admins,
                    performing: [.delete("/v1/api-keys/{id}")],
                    revoke
                ),
            ]
        } + CreatedKeyPages(platform: platform, keys: keys).routes
    }

    private struct Owner {
        /// Nil for the cluster.
        let namespace: String?
        let path: String
        let keys: [APIKey]

        var name: String { namespace ?? "the cluster" }

        /// The scopes of each value of the field `access`.
        var choices: [String: [APIKeyScope]] {
            guard namespace == nil else { return ["both": [.read, .write], "read": [.read], "write": [.write]] }
            return ["metrics": [.metrics], "cluster": [.cluster], "backup": [.backup]]
        }
    }

    struct Row: Sendable {
        let id: String
        let name: String
        let scopes: String
        let belongsTo: String
        let prefix: String?
        let createdAt: String
        let expiry: String
        let lastUse: String

        init(_ key: APIKey, now: Instant) {
            id = key.id.description
            name = key.name
            belongsTo = key.namespace.map { "Namespace \($0.name)" } ?? "Cluster"
            scopes = key.scopes.map(\.rawValue).joined(separator: " and ")
            prefix = key.prefix.isEmpty ? nil : ByteText.escaped(Array(key.prefix.utf8))
            createdAt = key.createdAt.consoleText
            expiry = key.expiresAt.map { "\($0 > now ? "Expires" : "Expired") \($0.consoleText)" } ?? "Does not expire"
            lastUse = key.lastUsedAt.map { "Last used around \($0.consoleText)" } ?? "No use is recorded"
        }
    }

    private struct View: Sendable {
        let owner: String
        let isCluster: Bool
        let keysPath: String
        let rows: [Row]
        let fields: [LabelledField]
    }

    private struct Secret: Sendable {
        let keysPath: String
        let name: String
        let secret: String
        let address: String
    }

    private func open(_ call: PageCall) async throws -> Owner {
        let all = PageRequest(limit: APIKeys.limit)
        if call.part("namespace").isEmpty {
            let page = try await platform.apiKeys.list(of: .cluster, all, call.actor())
            return Owner(namespace: nil, path: Self.clusterPath, keys: page.items)
        }
        let namespace = try await platform.namespaces.namespace(call.part("namespace"))
        let page = try await keys.list(in: namespace.name, all, call.actor())
        let path = NamespacePages.enter(namespace, section: Self.section)
        return Owner(namespace: namespace.name, path: path, keys: page.items)
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let owner = try await open(call)
        let form = call.form
        var fields = [LabelledField("name", "Name", hint: "The program that will use it.", in: form)]
        if owner.namespace != nil {
            fields.append(
                LabelledField("prefix", "Prefix", hint: "Optional. It limits keys, locks and leases.", in: form)
            )
        }
        fields.append(LabelledField("days", "Days until it expires", hint: "Optional.", mode: "numeric", in: form))
        let view = View(
            owner: owner.name,
            isCluster: owner.namespace == nil,
            keysPath: owner.path,
            rows: owner.keys.map { Row($0, now: platform.services.now) },
            fields: fields
        )
        return PageReply.page("console-api-keys", view, title: "API keys of \(owner.name)").uncached
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let owner = try await open(call)
        let actor = try call.actor()
        let now = try await platform.services.database.snapshot().timestamp.instant
        let draft = try call.read { form in
            let name = form.required("name", "Name", .text(1...APIKey.nameLength))
            // This also keeps a reload of the page with the secret from creating a second key.
            if owner.keys.contains(where: { $0.name == name }) {
                form.refuse("name", "Name", "Another key has this name. Revoke it, or choose another name.")
            }
            let scopes = owner.choices[form.text("access") ?? ""]
            if scopes == nil { form.refuse("access", "Access", "Choose one.") }
            // An operator account has no session. Every other admin has one.
            if scopes == [.backup], actor.session != nil {
                form.refuse("access", "Access", "Only an operator can create this key: run galactl api-key create.")
            }
            let days = form.number("days", "Days until it expires", 1...3_650)
            return APIKey.Draft(
                name: name,
                scopes: scopes ?? [],
                prefix: form.text("prefix") ?? "",
                expiresAt: days.map { now.advanced(by: .days($0)) }
            )
        }
        let issued =
            if let namespace = owner.namespace {
                try await keys.create(draft, in: namespace, actor)
            } else {
                try await platform.apiKeys.create(draft, of: .cluster, actor)
            }
        let address = call.site(or: platform.site) + (owner.namespace.map { "/v1/namespaces/\($0)" } ?? "")
        let view = Secret(keysPath: owner.path, name: draft.name, secret: issued.secret, address: address)
        return PageReply.page("console-api-key", view, title: "New API key of \(owner.name)").uncached
    }

    @Sendable private func revoke(_ call: PageCall) async throws -> PageReply {
        let owner = try await open(call)
        let id: APIKeyID = try call.id("key")
        if owner.keys.contains(where: { $0.id == id }) { try await keys.revoke(id, call.actor()) }
        return .redirect(owner.path)
    }
}
