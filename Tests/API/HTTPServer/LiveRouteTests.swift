import Domain
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport

/// Routes that a listening server handles differently from the router alone.
@Suite struct LiveRouteTests {
    @Test func largeValuesRoundTrip() async throws {
        let server = try await TestServer()
        let bytes = (0..<KeyValueLimits.valueBytes).map { UInt8(truncatingIfNeeded: $0 &* 31 >> 3) }
        try await server.test(.live) { client async throws in
            try await expectEqual(client.send(.put, "/v1/kv/large", body: bytes).status, 204)
            try await expectEqual(client.send(.get, "/v1/kv/large").bytes, bytes)
            try await expectEqual(client.send(.head, "/v1/kv/large").headers[.contentLength], "\(bytes.count)")
        }
    }

    @Test(arguments: [false, true])
    func duringARestoreOnlyMonitoringAndOperatorsAreServed(isRestartedWithoutFlag: Bool) async throws {
        let server = try await TestServer.restoring()
        if isRestartedWithoutFlag { server.platform.restoreGate.close(expectsRestore: false) }
        try await server.test(.live) { described async throws in
            var client = described
            client.contract = nil
            let before = server.backend.contents
            try await expectEqual(client.send(.get, "/v1/events").code, "restoring")
            try await expectEqual(client.send(.get, "/livez").status, 200)
            try await expectEqual(client.send(.get, "/v1/cluster").status, 200)
            // The token is known by now, so these would take the fast path.
            try await expectEqual(client.send(.put, "/v1/kv/a", body: "b").code, "restoring")
            try await expectEqual(client.send(.get, "/v1/kv/a").code, "restoring")
            try await expectEqual(client.send(.get, "/v1/backup").code, "restoring")
            for (name, status) in [("admin", 201), ("amelie", 503)] {
                let login = #"{"username": "\#(name)", "password": "secret"}"#
                try await expectEqual(client.send(.post, "/v1/sessions", body: login).status, status)
            }
            expectEqual(server.store.directRequests, 0)
            expectEqual(server.backend.contents, before)
        }
    }
}
