import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport
@testable import DomainEvents
@testable import DomainMeetings

/// Sends every write operation to objects in their barest state, and verifies the store after each commit.
@Suite struct WriteVerificationTests {
    /// Path prefixes of the operations that need no line in a script.
    private static let exempt = [
        // They change partitions, nodes or raw keys, none of which verification reads.
        "/v1/cluster/", "/v1/kv/",
        // It copies the rows of a backup into an empty cluster.
        "/v1/restore",
        // It stores nothing.
        "/v1/events/{event}/door/frames",
    ]

    @Test func everyWriteOperationIsInAScript() async throws {
        let writes = try await WriteOperations(TestServer(sandbox: SandboxWorld()))
        let steps = try WriteStep.scriptNames().flatMap { try WriteStep.script(named: $0) }.flatMap(Self.required)
        let covered = Set(steps.compactMap { writes.operation(of: $0)?.methodAndPath })
        let wanted = writes.all.filter { operation in !Self.exempt.contains { operation.path.hasPrefix($0) } }
        let missing = wanted.map(\.methodAndPath).filter { !covered.contains($0) }
        expectEqual(missing, [], "These need a line in Tests/Support/WriteScripts.")
    }

    @Test(arguments: try WriteStep.scriptNames())
    func everyCommitLeavesTheStoreConsistent(script: String) async throws {
        try await WriteScene.run { scene in
            for step in try WriteStep.script(named: script) { try await scene.explore(step) }
        }
    }

    @Test func orphanedPromoCodesAndFeedsAreBreaches() async throws {
        try await WriteScene.run { scene in
            let client = scene.client
            let user = try await scene.client.user("ada")
            let event = try require(EventID(try await client.event(as: user)))
            let code = #"{"code": "EARLY", "percentOff": 10}"#
            _ = try await client.send(.post, "/v1/events/\(event)/promo-codes", as: user, body: code)
            _ = try await client.send(.post, "/v1/users/me/calendar", as: user)
            let key = CalendarFeed.key(of: try require(UserID(user.id))).bytes
            let feed = try await scene.database.snapshot().get(key)
            _ = try await client.send(.post, "/v1/events/\(event)/cancel", as: user)
            _ = try await client.send(.delete, "/v1/users/\(user.id)")
            for seconds: Int64 in [0, 700] { try await scene.site.advance(seconds: seconds) }

            scene.backend.damage(key, feed?.content)
            scene.backend.damage(EventKeys.event(event).bytes, nil)
            let rules = try await Verification(scene.database).run().breaches.map(\.rule)
            expectContains(rules, "promo-code")
            expectContains(rules, "calendar")
        }
    }

    /// Returns the steps that must succeed.
    private static func required(_ step: WriteStep) -> [WriteStep] {
        step.isOptional ? [] : [step] + step.children.flatMap(required)
    }
}
