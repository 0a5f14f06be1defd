import BackupFormat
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
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore

/// The cluster knows which backups it expects, and tells its admins when one fails them.
@Suite struct BackupDestinationTests {
    private struct BackupScene: Sendable {
        let server: TestServer
        let client: TestServer.Client
        let admin: UserID
        let outside: RecordingTransport
        let monitor: FindingMonitor

        static func run(isLive: Bool = false, _ script: @Sendable (BackupScene) async throws -> Void) async throws {
            let outside = RecordingTransport()
            let server = try await TestServer(outside: outside)
            let backups = server.platform.backupMonitor
            let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            let webhook = "https://chat.example"
            let monitor = FindingMonitor(server.platform, gracePeriod: .zero, webhook: webhook, logger: logger) {
                Findings(node: 1, checks: await backups.checks(isLive: isLive))
            }
            try await server.test { client async throws in
                let user = try await client.user("adam")
                try await client.setRoles("admin", of: user.id)
                let admin = try require(UserID(user.id))
                let scene = BackupScene(
                    server: server,
                    client: client,
                    admin: admin,
                    outside: outside,
                    monitor: monitor
                )
                try await script(scene)
            }
        }

        func status() async throws -> ReadJSON { try await client.send(.get, "/v1/backup").json }

        func destinations() async throws -> [ReadJSON] { try await status()["destinations"].array ?? [] }

        func states() async throws -> [String?] { try await destinations().map { $0["state"].string } }

        /// Reports a new checkpoint as a continuous backup does. `NOW` in the members stands for it.
        @discardableResult
        func report(
            _ id: String,
            _ members: String = #", "restorable": "NOW", "verified": "NOW""#
        ) async throws -> APIResponse {
            let now = try require(try await status()["timestamp"].string)
            let known = try await destinations().first { $0["id"].string == id && $0["continues"] == .bool(true) }
            let previous = known?["checkpoint"].string.map { #", "previous": "\#($0)""# } ?? ""
            let body = """
                {"id": "\(id)", "destination": "s3://\(id)", "intervalSeconds": 5, "follower": "f\(id)", \
                "history": "h\(id)", "checkpoint": "\(now)"\(previous)\(members.replacing("NOW", with: now))}
                """
            return try await client.send(.put, "/v1/backup/follower", body: body)
        }

        /// Lets time pass, and then lets the node see the same state for some rounds. The default outlasts the grace
        /// period of a continuous backup.
        func pass(_ seconds: Int, rounds: Int = 12) async throws {
            server.backend.advance(by: .seconds(seconds))
            try await server.platform.backupMonitor.refresh()
            for _ in 0..<rounds { await monitor.round() }
        }

        func completeBackup(on disk: String? = nil) async throws {
            let member = disk.map { #", "disk": "\#($0)""# } ?? ""
            let body = #"{"timestamp": "\#(try require(try await status()["timestamp"].string))"\#(member)}"#
            try await expectEqual(client.send(.put, "/v1/backup/latest", body: body).status, 204)
        }

        func webhookRequests() -> [String] {
            outside.posts.withLockedValue { $0 }.map { String(decoding: $0.body, as: UTF8.self) }
        }

        func incidents() async -> [String] { await server.platform.notifications.incidents.open().map(\.title) }

        func notifications() async throws -> Int {
            try await server.runJobs()
            let inbox = try await server.platform.notifications.inbox.list(of: admin, PageRequest())
            return inbox.items.count { $0.kind == "incident" }
        }

        func checks(_ name: String = "continuous-backup") async throws -> [String?] {
            let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array ?? []
            return checks.filter { $0["name"].string == name }.map { $0["status"].string }
        }
    }

    private static let broken = "The continuous backup needs repair"
    private static let noBackup = "There is no safe, recent backup"
    /// Outlasts the longest grace period.
    private static let manyRounds = 62

    @Test(arguments: [
        #", "restorable": "NOW", "error": "the key file has changed""#,
        #", "restorable": "NOW", "verified": "NOW", "error": "the full backup has failed""#,
    ])
    func anErrorOfAContinuousBackupThatLastsIsAnIncident(members: String) async throws {
        try await BackupScene.run { scene async throws in
            try await scene.report("a", members)
            try await scene.pass(0, rounds: 10)
            await expectEqual(scene.incidents(), [])
            try await scene.pass(0, rounds: 2)
            await expectEqual(scene.incidents(), [Self.broken])
            try await expectEqual([scene.notifications(), scene.webhookRequests().count], [1, 1])
            try await scene.report("a")
            try await scene.pass(0, rounds: 1)
            await expectEqual(scene.incidents(), [])
        }
    }

    @Test func aReadBackThatNeverEndsIsAnIncidentAfterTwoDays() async throws {
        try await BackupScene.run { scene async throws in
            try await scene.report("a")
            for (hours, incidents) in [(47, []), (2, [Self.broken])] {
                scene.server.backend.advance(by: .hours(hours))
                try await scene.report("a", #", "restorable": "NOW""#)
                try await scene.pass(0)
                try await expectEqual(scene.checks(), ["warning"])
                await expectEqual(scene.incidents(), incidents)
            }
        }
    }

    @Test func theVerificationAndTheDrillBecomeDueAndThenOverdue() async throws {
        try await BackupScene.run { scene async throws in
            /// Returns the flags of both destinations.
            func due(afterHours hours: Int, _ flag: String) async throws -> [Bool] {
                scene.server.backend.advance(by: .hours(hours))
                for id in ["a", "b"] { try await scene.report(id) }
                return try await scene.destinations().map { $0[flag] == .bool(true) }
            }
            try await expectEqual(due(afterHours: 0, "verificationDue"), [false, false])
            try await expectEqual(due(afterHours: 25, "verificationDue"), [true, false])
            try await expectEqual(scene.checks("daily-verification"), [])
            try await expectEqual(due(afterHours: 24, "verificationDue"), [true, true])
            try await expectEqual(scene.checks("daily-verification"), ["warning"])
            try await expectEqual(due(afterHours: 28 * 24, "drillDue"), [true, false])
            try await expectEqual(due(afterHours: 3 * 24, "drillDue"), [true, true])
            try await expectEqual(scene.client.send(.post, "/v1/verify").status, 200)
            _ = try await scene.client.send(.post, "/v1/backup/drills", body: #"{"destination": "s3://a"}"#)
            try await expectEqual(due(afterHours: 0, "verificationDue"), [false, false])
            try await expectEqual(due(afterHours: 0, "drillDue"), [false, true])
            try await scene.pass(0, rounds: Self.manyRounds)
            await expectEqual(scene.incidents(), ["A regular check of the data is overdue"])
            expectContains(scene.webhookRequests().joined(), "the drill of the backup to s3://b has not succeeded")
        }
    }

    @Test(arguments: [true, false]) func onlyALiveSiteMustHaveABackupOffItsDataDisk(isLive: Bool) async throws {
        try await BackupScene.run(isLive: isLive) { scene async throws in
            scene.server.platform.backupMonitor.setDataDirectory("/")
            for (disk, isSafe) in [(nil, false), (DiskIdentity.of("/"), false), ("other/1", true)] {
                if let disk { try await scene.completeBackup(on: disk) }
                try await scene.pass(0, rounds: Self.manyRounds)
                await expectEqual(scene.incidents(), isLive && !isSafe ? [Self.noBackup] : [])
            }
        }
    }

    @Test func aSingleBackupWithoutItsSettingsIsAnIncidentUntilOneHasThem() async throws {
        try await BackupScene.run { scene async throws in
            for (member, checks) in [(#", "error": "too large""#, ["warning"]), ("", [])] {
                let body = #"{"destination": "/etc/gala", "settings": true\#(member)}"#
                _ = try await scene.client.send(.post, "/v1/backup/drills", body: body)
                try await expectEqual(scene.checks("backup-settings"), checks)
            }
        }
    }

    @Test func onlyALongStopBesideAContinuousBackupMayBeADiskImage() async throws {
        try await BackupScene.run { scene async throws in
            let platform = scene.server.platform
            func mayBeImage(afterSeconds seconds: Int) async throws -> Bool {
                let node = DiskImageGuard(platform, startedAt: platform.services.now.advanced(by: .seconds(seconds)))
                return node.mayBeImage(try await node.checkpoints())
            }
            expect(try await !mayBeImage(afterSeconds: 3_600))
            try await scene.report("a")
            try await expectEqual([mayBeImage(afterSeconds: 30), mayBeImage(afterSeconds: 3_600)], [false, true])
            for isPaused in [true, false] {
                await platform.work.workers.setCallsPaused(isPaused)
                await expectComparison(platform.work.workers.effects.isOpen(platform.services.now), !=, isPaused)
            }
        }
    }

    @Test func aStoppedContinuousBackupIsUnverifiedAndThenAnIncidentWhileAnotherGoesOn() async throws {
        try await BackupScene.run { scene async throws in
            for id in ["a", "b"] { try await scene.report(id) }
            try await expectEqual(scene.checks(), ["ok", "ok"])
            try await scene.pass(60, rounds: 1)
            try await scene.report("b")
            try await expectEqual(scene.states(), ["unverified", "verified"])
            let details = try await scene.destinations().map { $0["detail"].string?.contains("can be restored") }
            expectEqual(details, [false, true])
            for _ in 0..<2 {
                try await scene.pass(360, rounds: 0)
                try await scene.report("b")
            }
            try await scene.pass(0)
            try await expectEqual(scene.states(), ["late", "verified"])
            try await expectEqual(scene.checks(), ["warning", "ok"])
            await expectEqual(scene.incidents(), [Self.broken])
            try await expectEqual(scene.notifications(), 1)
            expectEqual(scene.webhookRequests().map { $0.contains("s3://a is late") }, [true])
            let metrics = try await scene.client.send(.get, "/metrics").text
            expectContains(metrics, "\ngala_backup_lag_seconds 780\n")
            expectContains(metrics, "\ngala_backup_destinations{state=\"late\"} 1\n")
            try await scene.report("a")
            try await scene.pass(0)
            await expectEqual(scene.incidents(), [])
        }
    }

    @Test func aContinuousBackupThatCatchesUpAfterAnOutageOfTheClusterCausesNoIncident() async throws {
        try await BackupScene.run { scene async throws in
            try await scene.report("a")
            try await scene.pass(3_600, rounds: 5)
            try await scene.report("a")
            try await scene.pass(0)
            try await expectEqual(scene.notifications(), 0)
        }
    }

    @Test func aLongFullBackupIsLateOnlyIfItFailsOrTakesADay() async throws {
        try await BackupScene.run { scene async throws in
            for (seconds, error, state) in [
                (0, "", "unverified"), (3_600, "", "unverified"), (1, #", "error": "no space""#, "late"),
                (1, "", "unverified"), (86_400, "", "late"),
            ] {
                scene.server.backend.advance(by: .seconds(seconds))
                try await scene.report("a", #", "copying": true"# + error)
                try await expectEqual(scene.states(), [state])
            }
        }
    }

    @Test func damageIsNotifiedEvenIfItIsRepairedAtOnce() async throws {
        try await BackupScene.run { scene async throws in
            try await scene.report("a", #", "damage": "a checkpoint is missing""#)
            try await expectEqual(scene.states(), ["damaged"])
            try await scene.report("a")
            await expectEqual(scene.incidents(), [])
            try await expectEqual(scene.notifications(), 1)
        }
    }

    @Test func aRecoveredClusterMissesItsContinuousBackupOnceEffectsRun() async throws {
        try await BackupScene.run { scene async throws in
            let backend = scene.server.backend
            let platform = scene.server.platform
            try await scene.report("")
            backend.recoveredAt = try await platform.services.database.snapshot().timestamp
            try await expectEqual(scene.status()["holdsEffects"], .bool(true))
            try await platform.effects.holdAfterRecovery()
            try await scene.pass(660)
            // A node that joins later has taken no part in the recovery.
            backend.recoveredAt = .zero
            try await expectEqual(scene.client.send(.post, "/v1/backup/full-requests", body: "{}").status, 200)
            try await expectNil(scene.status()["follower"]["history"].string)
            try await expectEqual(scene.destinations().map { $0["continues"] }, [.bool(false)])
            expect(try await scene.client.send(.get, "/metrics").text.contains("\ngala_backup_lag_seconds 660\n"))
            await expectEqual(scene.incidents(), [])

            _ = try await platform.effects.set(.run, nil, ifVersion: platform.effects.setting().version, by: nil)
            try await scene.pass(0, rounds: 1)
            try await expectEqual(scene.notifications(), 1)
            try await expectEqual(scene.report("").status, 204)
            try await expectEqual(scene.states(), ["verified"])
        }
    }

    @Test func anOlderCopyHasOneGapWhateverTheNumberOfItsDestinations() async throws {
        try await BackupScene.run { scene async throws in
            for id in ["a", "b", "a"] { try await scene.report(id) }
            try await expectEqual(scene.status()["holdsEffects"], .bool(false))
            try await scene.report("a", #", "behind": true"#)
            let destinations = try await scene.destinations()
            expectEqual(destinations.map { $0["continues"] }, [.bool(true), .bool(false)])
            expectEqual(destinations.map { $0["held"] }, [.bool(true), .bool(false)])
            try await expectEqual(scene.report("b").status, 204)
            try await expectEqual(scene.server.platform.services.database.snapshot().dataGaps().count, 1)
        }
    }

    @Test func unfollowingEndsExpectationsAndTheirIncidents() async throws {
        try await BackupScene.run { scene async throws in
            for id in [""] + (1..<ContinuousBackups.maxDestinations).map(String.init) { try await scene.report(id) }
            try await expectEqual(scene.report("more").code, "too-many-destinations")
            try await scene.pass(601)
            for (query, left) in [("?id=", 15), ("?id=unknown", 15), ("?id=7", 14), ("", 0)] {
                try await expectEqual(scene.client.send(.delete, "/v1/backup/follower" + query).status, 204)
                try await expectEqual(scene.destinations().count, left)
                try await scene.pass(0, rounds: 1)
                await expectEqual(scene.incidents().count, left)
            }
        }
    }

    @Test func aRequestForAFullBackupOutlivesTheContinuousBackupsReports() async throws {
        try await BackupScene.run { scene async throws in
            let path = "/v1/backup/full-requests"
            let body = #"{"id": "b"}"#
            try await expectEqual(scene.client.send(.post, path, body: body).code, "no-destination")
            for id in ["a", "b"] { try await scene.report(id) }
            let requested = try require(try await scene.client.send(.post, path, body: body).json["timestamp"].string)
            try await expectEqual(scene.report("b").status, 204)
            try await expectEqual(scene.destinations().map { $0["fullRequested"].string }, [nil, requested])
        }
    }

    @Test func aFailedDrillIsAnIncidentUntilOneOfThatDestinationPasses() async throws {
        try await BackupScene.run { scene async throws in
            for (members, expected) in [(#""a", "error": "cut""#, ["warning"]), (#""b""#, ["warning"]), (#""a""#, [])] {
                let body = #"{"destination": \#(members)}"#
                try await expectEqual(scene.client.send(.post, "/v1/backup/drills", body: body).status, 204)
                try await expectEqual(scene.checks("backup-drill"), expected)
            }
            try await expectEqual(scene.notifications(), 1)
        }
    }

    @Test func anOldOrdinaryBackupIsAnIncidentUnlessAContinuousBackupIsExpected() async throws {
        try await BackupScene.run { scene async throws in
            try await scene.completeBackup()
            try await scene.pass(47 * 3_600, rounds: Self.manyRounds)
            try await expectEqual(scene.notifications(), 0)
            try await scene.pass(2 * 3_600, rounds: Self.manyRounds)
            await expectEqual(scene.incidents(), [Self.noBackup])
            try await expectEqual(scene.checks("backup"), ["warning"])
            try await scene.report("a")
            try await scene.pass(0)
            await expectEqual(scene.incidents(), [])
        }
    }

    @Test func aRecordFromLevel4IsJudgedByItsLagAlone() async throws {
        try await BackupScene.run { scene async throws in
            let now = try require(try await scene.status()["timestamp"].string)
            let report = #"{"follower": "f", "history": "h", "checkpoint": "\#(now)", "restorable": "\#(now)"}"#
            try await expectEqual(scene.client.send(.put, "/v1/backup/follower", body: report).status, 204)
            try await expectEqual(scene.checks(), ["ok"])
            try await expectEqual(scene.destinations().map { $0["destination"].string }, [""])
            try await scene.pass(3_600)
            await expectEqual(scene.incidents(), [Self.broken])
        }
    }
}
