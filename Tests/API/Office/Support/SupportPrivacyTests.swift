import Domain
import HTTPTypes
import HummingbirdTesting
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct SupportPrivacyTests {
    /// Everything that a requester can read, with its status and headers.
    private static func view(of user: TestUser, _ paths: [String], _ scene: SupportScene) async throws -> [String] {
        let lists = ["", "?limit=1", "?q=secret", "?q=about", "?status=new", "?escalated=false"]
        let parts = ["", "/messages", "/messages?limit=1", "/messages?limit=2", "/history"]
        var uris = lists.map { SupportScene.cases + $0 } + paths.flatMap { path in parts.map { path + $0 } }
        uris += ["/v1/notifications"]
        try await scene.runJobs()
        var seen = scene.mails(to: "\(user.username)@example.org")
        for uri in uris {
            let answer = try await scene.get(uri, as: user)
            let headers = answer.headers.filter { field in
                !["x-request-id", "traceparent", "ratelimit", "date"].contains(field.name.canonicalName)
            }
            let content = answer.status == 200 ? "\(headers.map(\.description)) \(answer.text)" : ""
            seen.append("\(uri) \(answer.status) \(content)")
        }
        let export = try await scene.get("/v1/users/me/export", as: user).json
        for section in ["supportCases", "supportMessages"] {
            let rows = try require(export[section].array)
            expect(!rows.isEmpty)
            seen += rows.flatMap { ($0.object ?? [:]).map { "\($0.key): \($0.value)" }.sorted() }
        }
        return seen
    }

    /// The requester is an agent in the second run, which must not make a difference for their own cases.
    @Test(arguments: [false, true]) func internalMessagesLeaveNoTrace(isAgent: Bool) async throws {
        try await SupportScene.run { scene in
            let requester = isAgent ? scene.hana : scene.jo
            var paths: [String] = []
            for subject in ["New", "Open", "Closed", "Merged"] {
                paths.append(try await scene.raise(subject, by: requester))
            }
            try await scene.say("Hello", in: paths[1], as: scene.gil)
            try await scene.post(paths[2] + "/close", as: scene.gil)
            try await scene.merge(paths[3], into: paths[1])
            let before = try await Self.view(of: requester, paths, scene)

            scene.server.backend.advance(by: .seconds(5))
            let file = try await scene.upload(as: scene.gil)
            try await scene.note("secret file", in: paths[0], as: scene.gil, #", "attachmentIds": ["\#(file)"]"#)
            for path in paths { try await scene.note("secret", in: path, as: scene.gil) }

            let after = try await Self.view(of: requester, paths, scene)
            expectEqual(after.count, before.count)
            for (old, new) in zip(before, after) { expectEqual(old, new) }
            try await expectEqual(scene.get("/v1/attachments/\(file)", as: requester).status, 404)
            try await expectEqual(scene.get("/v1/attachments/\(file)", as: scene.gil).status, 200)
            try await expectEqual(scene.list("subject", SupportScene.cases + "?q=secret", as: scene.gil).count, 3)
            let texts = try await scene.list("text", paths[1] + "/messages", as: scene.gil)
            expectEqual(texts, ["About Open", "About Merged", "Hello", "secret", "secret"])
        }
    }

    @Test func anOrganizersRatingOfAColleaguesCaseIsTheirData() async throws {
        try await SupportScene.run { scene in
            let jo = scene.jo
            let cleo = try await scene.client.user("cleo")
            let created = try await scene.post("/v1/organizations", as: jo, #"{"name": "Water"}"#)
            let id = try require(created.json["id"].string)
            let member = "/v1/organizations/\(id)/members/\(cleo.id)"
            _ = try await scene.client.send(.put, member, as: jo, body: #"{"role": "manager"}"#)
            let path = try await scene.raise("Shared", #", "organizationId": "\#(id)""#)
            try await scene.post(path + "/close", as: cleo)
            try await scene.post(path + "/rating", as: cleo, #"{"score": 2, "comment": "Zebra"}"#)
            expect(try await scene.get("/v1/users/me/export", as: cleo).text.contains("Zebra"))
            try await expectComparison(scene.client.send(.delete, "/v1/users/\(cleo.id)").status, <, 300)
            try await scene.runJobs(after: .hours(1))
            try await expectEqual(
                scene.get(path, as: jo).json["rating"],
                .object(["score": .int(2), "comment": .null])
            )
        }
    }

    @Test func erasureClosesTheCasesAndRemovesTheirWords() async throws {
        try await SupportScene.run { scene in
            let file = try await scene.upload(as: scene.jo)
            let path = try await scene.raise("Zebra", #", "category": "Zebra", "attachmentIds": ["\#(file)"]"#)
            try await scene.say("Dear Zebra", in: path, as: scene.gil)
            try await scene.note("Zebra again", in: path, as: scene.gil)
            try await scene.post(path + "/close", as: scene.jo)
            try await scene.post(path + "/rating", as: scene.jo, #"{"score": 2, "comment": "Zebra"}"#)
            try await scene.post(path + "/reopen", as: scene.jo)
            try await scene.runJobs()
            try await expectComparison(scene.client.send(.delete, "/v1/users/\(scene.jo.id)").status, <, 300)
            try await scene.runJobs()
            try await scene.runJobs(after: .hours(1))

            try await expectEqual(scene.status(path), "closed")
            try await expectEqual(scene.get("/v1/attachments/\(file)", as: scene.gil).status, 404)
            try await expectEqual(scene.list("text", path + "/messages", as: scene.gil).count, 3)
            for uri in [path, path + "/messages", path + "/history", "/v1/notifications"] {
                expect(try await !scene.get(uri, as: scene.gil).text.contains("Zebra"), "\(uri)")
            }
        }
    }
}
