import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainAccounts

extension DonorWorld {
    fileprivate func attach(bytes: Int) async throws -> APIResponse {
        let content = [UInt8](repeating: 1, count: bytes)
        return try await client.send(
            .post,
            "/v1/attachments?name=a.bin",
            [.authorization: tess.authorization],
            body: content
        )
    }

    fileprivate func usedBytes() async throws -> Int { Int(try require(try await quotas()["usedBytes"].int)) }
}

@Suite struct StorageQuotaTests {
    private static let file = "name,amount,date\nAda,5,2024-01-01\n"

    @Test func filesOfAllMeetingsImportsAndPicturesShareOneQuota() async throws {
        try await DonorWorld.run { world in
            world.server.platform.registry[ClusterSettings.self].set(.unconfirmedStorageQuota, to: 2)
            var meeting = ""
            for bytes in [3 << 19, 1 << 19] {
                let file = try require(try await world.attach(bytes: bytes).json["id"].string)
                let body =
                    #"{"name": "A", "start": "2090-01-02T10:00", "timeZone": "UTC", "attachmentIds": ["\#(file)"]}"#
                meeting = try require(try await world.post("/v1/meetings", body).headers[.location])
            }
            let refusals = [
                try await world.attach(bytes: 1), try await world.attach(bytes: 3 << 19),
                try await world.upload(Self.file.utf8),
                try await world.client.setPicture(SamplePicture.png, of: world.event, as: world.tess),
            ]
            for refusal in refusals {
                expectEqual(refusal.code, "storage-quota-exceeded")
                expectContains(refusal.text, "confirm your e-mail")
            }
            try await expectEqual(world.usedBytes(), 2 << 20)
            try await expectEqual(
                world.client.patchCurrent(meeting, #"{"attachmentIds": []}"#, as: world.tess).status,
                200
            )
            try await expectEqual(world.attach(bytes: 1 << 19).status, 201)
            try await expectComparison(world.client.send(.post, world.root + "/approve").status, <, 300)
            try await expectEqual(world.attach(bytes: 1).status, 201)
        }
    }

    @Test func expiryUndoingAndRemovalReturnTheBytes() async throws {
        try await DonorWorld.run { world in
            _ = try await world.attach(bytes: 100)
            let booked = try await world.upload(Self.file.utf8)
            try await world.finish(booked)
            _ = try await world.upload(Self.file.utf8)
            try await expectEqual(world.usedBytes(), 100 + 2 * Self.file.utf8.count)
            try await world.runJobs(after: .seconds(86_500))
            try await expectEqual(world.usedBytes(), Self.file.utf8.count)
            try await world.finish(booked, "undo")
            try await expectEqual(world.usedBytes(), 0)
            _ = try await world.client.setPicture(SamplePicture.png, of: world.event, as: world.tess)
            try await expectComparison(world.usedBytes(), >, 0)
            _ = try await world.client.send(.delete, "/v1/events/\(world.event)/picture", as: world.tess)
            try await expectEqual(world.usedBytes(), 0)
        }
    }

    @Test func verificationFindsAWrongSumAndAChargeWithoutAFile() async throws {
        let database = Database(ModelBackend())
        let user = UserID(7)
        _ = try await database.transact { try await Quotas().charge(5, at: .user(user), to: user, in: $0) }
        try await expectEqual(Verification(database).run().breaches.count, 1)
        _ = try await database.transact { $0.delete(Table.storageUsage.rows(of: user)) }
        try await expectEqual(Verification(database).run().breaches.count, 2)
    }

    @Test(arguments: [false, true]) func thePageAsksForAConfirmationOnlyIfMailWorks(hasMail: Bool) async throws {
        try await TestServer(hasMail: hasMail).test { client async throws in
            let browser = Browser(client.client)
            try await browser.signUp("ada")
            let text = try await browser.open("/me/quotas").text
            expectContains(text, hasMail ? "0 bytes of 50 MB" : "0 bytes of 500 MB")
            expectEqual(text.contains("For larger quotas, confirm"), hasMail)
        }
    }
}
