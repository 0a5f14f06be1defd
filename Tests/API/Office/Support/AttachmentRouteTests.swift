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

@Suite struct AttachmentRouteTests {
    /// Takes two commits of parts, and each part differs.
    private static let large = (1...5).flatMap { [UInt8](repeating: $0, count: AttachmentLimits.partBytes - 7) }

    @Test func aFileComesBackAsItWasSent() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            for content in [[], [0, 255], Self.large] {
                let file = try await scene.upload(
                    content,
                    name: "Pl%C3%A4ne+%22a%2Fb%22.pdf",
                    key: "\(content.count)",
                    as: ada
                )
                expectEqual(file.status, 201)
                expectEqual(file.json["bytes"].int, content.count)
                expectEqual(file.json["name"].string, "Pläne \"a/b\".pdf")
                let download = try await scene.download(file.json["id"].string, as: ada)
                expect(download.bytes.elementsEqual(content))
                expectEqual(download.headers[.contentType], "application/pdf")
                expectEqual(
                    download.headers[.contentDisposition],
                    "attachment; filename=\"Pl_ne _a_b_.pdf\"; filename*=UTF-8''Pl%C3%A4ne%20%22a_b%22.pdf"
                )
            }
        }
    }

    @Test func aBrowserCannotRunAFile() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            for type in ["text/html", "image/svg+xml", "text/javascript", "text/css"] {
                let file = try await scene.upload(name: "a%E2%80%AEgpj.exe", type: type + "; charset=utf-8", as: ada)
                expectEqual(file.json["mediaType"].string, type)
                expectEqual(file.json["name"].string, "agpj.exe")
                let headers = try await scene.download(file.json["id"].string, as: ada).headers
                expectEqual(headers[.contentType], "application/octet-stream")
                expectEqual(headers[.xContentTypeOptions], "nosniff")
            }
        }
    }

    @Test func aRepeatedUploadIsStoredOnce() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            let first = try await scene.upload(Self.large, key: "k", as: ada)
            try await expectEqual(scene.upload(Self.large, key: "k", as: ada).text, first.text)
            try await expectEqual(scene.upload(Self.large + [1], key: "k", as: ada).code, "idempotency-key-reused")
            expectEqual(scene.storedParts, 5)
        }
    }

    @Test func largeBodiesLeaveHalfOfTheMemoryToOtherRequests() async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.heldBytesLimit = 5 << 20
        try await TestServer(options).test { client async throws in
            let headers: HTTPFields = [.authorization: try await client.user("ada").authorization]
            let content = [UInt8](repeating: 0, count: 3 << 20)
            try await expectEqual(
                client.send(.post, "/v1/attachments?name=a", headers, body: content).code,
                "overloaded"
            )
        }
    }

    @Test func aBadUploadChangesNothing() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            scene.settings.set(.attachmentBytes, to: 3)
            let before = scene.server.backend.contents
            try await expectEqual(scene.upload([1, 2, 3, 4], as: ada).code, "body-too-large")
            try await expectEqual(scene.upload(name: "", as: ada).status, 422)
            try await expectEqual(scene.client.send(.post, "/v1/attachments", as: ada, body: "a").status, 422)
            try await expectEqual(scene.upload(type: "multipart/form-data; boundary=x", as: ada).status, 415)
            expectEqual(scene.server.backend.contents, before)
            try await expectEqual(scene.upload([1, 2, 3], as: ada).status, 201)
        }
    }

    @Test func unboundFilesAreLimitedAndExpire() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            var ids: [String] = []
            for _ in 0..<50 { ids.append(try require(try await scene.upload(as: ada).json["id"].string)) }
            try await expectEqual(scene.upload(as: ada).code, "too-many-files")
            try await expectEqual(scene.upload(Self.large, as: ada).code, "too-many-files")
            _ = try await scene.raiseCase(with: [ids[0]], by: ada)
            try await expectEqual(scene.upload(as: ada).status, 201)

            try await scene.runJobs(after: .seconds(86_000))
            expectEqual(scene.storedParts, 51)
            try await scene.runJobs(after: .seconds(500))
            expectEqual(scene.storedParts, 1)
            try await expectEqual(scene.download(ids[0], as: ada).status, 200)
            try await expectEqual(scene.download(ids[1], as: ada).status, 404)
        }
    }

    @Test func aFileIsBoundOnceAndReadByTheOwnersReaders() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            let bob = try await scene.client.user("bob")
            let id = try require(try await scene.upload(as: ada).json["id"].string)
            let staged = try await scene.server.platform.attachments.stage(
                .init(name: "a", mediaType: nil, content: [1])
            )
            for (ids, user) in [([id], bob), ([id, id], ada), ([id, "77"], ada), (["\(staged)"], ada)] {
                let error = await expectThrows(DomainError.self) { try await scene.raiseCase(with: ids, by: user) }
                expectEqual(error?.faults.map(\.pointer), ["/attachmentIds/\(ids.count - 1)"])
            }
            try await expectEqual(scene.client.send(.get, "/v1/attachments/\(id)").status, 404)

            _ = try await scene.raiseCase(with: [id], by: ada)
            await expectThrows(DomainError.self) { try await scene.raiseCase(with: [id], by: ada) }
            try await expectEqual(scene.client.send(.get, "/v1/attachments/\(id)").status, 200)
            try await expectEqual(scene.download(id, as: bob).status, 404)
            try await scene.runJobs(after: AttachmentLimits.stagedLifetime + .seconds(1))
            expectEqual(scene.storedParts, 1)
        }
    }

    @Test func filesAreExportedAndErased() async throws {
        try await FileScene.run { scene async throws in
            let ada = try await scene.client.user("ada")
            let id = try require(try await scene.upload(name: "bound.txt", as: ada).json["id"].string)
            _ = try await scene.raiseCase(with: [id], by: ada)
            _ = try await scene.upload(name: "unbound.txt", as: ada)
            let export = try await scene.client.send(.get, "/v1/users/me/export", as: ada).json
            expectEqual(export["attachments"].array?.compactMap { $0["name"].string }, ["bound.txt", "unbound.txt"])
            try await expectEqual(scene.client.send(.delete, "/v1/users/\(ada.id)").status, 204)
            try await scene.runJobs(after: .seconds(1))
            try await scene.runJobs(after: .seconds(1))
            expectEqual(scene.storedParts, 0)
        }
    }

    @Test func verificationFindsAMissingPart() async throws {
        try await FileScene.run { scene async throws in
            let file = try await scene.upload(as: scene.client.user("ada"))
            let key = AttachmentKeys.part(0, of: try require(file.json["id"].string.flatMap { AttachmentID($0) }))
                .bytes
            let backend = scene.server.backend
            let part = backend.contents.first { $0.key == key }?.entry.content
            backend.damage(key, nil)
            try await expectEqual(Verification(Database(backend)).run().breaches.map(\.rule), ["attachment"])
            backend.damage(key, part)
        }
    }
}
