import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct VerificationMetricsTests {
    @Test func metricsReportTheLastVerification() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            func measure(_ name: String) async throws -> Double? {
                let text = try await client.send(.get, "/metrics", as: .admin).text
                return try Exposition(text).value("gala_verification_" + name, [:])
            }
            try await expectEqual(measure("timestamp_seconds"), 0)
            _ = try await client.topUp(10, key: "a")
            _ = try await client.send(.post, "/v1/verify", as: .admin)
            try await expectEqual(measure("breaches"), 0)
            let first = try require(try await measure("timestamp_seconds"))
            expectComparison(first, >, 0)

            for entry in server.backend.contents {
                guard case .counter(let value) = entry.entry.content else { continue }
                server.backend.damage(entry.key, .counter(value + 1))
            }
            let broken = try await client.send(.post, "/v1/verify", as: .admin).json
            expectEqual(broken["holds"], .bool(false))
            try expectComparison(require(try await measure("breaches")), >, 0)
            try expectComparison(require(try await measure("timestamp_seconds")), >=, first)
        }
    }
}
