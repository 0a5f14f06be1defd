package import APIRequestHandling
package import APISharedServices
import HTTPTypes
import KVService

/// `/v1/api-keys`: creates, lists and revokes API keys. The routes admit any user, and ``APIKeys`` decides who may
/// manage a key: an admin, or a manager of the key's organization. An organization's key stops working while its
/// creator is blocked, and for good once they leave. Other keys outlive their creator.
package struct APIKeyRoutes: CoreRouteGroup {
    package static let title = "API keys"
    package static let about = """
        A program sends its key's secret as a bearer token. A key belongs to a namespace, an organization or the \
        cluster, and can call only the routes that name one of its scopes. \
        Admins manage all keys, and managers those of their organization.
        """
    package static let problems = [tooManyKeys]

    private static let tooManyKeys = ProblemKind("too-many-api-keys", 409, "There are too many API keys.")
    private static let path = "/v1/api-keys"
    private static let namespace = QueryParameter("namespace", namespaceName, "Only the keys of this namespace.")
    private static let organization =
        QueryParameter("organizationId", .id(OrganizationID.self), "Only the keys of this organization.")
    private static let creator =
        QueryParameter("createdBy", .id(UserID.self), "Only the keys that this user has created. For admins.")
    private static var namespaceName: BytesRule { .bytes(1...63, example: "shop") }

    private let keys: APIKeys
    private let namespaceKeys: NamespaceAPIKeys

    package init?(_ services: CoreServices) {
        guard let platform = services.platform, let namespaceKeys = NamespaceAPIKeys(services) else { return nil }
        keys = platform.apiKeys
        self.namespaceKeys = namespaceKeys
    }

    package var routes: [Route] {
        [
            Route(
                .post(Self.path),
                "Creates a key for a namespace, an organization or the cluster.",
                details: """
                    Only this response has the secret. If it is lost, revoke the key and create another. An \
                    organization's key acts for the caller, who must be one of its managers or owners. Only an \
                    operator's account can create a key with the scope `backup`.
                    """,
                for: .users(foreign: 403),
                body: NewKey.read,
                reply: .value(Self.issued, status: .created),
                problems: [Self.tooManyKeys, ProblemKind(.namespaceNotFound), .notFound],
                create
            ),
            Route(
                .get(Self.path),
                "Lists keys, including expired ones. Without a filter it lists all keys, for admins.",
                for: .users(foreign: 403),
                query: [Self.namespace, Self.organization, Self.creator],
                reply: .page(Self.key),
                problems: [ProblemKind(.namespaceNotFound), .notFound],
                list
            ),
            Route(.get(Self.path + "/{id}"), "Returns a key.", for: .users(foreign: 404), reply: .value(Self.key)) {
                try await namespaceKeys.key($0.id("id"), $0.actor())
            },
            Route(
                .delete(Self.path + "/{id}"),
                "Revokes a key. Within two seconds, no node accepts it.",
                details: "Its open watches end too.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await namespaceKeys.revoke(call.id("id"), call.actor())
            },
        ]
    }

    @Sendable private func create(_ call: Call<NewKey>) async throws -> APIKeys.Issued {
        let new = call.body
        let actor = try call.actor()
        if let id = new.organization { return try await keys.create(new.draft, of: .organization(id), actor) }
        if let name = new.namespace { return try await namespaceKeys.create(new.draft, in: name, actor) }
        return try await keys.create(new.draft, of: .cluster, actor)
    }

    @Sendable private func list(_ call: Call<Void>) async throws -> Page<APIKey> {
        switch (
            try call.parameter(Self.namespace), try call.parameter(Self.organization), try call.parameter(Self.creator)
        ) {
        case (nil, nil, nil): return try await namespaceKeys.listAll(call.page, call.actor())
        case (let name?, nil, nil): return try await namespaceKeys.list(in: name, call.page, call.actor())
        case (nil, let id?, nil): return try await keys.list(of: .organization(id), call.page, call.actor())
        case (nil, nil, let user?): return try await namespaceKeys.list(createdBy: user, call.page, call.actor())
        case (_, _, _?):
            let detail = "must not be combined with another filter"
            throw Problem.invalid([.init(place: .parameter("createdBy"), code: "invalid", detail: detail)])
        case (_?, _?, nil):
            let detail = "must not be combined with organizationId"
            throw Problem.invalid([.init(place: .parameter("namespace"), code: "invalid", detail: detail)])
        }
    }

    // MARK: Schemas

    private struct NewKey: Sendable {
        let draft: APIKey.Draft
        let namespace: String?
        let organization: OrganizationID?

        @Sendable static func read(_ body: inout Body) -> NewKey {
            let name = body.required("name", .text(1...APIKey.nameLength), "Says which program has the key.")
            let namespace = body.optional("namespace", namespaceName, "A namespace's name. For admins.")
            let organization = body.alternative("organizationId", .id(OrganizationID.self), "Instead of `namespace`.")
            let scopes = body.required(
                "scopes",
                .list(of: .choice(APIKeyScope.self), 1...APIKeyScope.allCases.count, unit: "scopes"),
                "`read` and `write` are for a namespace. `metrics`, `backup` and `cluster` are for the cluster, "
                    + "whose keys name no owner. The others are for an organization."
            )
            let prefix = body.optional(
                "prefix",
                .bytes(0...NamespaceAPIKeys.prefixBytes, example: "orders/"),
                "Limits a namespace's key to the keys and locks that begin with it."
            )
            let expiresAt = body.alternative("expiresAt", .time, "Without it, the key is valid until it is revoked.")
            let isForCluster = namespace == nil && scopes.allSatisfy(APIKeyScope.ofCluster.contains)
            body.check(
                isForCluster || (namespace == nil) != (organization == nil),
                at: "namespace",
                code: "invalid",
                "exactly one of namespace and organizationId is required, except for the cluster's scopes"
            )
            let draft = APIKey.Draft(name: name, scopes: scopes, prefix: prefix ?? "", expiresAt: expiresAt)
            return NewKey(draft: draft, namespace: namespace, organization: organization)
        }
    }

    private static let key = ResponseSchema<APIKey>("APIKey", members { $0 })

    private static let issued = ResponseSchema<APIKeys.Issued>(
        "NewAPIKey",
        members { $0.key } + [.text("secret", "The bearer token. It is never shown again.") { $0.secret }]
    )

    private static func members<Value>(of key: @escaping @Sendable (Value) -> APIKey) -> [ResponseSchema<Value>.Member]
    {
        [
            .id("id") { key($0).id },
            .text("name") { key($0).name },
            .text("namespace", .orAbsent) { key($0).namespace?.name },
            .id("organizationId", .orAbsent) { key($0).organization },
            .text("prefix") { key($0).prefix },
            .member("scopes", .list(of: .text)) { key($0).scopes.map(\.rawValue) },
            .time("createdAt") { key($0).createdAt },
            .id("createdBy") { key($0).creator },
            .time("expiresAt", .orNull) { key($0).expiresAt },
            .time("lastUsedAt", .orAbsent, "Accurate to about an hour.") { key($0).lastUsedAt },
        ]
    }
}

extension APIKeyScope: NamedCase { package var name: String { rawValue } }
