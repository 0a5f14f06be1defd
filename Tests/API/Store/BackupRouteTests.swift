import BackupFormat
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

@Suite struct BackupRouteTests {
    private struct Backup: Sendable {
        let timestamp: String
        let rows: [BackupRow]
        let user: TestUser
    }

    private static func backup() async throws -> Backup {
        try await TestServer().test { client async throws in
            let user = try await client.user("amelie")
            let event = #"{"name": "Clean Water", "currency": "USD"}"#
            try await expectEqual(client.send(.post, "/v1/events", as: user, body: event).status, 201)
            let timestamp = try require(try await client.send(.get, "/v1/backup").json["timestamp"].string)
            _ = try await client.user("berta")
            var page = try BackupPage(try await client.send(.get, "/v1/backup/rows?at=\(timestamp)&from=01").bytes)
            expectNil(page.next)
            var rows: [BackupRow] = []
            while let row = try page.rows.next() { rows.append(row) }
            return Backup(timestamp: timestamp, rows: rows, user: user)
        }
    }

    private static func begin(
        _ backup: Backup,
        _ client: TestServer.Client,
        level: Int = 3,
        timestamp: String? = nil
    ) async throws -> APIResponse {
        let body = """
            {"cluster": "old", "timestamp": "\(timestamp ?? backup.timestamp)", "keys": \(backup.rows.count), \
            "level": \(level)}
            """
        return try await client.send(.put, "/v1/restore", body: body)
    }

    private static func load(
        _ range: Range<Int>,
        of backup: Backup,
        _ client: TestServer.Client,
        confirmed: Int? = nil
    ) async throws -> APIResponse {
        var bytes: [UInt8] = []
        for row in backup.rows[range] { row.encode(into: &bytes) }
        let path =
            "/v1/restore/rows?backup=\(backup.timestamp)&offset=\(range.lowerBound)"
            + (confirmed.map { "&confirmed=\($0)" } ?? "")
        return try await client.send(.put, path, [.contentType: "application/octet-stream"], body: bytes)
    }

    @Test func aRestoreOpensAfterAllRowsAndAMinuteWithoutSessionsAndWithEffectsHeld() async throws {
        let backup = try await Self.backup()
        let server = try await TestServer.restoring()
        try await server.test { client async throws in
            try await expectEqual(Self.load(0..<2, of: backup, client).code, "restore-refused")
            try await expectEqual(Self.begin(backup, client).json["phase"].string, "loading")
            try await expectEqual(Self.load(2..<4, of: backup, client).code, "restore-refused")
            for _ in 0..<2 { try await expectEqual(Self.load(0..<2, of: backup, client).status, 204) }
            try await expectEqual(client.send(.put, "/v1/restore/completion").code, "restore-refused")
            try await expectEqual(Self.begin(backup, client).json["loaded"].int, 2)
            try await expectEqual(Self.load(2..<backup.rows.count, of: backup, client).status, 204)
            try await expectEqual(client.send(.put, "/v1/restore/completion").json["phase"].string, "loading")
            server.advance(seconds: 60)
            try await expectEqual(client.send(.put, "/v1/restore/completion").json["phase"].string, "complete")
            try await server.platform.restoreGate.refresh()

            try await expectEqual(client.send(.get, "/v1/users/\(backup.user.id)").json["username"].string, "amelie")
            try await expectEqual(client.send(.get, "/v1/users").text.contains("berta"), false)
            try await expectEqual(client.send(.post, "/v1/verify").json["holds"], .bool(true))
            let refresh = #"{"refreshToken": "\#(backup.user.refreshToken)"}"#
            try await expectEqual(client.send(.post, "/v1/sessions/refresh", body: refresh).status, 401)
            let effects = try await server.platform.effects.setting().record
            expectEqual(effects.mode, .hold)
            expect(server.platform.effects.isCopy(effects))
        }
    }

    @Test func aClusterTakesOnlyOneBackupThatItCanReadAndThatIsInItsPast() async throws {
        let backup = try await Self.backup()
        let server = try await TestServer.restoring()
        try await server.test { client async throws in
            let before = server.backend.contents
            let newer = Int(FeatureLevel.newest.rawValue) + 1
            expect(try await Self.begin(backup, client, level: newer).text.contains("newer release"))
            expect(try await Self.begin(backup, client, timestamp: "\(1 << 61)").text.contains("clocks"))
            expectEqual(server.backend.contents, before)
            try await expectEqual(Self.begin(backup, client, level: 2).status, 200)
            expect(try await Self.begin(backup, client, timestamp: "5").text.contains("already holds"))
        }
        let same = ClusterRestore(try await TestServer.restoring().platform.services, cluster: "old")
        let source = RestoreState.Source(cluster: "old", timestamp: Timestamp(5), keys: 0)
        let refusal = await expectThrows(DomainError.self) { try await same.begin(source, level: 3) }
        expectEqual(refusal?.detail.contains("another cluster.id"), true)
    }

    @Test func aRestoreCanBeginBeforeTheNodeHasReadTheState() async throws {
        let backup = try await Self.backup()
        let server = try await TestServer()
        server.backend.replaceContents(with: [], elapsedNanoseconds: 0)
        server.advance(seconds: 100)
        server.platform.restoreGate.close(expectsRestore: true)
        try await server.test { client async throws in
            try await expectEqual(Self.begin(backup, client).status, 200)
        }
    }

    @Test(arguments: [false, true])
    func aClusterInUseTakesNoBackup(hasData: Bool) async throws {
        let backup = try await Self.backup()
        let server = try await TestServer()
        let gate = server.platform.restoreGate
        try await server.test { client async throws in
            if hasData { _ = try await client.user("carla") }
            gate.close(expectsRestore: false)
            try await gate.refresh()
            expect(gate.isOpen)
            expect(try await Self.begin(backup, client).text.contains("in use"))
            gate.close(expectsRestore: true)
            await expectThrows(RestoreGate.ClusterInUse.self) { try await gate.refresh() }
        }
    }

    @Test func aNodeThatHasNotReadTheStateYetReadsItBeforeAKeyOrALogin() async throws {
        let server = try await TestServer.restoring()
        try await server.test { described async throws in
            var client = described
            client.contract = nil
            let login = #"{"username": "amelie", "password": "secret"}"#
            let length: HTTPFields = [.contentLength: "\(login.utf8.count)"]
            for (method, path) in [(HTTPRequest.Method.get, "/v1/kv/a"), (.put, "/v1/kv/a"), (.post, "/v1/sessions")] {
                server.platform.restoreGate.close(expectsRestore: false)
                try await expectEqual(client.send(method, path, length, body: login).code, "restoring")
            }
            server.platform.restoreGate.close(expectsRestore: false)
            try await expectEqual(client.send(.get, "/v1/kv/a?consistency=stale").status, 404)
        }
    }

    @Test func concurrentBatchesCountOnlyOnceTheyAreConfirmed() async throws {
        let backup = try await Self.backup()
        try await TestServer.restoring().test { client async throws in
            let count = backup.rows.count
            try await expectEqual(Self.begin(backup, client).json["concurrency"].int, 4)
            try await expectEqual(Self.load(2..<count, of: backup, client, confirmed: 0).status, 204)
            try await expectEqual(Self.load(0..<2, of: backup, client, confirmed: 1).code, "restore-refused")
            try await expectEqual(Self.load(0..<2, of: backup, client, confirmed: 0).status, 204)
            try await expectEqual(client.send(.put, "/v1/restore/completion").code, "restore-refused")
            try await expectEqual(Self.load(count..<count, of: backup, client, confirmed: count).status, 204)
            try await expectEqual(client.send(.put, "/v1/restore/completion").json["loaded"].int, count)
        }
    }

    @Test func rowsThatNoStoreCouldHoldAreRefused() async throws {
        let server = try await TestServer.restoring()
        let rows = [
            BackupRow(key: [0xFF], version: 1, .counter(1)), BackupRow(key: [1], version: 0, .counter(1)),
            BackupRow(key: [1], version: 6, .counter(1)), BackupRow(key: [1], version: 1, .deleted),
        ]
        let backup = Backup(timestamp: "5", rows: rows, user: try await Self.backup().user)
        try await server.test { client async throws in
            try await expectEqual(Self.begin(backup, client).status, 200)
            for index in rows.indices {
                try await expectEqual(Self.load(index..<index + 1, of: backup, client).status, 422)
            }
        }
    }

    @Test func theAgeIsThatOfTheLatestCompleteBackup() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            expect(try await !client.send(.get, "/metrics").text.contains("\ngala_backup_age_seconds "))
            let status = try await client.send(.get, "/v1/backup").json
            for timestamp in [status["timestamp"].string ?? "", "5"] {
                let body = #"{"timestamp": "\#(timestamp)"}"#
                try await expectEqual(client.send(.put, "/v1/backup/latest", body: body).status, 204)
            }
            try await expectEqual(client.send(.get, "/v1/backup").json["latest"].string, status["time"].string)
            server.advance(seconds: 90)
            expect(try await client.send(.get, "/metrics").text.contains("\ngala_backup_age_seconds 90\n"))
        }
    }

    @Test func doctorWarnsOfAMissingOrOldBackup() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            func check() async throws -> ReadJSON? {
                let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array
                return checks?.first { $0["name"].string == "backup" }
            }
            try await expectEqual(check()?["status"].string, "warning")
            let timestamp = try await client.send(.get, "/v1/backup").json["timestamp"].string ?? ""
            let body = #"{"timestamp": "\#(timestamp)"}"#
            try await expectEqual(client.send(.put, "/v1/backup/latest", body: body).status, 204)
            server.backend.advance(by: .seconds(47 * 3_600))
            try await expectEqual(check()?["status"].string, "ok")
            server.backend.advance(by: .seconds(2 * 3_600))
            let old = try await check()
            expectEqual(old?["status"].string, "warning")
            expectEqual(old?["detail"].string?.contains("has not succeeded since"), true)
        }
    }

    @Test func anAdministratorWhoIsNoOperatorGetsNoRows() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let user = try await client.user("amelie")
            var caller = try require(await server.tokens.caller(user.accessToken))
            caller = Caller(id: caller.id, roles: .admin, session: caller.session, epoch: caller.epoch)
            let headers: HTTPFields = [
                .authorization: "Bearer \(try await server.tokens.issue(to: caller, seconds: 60))"
            ]
            try await expectEqual(client.send(.get, "/v1/users", headers).status, 200)
            try await expectEqual(client.send(.get, "/v1/backup/rows?at=5", headers).code, "forbidden")
        }
    }
}
