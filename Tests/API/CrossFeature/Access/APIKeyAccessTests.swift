import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Calls every route with every kind of API key.
@Suite struct APIKeyAccessTests {
    private typealias Route = RouteAccessTests.Route

    /// All that an organization's key can do. Nothing here may move money out, change members or create keys.
    private static let routesOfScopes: [APIKeyScope: [String]] = [
        .readGifts: [
            "gifts", "gifts.csv", "donors", "donors.csv", "donors/:donor", "donors/:donor/profile",
            "offline-gifts/:gift", "contacts/:contact", "recurring-gifts", "recurring-gifts/:transaction",
        ].map { "GET /v1/organizations/:id/" + $0 },
        .readTickets: ["guests", "guests/export", "reservations", "door", "check-ins"].map {
            "GET /v1/events/:event/" + $0
        },
        .recordGifts: ["POST /v1/organizations/:id/offline-gifts"],
        .checkIn: [
            "GET /v1/events/:event/door", "POST /v1/check-ins", "PUT /v1/tickets/:ticket/check-in",
            "DELETE /v1/tickets/:ticket/check-in",
        ],
    ]

    private static let routesOfClusterScopes: [APIKeyScope: [String]] = [
        .metrics: ["GET /metrics"],
        .backup: [
            "GET /v1/cluster", "GET /v1/backup", "GET /v1/backup/rows", "GET /v1/backup/changes",
            "PUT /v1/backup/latest", "PUT /v1/backup/follower", "DELETE /v1/backup/follower",
            "POST /v1/backup/full-requests", "POST /v1/backup/drills", "POST /v1/verify",
        ],
        .cluster: clusterReads + clusterChanges + ["POST /v1/verify"],
    ]
    private static let clusterReads = ["", "/diagnostics", "/checks", "/backfills", "/comparison"].map {
        "GET /v1/cluster" + $0
    }
    private static let clusterChanges = [
        "comparison", "upgrade/finalize", "nodes", "nodes/:id/drain", "nodes/:id/undrain", "nodes/:id/replace",
        "nodes/:id/decommission", "nodes/:id/recommission", "partitions/:id/transfer-leadership",
        "partitions/:id/move", "partitions/:id/split", "partitions/:id/merge", "partitions/:id/abandon",
    ].map { "POST /v1/cluster/" + $0 }

    /// An owner with one resource of each kind, and a namespace.
    private struct APIKeyScene {
        let server: TestServer
        let client: TestServer.Client
        let owner: TestUser
        var resources: RouteAccessTests.Resources

        static func run(
            isEventPersonal: Bool = false,
            _ script: @Sendable (APIKeyScene) async throws -> Void
        ) async throws {
            let server = try await TestServer(.unthrottled, sandbox: SandboxWorld())
            try await server.test { client async throws in
                let owner = try await client.user("amelie")
                var resources = try await RouteAccessTests.resources(
                    of: owner,
                    client,
                    isEventPersonal: isEventPersonal
                )
                try await client.createNamespace("keyed")
                resources.ids["namespaces"] = "keyed"
                try await script(APIKeyScene(server: server, client: client, owner: owner, resources: resources))
            }
        }

        var routes: [(Route, APIRequestHandling.Operation)] {
            server.service.chapters.flatMap(\.operations).filter { $0.access != .nobody }.map {
                let pattern = $0.routerPath.replacing("{", with: ":").replacing("}", with: "")
                return (Route(method: $0.method, pattern: pattern), $0)
            }
        }

        func send(_ route: Route, _ key: TestAPIKey) async throws -> APIResponse {
            let uri = resources.uri(route) + (route.pattern.hasSuffix("/watch") ? "?prefix=&waitSeconds=0" : "")
            return try await client.send(route.method, uri, key.headers, body: route.body)
        }

        /// Expects that the key is refused, and changes nothing, on all routes that are not excepted.
        func expectRefused(
            _ key: TestAPIKey,
            except isExcepted: (Route, APIRequestHandling.Operation) -> Bool
        ) async throws {
            let before = server.backend.contents
            for (route, operation) in routes where !isExcepted(route, operation) {
                try await expectEqual(send(route, key).code, "forbidden", "\(route)")
            }
            expectEqual(server.backend.contents, before)
            expect(server.store.state.withLockedValue { $0.values.isEmpty })
        }
    }

    @Test func anOrganizationsKeyReachesOnlyTheRoutesOfItsScope() async throws {
        try await APIKeyScene.run { scene in
            let organization = try require(scene.resources.ids["organizations"])
            for scope in APIKeyScope.ofOrganizations {
                let key = try await scene.client.apiKey(of: organization, [scope], as: scene.owner)
                let allowed = try require(Self.routesOfScopes[scope])
                try await scene.expectRefused(key) { route, _ in allowed.contains(route.description) }
                for (route, _) in scene.routes where allowed.contains(route.description) {
                    // The bodies of the two POST routes are not valid.
                    let expected = route.method == .post ? [422] : [200, 204]
                    expect(try await expected.contains(scene.send(route, key).status), "\(route)")
                }
            }
        }
    }

    @Test(arguments: [false, true]) func aKeyDoesNotReachItsCreatorsOtherOrganizations(
        isEventPersonal: Bool
    ) async throws {
        try await APIKeyScene.run(isEventPersonal: isEventPersonal) { scene in
            let client = scene.client
            let owner = scene.owner
            let other = try await client.send(.post, "/v1/organizations", as: owner, body: #"{"name": "Other"}"#)
            let key = try await client.apiKey(
                of: require(other.json["id"].string),
                APIKeyScope.ofOrganizations,
                as: owner
            )
            let ticket = try await client.send(.get, "/v1/tickets/\(scene.resources.ids["tickets"] ?? "")", as: owner)
            let scan = #"{"code": "\#(try require(ticket.json["code"].string))", "gate": "A", "nonce": "1"}"#
            let scoped = Self.routesOfScopes.values.joined().filter { $0 != "POST /v1/check-ins" }
            let before = scene.server.backend.contents
            for (route, _) in scene.routes where scoped.contains(route.description) {
                try await expectEqual(scene.send(route, key).code, "not-found", "\(route)")
            }
            let refused = try await client.send(.post, "/v1/check-ins", key.headers, body: scan)
            expectEqual(refused.json["result"].string, "wrong-event")
            expectEqual(scene.server.backend.contents, before)
        }
    }

    @Test func aClustersKeyReachesOnlyTheRoutesOfItsScope() async throws {
        try await APIKeyScene.run { scene in
            for scope in APIKeyScope.ofCluster {
                let key = try await scene.client.clusterKey(scope)
                let allowed = try require(Self.routesOfClusterScopes[scope])
                try await scene.expectRefused(key) { route, _ in allowed.contains(route.description) }
                let routes = scene.routes.map(\.0).filter { allowed.contains($0.description) }
                expectEqual(routes.map(\.description).sorted(), allowed.sorted())
                for route in routes {
                    expect(try await ![401, 403, 500].contains(scene.send(route, key).status), "\(route)")
                }
            }
        }
    }

    @Test func aNamespacesKeyReachesOnlyItsNamespaceWithinItsScope() async throws {
        try await APIKeyScene.run { scene in
            let root = "/v1/namespaces/:namespace"
            for scope in APIKeyScope.ofNamespaces {
                let key = try await scene.client.apiKey(in: "keyed", [scope])
                // These two check the scopes of each request, or accept both.
                let shared = ["GET \(root)", "POST \(root)/transactions"]
                try await scene.expectRefused(key) { route, _ in
                    if shared.contains(route.description) || route.description.hasPrefix("GET \(root)/transactions/") {
                        return true
                    }
                    return route.pattern.hasPrefix(root + "/") && !route.pattern.hasSuffix("/resumption")
                        && (route.method == .get) == (scope == .read)
                }
            }
            try await scene.client.createNamespace("other")
            let foreign = try await scene.client.apiKey(in: "other", APIKeyScope.ofNamespaces)
            let before = scene.server.backend.contents
            for (route, operation) in scene.routes where !operation.keyScopes.isEmpty {
                // A route may validate its body first.
                expect(try await [403, 422].contains(scene.send(route, foreign).status), "\(route)")
            }
            expectEqual(scene.server.backend.contents, before)
        }
    }
}
