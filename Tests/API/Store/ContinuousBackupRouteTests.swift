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

@Suite struct ContinuousBackupRouteTests {
    private static func timestamp(_ client: TestServer.Client) async throws -> String {
        try require(try await client.send(.get, "/v1/backup").json["timestamp"].string)
    }

    private static func record(
        _ checkpoint: String,
        by follower: String = "a",
        _ members: String,
        _ client: TestServer.Client
    ) async throws -> APIResponse {
        let body = #"{"follower": "\#(follower)", "history": "h", "checkpoint": "\#(checkpoint)"\#(members)}"#
        return try await client.send(.put, "/v1/backup/follower", body: body)
    }

    private static func status(of name: String, _ client: TestServer.Client) async throws -> String? {
        let checks = try await client.send(.get, "/v1/cluster/checks").json["checks"].array
        return checks?.first { $0["name"].string == name }?["status"].string
    }

    @Test func changesAreThoseUpToTheCheckpointDespiteLaterWrites() async throws {
        let server = try await TestServer()
        let database = server.platform.services.database
        try await server.test { client async throws in
            _ = try await database.transact { for key in [1, 2, 3] as [UInt8] { $0.put([0], at: [1, key]) } }
            let cursor = try await Self.timestamp(client)
            _ = try await database.transact { txn in
                txn.put([1], at: [1, 1])
                txn.delete([1, 2])
            }
            let checkpoint = try await Self.timestamp(client)
            _ = try await database.transact { $0.put([2], at: [1, 1]) }
            let path = "/v1/backup/changes?after=\(cursor)&at=\(checkpoint)&upTo=02"
            var page = try BackupChangesPage(try await client.send(.get, path).bytes)
            var contents: [BackupRow.Content] = []
            while let row = try page.rows.next() { contents.append(row.content) }
            expectEqual(contents, [.bytes([1]), .deleted])
            expectNil(page.next)
            for query in ["after=\(checkpoint)&at=\(cursor)", "at=\(cursor)", "after=1&at=\(cursor)&from=02&upTo=01"] {
                try await expectEqual(client.send(.get, "/v1/backup/changes?\(query)").status, 422)
            }
        }
    }

    @Test func aContinuousBackupAdvancesOnlyFromTheRecordedCheckpoint() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let first = try await Self.timestamp(client)
            let second = try await Self.timestamp(client)
            for _ in 0..<2 { try await expectEqual(Self.record(first, "", client).status, 204) }
            try await expectEqual(Self.record(second, by: "b", "", client).code, "follower-replaced")
            try await expectEqual(server.platform.effects.setting().record.mode, .run)
            let members = #", "previous": "\#(first)", "behind": true"#
            try await expectEqual(Self.record(second, by: "b", members, client).status, 204)
            try await expectEqual(server.platform.effects.setting().record.mode, .hold)

            let database = server.platform.services.database
            let restored = try await ContinuousBackups(database, cluster: "new").destinations(in: database.snapshot())
            expectEqual(restored.map(\.continues), [false])
        }
    }

    @Test func theLagIsAMetricAndAWarningUntilTheBackupIsTurnedOff() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            try await expectNil(Self.status(of: "continuous-backup", client))
            let first = try await Self.timestamp(client)
            try await expectEqual(Self.record(first, #", "restorable": "\#(first)""#, client).status, 204)
            try await expectEqual(Self.status(of: "continuous-backup", client), "ok")
            server.backend.advance(by: .seconds(400))
            // A checkpoint that no full backup covers does not count.
            let members = #", "previous": "\#(first)", "restorable": "\#(first)""#
            try await expectEqual(Self.record(Self.timestamp(client), members, client).status, 204)
            try await expectEqual(Self.status(of: "continuous-backup", client), "warning")
            expect(try await client.send(.get, "/metrics").text.contains("\ngala_backup_lag_seconds 400\n"))
            try await expectEqual(client.send(.delete, "/v1/backup/follower").status, 204)
            expect(try await !client.send(.get, "/metrics").text.contains("\ngala_backup_lag_seconds "))
        }
    }

    @Test func doctorWarnsOfABackupOnTheDataDisk() async throws {
        let server = try await TestServer()
        server.platform.backupMonitor.setDataDirectory("/")
        try await server.test { client async throws in
            for (disk, expected) in [(try require(DiskIdentity.of("/")), "warning"), ("other/1", "ok")] {
                let body = #"{"timestamp": "\#(try await Self.timestamp(client))", "disk": "\#(disk)"}"#
                try await expectEqual(client.send(.put, "/v1/backup/latest", body: body).status, 204)
                try await expectEqual(Self.status(of: "backup", client), expected)
            }
        }
    }

    @Test func doctorFailsFromAFailedVerificationUntilALaterOnePasses() async throws {
        let server = try await TestServer()
        let database = server.platform.services.database
        try await server.test { client async throws in
            let earlier = try await Self.timestamp(client)
            try await FailedVerification.note(breaches: 65, at: database.snapshot().timestamp, in: database)
            try await expectEqual(client.send(.post, "/v1/verify?at=\(earlier)").status, 200)
            try await expectEqual(Self.status(of: "verification", client), "failed")
            expect(try await client.send(.get, "/v1/backup").json["brokenAt"].string != nil)
            try await expectEqual(client.send(.post, "/v1/verify").status, 200)
            try await expectNil(Self.status(of: "verification", client))
        }
    }
}
