import Domain
import HTTPTypes
import KVStore
import ModelStore
import Synchronization
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport

/// The gate on data whose migrations are incomplete.
@Suite struct MigrationGateTests {
    private struct NotPrepared: Error {}

    private func unmigratedServer() async throws -> TestServer {
        let server = try await TestServer()
        server.backend.replaceContents(with: [], elapsedNanoseconds: 0)
        return server
    }

    @Test func onlyOperatorsAreServedUntilAllMigrationsAreComplete() async throws {
        let server = try await unmigratedServer()
        let gate = server.platform.restoreGate
        try await server.test { described async throws in
            var client = described
            client.contract = nil
            gate.close(expectsRestore: false)
            let refused: [(HTTPRequest.Method, String)] = [
                (.get, "/v1/users"), (.get, "/v1/kv/a?consistency=stale"), (.put, "/v1/kv/a"), (.post, "/v1/verify"),
                (.get, "/v1/cluster/checks"),
            ]
            for (method, path) in refused {
                let response = try await client.send(method, path)
                expectEqual(response.code, "migrating", "\(path)")
                expectEqual(response.headers[.retryAfter], "30")
            }
            try await expectEqual(client.send(.get, "/v1/cluster/backfills").status, 200)
            try await expectComparison(client.send(.get, "/assets/gala.css").status, !=, 503)
            let login = #"{"username": "admin", "password": "secret"}"#
            let length: HTTPFields = [.contentLength: "\(login.utf8.count)"]
            try await expectComparison(client.send(.post, "/v1/sessions", length, body: login).status, <, 300)

            var backfills = gate.backfills
            while try await !backfills.areMigrationsComplete() {
                try await gate.refresh()
                expect(gate.isMigrating)
                _ = try await backfills.step()
            }
            try await gate.refresh()
            expectNil(gate.migration)
            try await expectEqual(client.send(.get, "/v1/users").status, 200)
        }
    }

    @Test func aNodeThatWaitsForTheConfirmationRefusesRequestsWithoutReadingTheStore() async throws {
        let server = try await unmigratedServer()
        let gate = server.platform.restoreGate
        try await server.test { described async throws in
            var client = described
            client.contract = nil
            gate.close(expectsRestore: false)
            gate.report(migration: "not confirmed")
            let before = server.backend.contents
            try await expectEqual(client.send(.get, "/v1/users").code, "migrating")
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func afterAMigrationTheGateOpensOnlyOnceItsPreparationHasSucceeded() async throws {
        let gate = try await unmigratedServer().platform.restoreGate
        let succeeds = Mutex(false)
        let prepare: RestoreGate.Preparation = {
            guard succeeds.withLock({ $0 }) else { throw NotPrepared() }
        }
        gate.close(expectsRestore: false, prepare: prepare)
        try await gate.refresh()
        try await gate.backfills.complete()
        await expectThrows(NotPrepared.self) { try await gate.refresh() }
        expect(!gate.isOpen)
        succeeds.withLock { $0 = true }
        try await gate.refresh()
        expect(gate.isOpen)

        // An ordinary start does not depend on the preparation, which may read every partition.
        succeeds.withLock { $0 = false }
        gate.close(expectsRestore: false, prepare: prepare)
        try await gate.refresh()
        expect(gate.isOpen)
    }
}
