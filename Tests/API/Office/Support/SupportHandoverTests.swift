import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// A case that needs work is always in somebody's queue.
@Suite struct SupportHandoverTests {
    @Test(arguments: ["close", "wait"]) func aMergeReopensItsTarget(step: String) async throws {
        try await SupportScene.run { scene in
            let target = try await scene.raise()
            for step in ["claim", step] { try await scene.post("\(target)/\(step)", as: scene.hana) }
            try await scene.merge(scene.raise("Again"), into: target)
            try await expectEqual(scene.status(target), "open")
            expect(try await scene.notices(of: scene.hana).contains("[#1001] The case was reopened"))
        }
    }

    @Test func anErasedAgentsCaseReturnsToTheQueue() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.raise()
            try await expectEqual(scene.post(path + "/claim", as: scene.hana).status, 200)
            try await expectComparison(scene.client.send(.delete, "/v1/users/\(scene.hana.id)").status, <, 300)
            try await scene.runJobs()
            try await scene.runJobs(after: .hours(1))
            expect(try await scene.list("assigneeId", SupportScene.cases, as: scene.gil).isEmpty)
            try await expectEqual(scene.notices(of: scene.gil).count { $0 == "[#1001] The case needs a new agent" }, 1)
            try await expectEqual(scene.post(path + "/claim", as: scene.gil).status, 200)
        }
    }

    @Test(arguments: [false, true]) func aFormerAgentsCasesReturnToTheQueue(isBlocked: Bool) async throws {
        try await SupportScene.run { scene in
            let open = try await scene.raise("A")
            let closed = try await scene.raise("B")
            let claimed = try await scene.raise("C")
            for path in [open, closed, claimed] { try await scene.post(path + "/claim", as: scene.hana) }
            try await scene.post(closed + "/close", as: scene.hana)
            let user = "/v1/users/\(scene.hana.id)"
            if isBlocked {
                _ = try await scene.client.send(.post, user + "/block", body: "{}")
            } else {
                let version = try await scene.client.send(.get, user).headers[.eTag] ?? ""
                _ = try await scene.client.send(
                    .put,
                    user + "/roles",
                    [.ifMatch: version],
                    body: #"{"roles": ["donor"]}"#
                )
            }
            try await expectEqual(scene.post(claimed + "/claim", as: scene.gil).status, 200)
            try await expectEqual(
                scene.notices(of: scene.gil).filter { $0.hasSuffix("new agent") },
                [
                    "[#1001] The case needs a new agent"
                ]
            )
            try await expectEqual(
                scene.list("assigneeId", SupportScene.cases, as: scene.gil),
                [scene.gil.id, scene.hana.id]
            )
            try await scene.say("Once more", in: closed, as: scene.jo)
            try await expectEqual(scene.list("assigneeId", SupportScene.cases, as: scene.gil), [scene.gil.id])
        }
    }
}
