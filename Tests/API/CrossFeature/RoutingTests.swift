import HTTPTypes
import Hummingbird
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

struct RoutingTests {
    /// Such as `/events/{event}` beside `/events/{id}/tickets`, of which only one would match.
    @Test func noPathTemplateHidesAnother() async throws {
        let service = try await TestServer().service
        let router = Router()
        for path in service.apiPaths + service.pagePaths { router.get(RouterPath(path)) { _, _ in "" } }
        expectNoThrow { try router.validate() }
    }

    @Test(arguments: [("/v1/events", 405), ("/livez", 405), ("/v1/cluster", 401), ("/v1/unknown", 404)])
    func anUnsupportedMethodNeedsATokenOnlyOnAdminResources(path: String, status: Int) async throws {
        let response = try await TestServer().test { client in
            var client = client
            client.contract = nil
            return try await client.send(.trace, path, [.authorization: ""])
        }
        expectEqual(response.status, status)
        expectEqual(response.headers[.allow]?.contains("HEAD") == true, status == 405)
    }
}
