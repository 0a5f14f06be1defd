import Domain
import HTTPTypes
import HummingbirdTesting
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIPositions
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

@Suite struct PositionRouteTests {
    private static let path = "/v1/users/me/position"

    private static func body(_ server: TestServer, latitude: String = "47.37688666", ago: Int = 0) -> String {
        let at = server.platform.positions.now.advanced(by: .seconds(-ago))
        return #"{"latitude": \#(latitude), "longitude": -1.8e2, "accuracyMeters": 12.3, "at": "\#(at)"}"#
    }

    /// The live server takes the fast path.
    @Test(arguments: [false, true]) func reportsAreValidatedLimitedAndNeverStored(isLive: Bool) async throws {
        let server = try await TestServer()
        try await server.test(isLive ? .live : .router) { client async throws in
            let ada = try await client.user("ada")
            let id = try require(UserID(ada.id))
            let before = server.backend.contents
            func report(_ latitude: String = "47.37688666", ago: Int = 0) async throws -> APIResponse {
                try await client.send(.put, Self.path, as: ada, body: Self.body(server, latitude: latitude, ago: ago))
            }
            try await expectEqual(report(ago: 121).code, "stale-position")
            try await expectEqual(report(ago: -62).code, "future-position")
            for latitude in ["90.1", "1e999", "\"47\"", "null"] {
                try await expectEqual(report(latitude).json["errors"].array?.first?["pointer"].string, "/latitude")
            }
            expectNil(server.platform.positions.position(of: id))

            try await expectEqual(report().status, 204)
            let limited = try await report("1")
            expectEqual(limited.status, 429)
            expectEqual(limited.code, "rate-limited")
            expectEqual(limited.headers[.retryAfter], "1")
            server.advance(seconds: 1)
            try await expectEqual(report("2", ago: 30).status, 204)
            let position = try require(server.platform.positions.position(of: id))
            expectEqual(position.point.description, "47.376887, -180")
            expectEqual(position.accuracyMeters, 13)
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func aPositionIsExportedAndErased() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let ada = try await client.user("ada")
            try await expectEqual(client.send(.put, Self.path, as: ada, body: Self.body(server)).status, 204)
            let export = try await client.send(.get, "/v1/users/\(ada.id)/export").text
            expectContains(export, #"{"place":{"latitude":47.376887,"longitude":-180},"accuracyMeters":13,"#)
            expectContains([202, 204], try await client.send(.delete, "/v1/users/\(ada.id)").status)
            try await server.runJobs()
            expectNil(server.platform.positions.position(of: try require(UserID(ada.id))))
        }
    }
}
