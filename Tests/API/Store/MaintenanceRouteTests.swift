import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport

/// The effects of background maintenance, observed through the API.
@Suite struct MaintenanceRouteTests {
    @Test func aLateTopUpIsCreditedWithoutPolling() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let first = try await client.topUp(5, "tok_late", key: "a")
            expectEqual(first.status, 202)
            await server.platform.maintenance.round()
            try await expectEqual(client.send(.get, "/v1/wallet").json["balances"].array?.first?["incoming"].int, 5)
            let waiting = try await Exposition(client.send(.get, "/metrics", as: .admin).text)
            expectEqual(waiting.value("gala_top_ups_processing"), 1)
            server.backend.advance(by: .seconds(5))
            await server.platform.maintenance.round()
            let balance = try await client.send(.get, "/v1/wallet").json["balances"].array?.first
            expectEqual(balance?["amount"].int, 5)
            expectEqual(balance?["incoming"].int, 0)
            try await expectEqual(client.topUp(5, "tok_late", key: "a").bytes, first.bytes)
            let settled = try await Exposition(client.send(.get, "/metrics", as: .admin).text)
            expectEqual(settled.value("gala_top_ups_processing"), 0)
            expectEqual(settled.value("gala_top_ups_reconciled_total"), 1)
            expectEqual(settled.value("gala_chore_rounds_total"), 2)
            expectEqual(settled.value("gala_chore_failures_total"), 0)
        }
    }

    @Test func aLateTopUpIsFoundAfterManyRounds() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            _ = try await client.topUp(5, "tok_ok", key: "a")
            for _ in 0..<2 * ReconciledSince.looks { await server.platform.maintenance.round() }
            try await expectEqual(client.topUp(7, "tok_late", key: "b").status, 202)
            await server.platform.maintenance.round()
            expectEqual(server.platform.maintenance.counts.topUpsProcessing, 1)
            server.backend.advance(by: .seconds(5))
            await server.platform.maintenance.round()
            expectEqual(server.platform.maintenance.counts.topUpsSettled, 1)
        }
    }

    @Test func aTaskThatKeepsFailingIsAnIncidentAfterAnHour() async throws {
        struct Failing: MaintenanceTask {
            func run(in round: inout MaintenanceRound) async throws { throw TransactionError.unreadable("a row") }
        }
        let server = try await TestServer()
        let cases: [([any MaintenanceTask], [String])] = [([Failing()], ["maintenance"]), ([], [])]
        for (tasks, incidents) in cases {
            let service = MaintenanceService(server.platform.services, tasks: tasks)
            for expected in [[], [], incidents] {
                server.backend.advance(by: .minutes(40))
                await service.round()
                expectEqual(service.checks().compactMap { CheckCatalog.rule(for: $0)?.name }, expected)
            }
        }
    }

    @Test func onlyTheLeaseHolderRunsMaintenance() async throws {
        let server = try await TestServer.withOperators()
        expect(try await MaintenanceLease(Database(server.backend), holder: 1).hold())
        try await server.testAsOperators { client async throws in
            _ = try await client.topUp(5, "tok_late", key: "a")
            server.backend.advance(by: .seconds(5))
            await server.platform.maintenance.round()
            expectEqual(server.platform.maintenance.counts, MaintenanceCounts())
            // The lease holder has crashed.
            server.backend.advance(by: MaintenanceLease.length)
            await server.platform.maintenance.round()
            expectEqual(server.platform.maintenance.counts.topUpsSettled, 1)
        }
    }

    @Test func maintenanceResumesAfterAStoreOutage() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            _ = try await client.topUp(5, "tok_late", key: "a")
            server.backend.advance(by: .seconds(5))
            server.backend.failures = FailureOdds(noLeader: 1_000)
            await server.platform.maintenance.round()
            expectEqual(server.platform.maintenance.counts.failures, 1)
            server.backend.failures = .none
            await server.platform.maintenance.round()
            expectEqual(server.platform.maintenance.counts.topUpsSettled, 1)
        }
    }

    @Test func anUnavailableHomeBlocksNoOthers() async throws {
        let server = try await TestServer.withOperators()
        let donor = OperatorClient.Person.donor
        let stranger = OperatorClient.Person.stranger
        expectComparison(Home(of: donor.id), <, Home(of: stranger.id))
        try await server.testAsOperators { client async throws in
            for person in [donor, stranger] {
                try await expectEqual(client.topUp(5, "tok_late", as: person, key: "a").status, 202)
            }
            server.backend.advance(by: .seconds(5))
            let store = DegradedBackend(server.backend, at: Home(of: donor.id))
            let services = Services(database: Database(store), ids: server.platform.services.ids)
            let topUps = TopUps(services, gateway: SandboxGateway())
            let maintenance = MaintenanceService(services, tasks: Maintenance.tasks(services, topUps: topUps))
            await maintenance.round()
            expectEqual(maintenance.counts.failures, 1)
            expectEqual(maintenance.counts.topUpsSettled, 0)
            await maintenance.round()
            expectEqual(maintenance.counts.topUpsSettled, 1)
        }
        // All homes are available again.
        await server.platform.maintenance.round()
        server.backend.advance(by: MaintenanceLease.length)
        await server.platform.maintenance.round()
        expectEqual(server.platform.maintenance.counts.topUpsSettled, 1)
    }

    @Test func expiredRequestRecordsAreRemoved() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let event = try await client.event()
            _ = try await client.topUp(10, key: "a")
            _ = try await client.give([(event, 4)], key: "g")
            let record = [1, 0] + [UInt8](repeating: 0, count: 32)
            func key(_ id: String) -> [UInt8] { [KeySpace.operatorTransactions] + id.utf8 }
            server.backend.damage(key("t"), .bytes(record))
            for _ in 0..<10 { await server.platform.maintenance.round() }
            expectEqual(server.platform.maintenance.counts.recordsRemoved, 0)
            try await expectEqual(client.give([(event, 4)], key: "g").headers[.idempotentReplayed], "true")
            server.backend.advance(by: RequestGarbageCollector.kept + .seconds(1))
            server.backend.damage(key("young"), .bytes(record))
            // There is a pause between two passes.
            for _ in 0..<200 { await server.platform.maintenance.round() }
            expectEqual(server.platform.maintenance.counts.recordsRemoved, 3)
            let left = server.backend.contents.filter { $0.key.first == 0x02 }.map(\.key)
            expectEqual(left, [key("young")])
            try await expectNil(client.give([(event, 4)], key: "g").headers[.idempotentReplayed])
            let report = try await client.send(.post, "/v1/verify", as: .admin).json
            expectEqual(report["holds"], .bool(true))
        }
    }

    @Test(arguments: ["tok_ok", "tok_declined"])
    func anInterruptedRequestReportsItsTopUpsOutcome(source: String) async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let key = RequestKey(
                caller: OperatorClient.Person.donor.id,
                route: "POST /v1/wallet/top-ups",
                key: "a",
                fingerprint: []
            )
            let failing = TopUps(server.platform.services, gateway: StoreFailingGateway(model: server.backend))
            let currency = try require(Currency("USD"))
            await expectThrows(TransactionError.unknown) {
                try await failing.take(Money(5, currency), from: source, once: key, answer: WalletSchemas.answer)
            }
            server.backend.failures = .none
            server.backend.advance(by: .seconds(5))
            await server.platform.maintenance.round()
            let outcome = try await client.send(.get, OutcomeURL.path(key)).json
            expectEqual(outcome["status"].string, "completed")
            expectEqual(outcome["response"]["status"].int, source == "tok_ok" ? 201 : 402)
            let said = outcome["response"]["body"]
            expect(
                source == "tok_ok" ? said["status"].string == "succeeded" : said["code"].string == "payment-declined"
            )
        }
    }

    /// Wraps the sandbox, and makes the store unavailable on each charge.
    private struct StoreFailingGateway: BuiltInGateway {
        let model: ModelBackend
        let sandbox = SandboxGateway()

        var sources: String { sandbox.sources }
        func accepts(_ source: String) -> Bool { sandbox.accepts(source) }

        func charge(_ charge: Charge) async -> ChargeResult {
            model.failures = FailureOdds(noLeader: 1_000)
            return await sandbox.charge(charge)
        }

        func status(of charge: Charge, age: Duration) async -> ChargeResult {
            await sandbox.status(of: charge, age: age)
        }
    }
}
