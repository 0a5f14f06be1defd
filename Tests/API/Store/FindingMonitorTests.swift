import Domain
import HTTPTypes
import HummingbirdTesting
import KVStore
import Logging
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

@Suite struct FindingMonitorTests {
    /// Two nodes with scripted findings, and one admin.
    private struct MonitorScene: Sendable {
        let server: TestServer
        let outside: RecordingTransport
        let checks = NIOLockedValueBox<[UInt64: [SetupCheck]]>([:])
        let isAvailable = NIOLockedValueBox(true)

        static func run(_ script: @Sendable (MonitorScene, [FindingMonitor]) async throws -> Void) async throws {
            let outside = RecordingTransport()
            let server = try await TestServer(hasMail: true, outside: outside)
            try await server.test { client async throws in
                let id = try await client.user("adam").id
                let admin = try require(UserID(id))
                // An unconfirmed address gets only ten mails a day.
                try await server.users.accounts.confirm(server.users.accounts.user(admin).record.address, of: admin)
                try await client.setRoles("admin", of: id)
                let scene = MonitorScene(server: server, outside: outside)
                try await script(scene, [scene.monitor(on: 1), scene.monitor(on: 2)])
            }
        }

        func monitor(on node: UInt64) -> FindingMonitor {
            let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            return FindingMonitor(server.platform, gracePeriod: .zero, webhook: "https://chat.example", logger: logger)
            {
                let found = checks.withLockedValue { $0[node] }
                let isComplete = isAvailable.withLockedValue { $0 }
                return Findings(node: node, isFirstNode: node == 1, isComplete: isComplete, checks: found ?? [])
            }
        }

        func play(_ found: [UInt64: [SetupCheck]], rounds: Int = 8, on monitors: [FindingMonitor]) async {
            checks.withLockedValue { $0 = found }
            for _ in 0..<rounds {
                server.backend.advance(by: .seconds(60))
                for monitor in monitors { await monitor.round() }
            }
        }

        func incidents() async -> [String] { await server.platform.incidents.open().map(\.name) }

        /// Returns the numbers of mails and of webhook requests about incidents.
        func messages() async throws -> [Int] {
            try await server.runJobs()
            let mails = outside.accepted.withLockedValue { $0 }.map { String(decoding: $0.message, as: UTF8.self) }
            return [mails.count { $0.contains("Gala-Notice: incident") }, outside.posts.withLockedValue { $0.count }]
        }
    }

    private static let lostNode = SetupCheck("peers", .failed, "it is silent").about(node: 3)

    @Test func eachDeclaredIncidentIsSentOnceAndEnds() async throws {
        try await MonitorScene.run { scene, monitors async throws in
            let rules = CheckCatalog.rules
            let others = CheckCatalog.choices + CheckCatalog.reportedElsewhere
            let all = rules.flatMap(\.checks) + others
            let shared = rules.filter { $0.scope == .cluster }.flatMap(\.checks)
            let names: [UInt64: [String]] = [1: shared, 2: all]
            await scene.play(names.mapValues { $0.map { SetupCheck($0, .failed, "broken") } }, rounds: 70, on: monitors)
            await expectEqual(scene.incidents(), rules.map(\.name).sorted())
            try await expectEqual(scene.messages(), [rules.count, rules.count])
            await scene.play([:], rounds: 1, on: monitors)
            await expectEqual(scene.incidents(), [])
        }
    }

    @Test func aRestartOfANodeOrAWarningAboutTheModeIsNoIncident() async throws {
        try await MonitorScene.run { scene, monitors async throws in
            for _ in 0..<2 {
                await scene.play([1: [Self.lostNode]], rounds: 5, on: monitors)
                await scene.play([1: [SetupCheck("mode", .warning, "test mode").tolerated()]], on: monitors)
            }
            try await expectEqual(scene.messages(), [0, 0])
        }
    }

    @Test func accessSettingsMayDifferDuringARotation() async throws {
        try await MonitorScene.run { scene, monitors async throws in
            let differing = [SetupCheck("access-settings", .warning, "the token keys differ")]
            await scene.play([1: differing, 2: differing], rounds: 30, on: monitors)
            await expectEqual(scene.incidents(), [])
            await scene.play([1: differing, 2: differing], rounds: 1, on: monitors)
            await expectEqual(scene.incidents(), ["access-settings"])
        }
    }

    @Test func aDiskIsMailedAgainWhenItIsFullAndOnlyItsOwnNodeEndsThat() async throws {
        try await MonitorScene.run { scene, monitors async throws in
            for (status, count) in [(SetupCheck.Status.warning, 1), (.failed, 2)] {
                let disk = SetupCheck("disk-space", status, "little is free").about(node: 2)
                await scene.play([1: [disk], 2: [disk]], on: monitors)
                try await expectEqual(scene.messages(), [count, count])
            }
            await scene.play([:], rounds: 1, on: [scene.monitor(on: 1)])
            await expectEqual(scene.incidents(), ["disk-space"])
            await scene.play([:], rounds: 1, on: [scene.monitor(on: 2)])
            await expectEqual(scene.incidents(), [])
        }
    }

    @Test func withoutTheStoreOneNodeSendsUntilTheMailIsAccepted() async throws {
        try await MonitorScene.run { scene, monitors async throws in
            await scene.play([:], rounds: 1, on: monitors)
            let stored = scene.server.backend.contents
            scene.isAvailable.withLockedValue { $0 = false }
            for result in [CallResult.refusedForNow(reason: "421"), .done] {
                scene.outside.mailResult.withLockedValue { $0 = result }
                await scene.play([1: [Self.lostNode], 2: [Self.lostNode]], on: monitors)
            }
            expectEqual(scene.server.backend.contents, stored)
            try await expectEqual(scene.messages(), [1, 1])
        }
    }

    @Test func aCopyOfTheDataStaysSilent() async throws {
        try await MonitorScene.run { scene, monitors async throws in
            try await scene.server.platform.effects.hold("A copy.")
            for isAvailable in [true, false] {
                scene.isAvailable.withLockedValue { $0 = isAvailable }
                await scene.play([1: [Self.lostNode]], on: monitors)
            }
            await expectEqual(scene.incidents(), [])
            try await expectEqual(scene.messages(), [0, 0])
        }
    }

    @Test(arguments: [true, false]) func anAdminsHoldDelaysOnlyTheMail(isAvailable: Bool) async throws {
        try await MonitorScene.run { scene, monitors async throws in
            let effects = scene.server.platform.effects
            for (mode, messages) in [(Effects.Mode.hold, [0, 1]), (.run, [1, 1])] {
                _ = try await effects.set(mode, nil, ifVersion: effects.setting().version, by: nil)
                scene.isAvailable.withLockedValue { $0 = true }
                if mode == .run, !isAvailable { await scene.play([:], rounds: 1, on: monitors) }
                await scene.play([1: [Self.lostNode]], rounds: 1, on: monitors)
                scene.isAvailable.withLockedValue { $0 = isAvailable }
                await scene.play([1: [Self.lostNode]], on: monitors)
                await expectEqual(scene.incidents().count, isAvailable ? 1 : 0)
                try await expectEqual(scene.messages(), messages)
            }
        }
    }

    @Test func aFailedVerificationIsTheOnlyProblemOfANewServer() async throws {
        let server = try await TestServer()
        let database = server.platform.services.database
        try await FailedVerification.note(breaches: 1, at: database.snapshot().timestamp, in: database)
        let groups = server.service.pageServices.groups
        let findings = await Findings(server.cluster, server.platform, groups: groups, hasSite: true)
        expectEqual(findings.checks.compactMap { CheckCatalog.rule(for: $0)?.name }, ["verification"])
    }
}
