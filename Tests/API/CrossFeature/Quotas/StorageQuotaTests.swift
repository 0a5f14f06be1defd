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

extension DonorScene {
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
        try await DonorScene.run { scene in
            scene.server.platform.registry[ClusterSettings.self].set(.unconfirmedStorageQuota, to: 2)
            var meeting = ""
            for bytes in [3 << 19, 1 << 19] {
                let file = try require(try await scene.attach(bytes: bytes).json["id"].string)
                let body =
                    #"{"name": "A", "start": "2090-01-02T10:00", "timeZone": "UTC", "attachmentIds": ["\#(file)"]}"#
                meeting = try require(try await scene.post("/v1/meetings", body).headers[.location])
            }
            let refusals = [
                try await scene.attach(bytes: 1), try await scene.attach(bytes: 3 << 19),
                try await scene.upload(Self.file.utf8),
                try await scene.client.setPicture(SamplePicture.png, of: scene.event, as: scene.tess),
            ]
            for refusal in refusals {
                expectEqual(refusal.code, "storage-quota-exceeded")
                expectContains(refusal.text, "confirm your e-mail")
            }
            try await expectEqual(scene.usedBytes(), 2 << 20)
            try await expectEqual(
                scene.client.patchCurrent(meeting, #"{"attachmentIds": []}"#, as: scene.tess).status,
                200
            )
            try await expectEqual(scene.attach(bytes: 1 << 19).status, 201)
            try await expectComparison(scene.client.send(.post, scene.root + "/approve").status, <, 300)
            try await expectEqual(scene.attach(bytes: 1).status, 201)
        }
    }

    @Test func expiryUndoingAndRemovalReturnTheBytes() async throws {
        try await DonorScene.run { scene in
            _ = try await scene.attach(bytes: 100)
            let booked = try await scene.upload(Self.file.utf8)
            try await scene.finish(booked)
            _ = try await scene.upload(Self.file.utf8)
            try await expectEqual(scene.usedBytes(), 100 + 2 * Self.file.utf8.count)
            try await scene.runJobs(after: .seconds(86_500))
            try await expectEqual(scene.usedBytes(), Self.file.utf8.count)
            try await scene.finish(booked, "undo")
            try await expectEqual(scene.usedBytes(), 0)
            _ = try await scene.client.setPicture(SamplePicture.png, of: scene.event, as: scene.tess)
            try await expectComparison(scene.usedBytes(), >, 0)
            _ = try await scene.client.send(.delete, "/v1/events/\(scene.event)/picture", as: scene.tess)
            try await expectEqual(scene.usedBytes(), 0)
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
